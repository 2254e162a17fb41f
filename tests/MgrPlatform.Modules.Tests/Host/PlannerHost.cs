using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A module host that runs <see cref="PlannerModule"/>.</summary>
internal sealed class PlannerHost(TestModuleHost test) : IAsyncDisposable
{
    public TestModuleHost Test => test;

    public string Journal => Path.Combine(test.Folder, "journal");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<PlannerHost> StartAsync(TimeProvider? time = null)
    {
        var brief = TimeSpan.FromMilliseconds(300);
        var test = await TestModuleHost.StartAsync(
            static (plugins, backend) =>
            {
                PlannerModule.Write(plugins, Path.Combine(Path.GetDirectoryName(plugins)!, "journal"));
                backend.Enable(PlannerModule.Name);
            },
            options => options with { ScanInterval = TimeSpan.Zero, StuckGrace = brief },
            time: time,
            configure: services =>
                services.AddSingleton(new WorkOptions { DrainTimeout = brief, CancelGrace = Eventually.Limit }));
        await test.UntilRunningAsync(PlannerModule.Name);
        return new PlannerHost(test);
    }

    public Task SetAsync(string option, string? value) => test.Backend.SetOptionAsync($"mgr/planner/{option}", value, Token);

    public Task<CommandResult> SayAsync(string words, byte[]? input = null)
    {
        var binding = ArgumentBinder.Bind(test.Host.Commands, words.Split(' '));
        Assert.True(binding.IsBound, words);
        return test.Host.ExecuteAsync(new CommandRequest(binding.Command!, input, CommandCaller.Local), Token);
    }

    public async Task<JsonNode> RowAsync(string words, string name) =>
        JsonNode.Parse((await SayAsync($"{words} --format json")).OutputText)!.AsArray().Single(row => $"{row!["name"]}" == name)!;

    /// <param name="text">Null waits for the check to be cleared.</param>
    public Task UntilCheckAsync(string code, string? text) => test.Backend.UntilAsync(
        backend => backend.Checks.TryGetValue(code, out var check)
            ? text is not null && check.Summary.Contains(text, StringComparison.Ordinal)
            : text is null,
        $"{code} reports '{text}'",
        Eventually.Limit);

    public ValueTask DisposeAsync() => test.DisposeAsync();
}
