using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Modules.Tests.Actions;

public sealed class ActionLogTests
{
    private readonly MemoryBackend _backend = new();
    private readonly ManualTimeProvider _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_action_log_is_bounded_and_continues_across_failovers()
    {
        var random = new Random(40);
        var total = 0;
        for (var manager = 0; manager < 30; manager++)
        {
            using var log = NewLog();
            var expected = Enumerable.Range(1, total).TakeLast(ActionRing.Capacity).Select(static number => $"command {number}");
            Assert.Equal(expected, log.Of("a").Select(static action => action.Command));
            for (var count = random.Next(manager % 10 == 9 ? 1500 : 60); count > 0; count--)
            {
                log.Add("a", "serve", $"command {++total}", ModuleAction.Observed);
            }

            await log.FlushAsync();
        }

        Assert.Equal(51, _backend.Store.Count);
    }

    [Fact]
    public async Task Actions_are_stored_without_anybody_listing_them()
    {
        using var log = NewLog();
        var action = log.Add("a", "serve", "osd set", ModuleAction.Sent);
        log.Update("a", action with { Result = ModuleAction.Succeeded });

        _time.Advance(TimeSpan.FromSeconds(1));

        await _backend.UntilAsync(static backend => !backend.Store.IsEmpty, "the page is stored", Eventually.Limit);
        Assert.Equal(ModuleAction.Succeeded, Assert.Single(ActionPage.Records.Find(_backend.Store, "a/0").Value!.Actions).Result);
    }

    [Fact]
    public async Task A_stored_page_of_format_1_is_read_and_invalid_pages_are_skipped()
    {
        var sample = (await File.ReadAllTextAsync(RepositoryFolder.File("tests/assets/stores/action-page-format-1.json"), Token)).TrimEnd();
        string[] pages = ["{", sample, "null", """{"format":2,"actions":[]}""", """{"format":1,"actions":[null]}""", """{"format":1}"""];
        for (var slot = 0; slot < pages.Length; slot++)
        {
            await _backend.SetStoreAsync($"mgr/.actions/a/{slot}", pages[slot], Token);
        }

        using var log = NewLog();

        Assert.Equal(sample, ActionPage.Records.Encode(new ActionPage(ActionPage.CurrentFormat, log.Of("a"))));
        Assert.Equal(13, log.Add("a", "serve", "osd set", ModuleAction.Sent).Number);
    }

    [Fact]
    public async Task The_largest_page_fits_into_a_value_of_the_monitors()
    {
        using var log = NewLog();
        var text = string.Concat(Enumerable.Repeat("\U0001F600", 1000));
        var request = new CommandRequest(new() { ["prefix"] = text, [text] = text }, default, CommandCaller.Local);
        for (var count = 0; count < ActionPage.Length; count++)
        {
            var line = ActionText.Of(new CommandTarget("osd", text), request).Line;
            log.Add("a", ModuleText.Cut(text, 120), line, ModuleAction.Failed, -22, ModuleText.Cut(text, 200));
        }

        await log.FlushAsync();

        Assert.InRange(Encoding.UTF8.GetByteCount(Assert.Single(_backend.Store).Value), 40_000, 64 * 1024);
    }

    [Fact]
    public async Task A_purge_deletes_only_that_modules_log()
    {
        using var log = NewLog();
        await using var test = await TestModuleHost.StartAsync(
            static (_, _) => { }, configure: services => services.AddSingleton<IModuleBackend>(_backend).AddSingleton(log));
        log.Add("a", "serve", "osd set", ModuleAction.Observed);
        log.Add("ab", "serve", "osd set", ModuleAction.Observed);

        await test.CallAsync("module purge", ("module", "a"), ("yes_i_really_mean_it", true));

        Assert.Equal(["mgr/.actions/ab/0", "mgr/.purges/a"], _backend.Store.Keys);
        Assert.Empty(log.Of("a"));
    }

    private ActionLog NewLog() => new(_backend, _time, NullLogger.Instance);
}
