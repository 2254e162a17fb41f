using System.Collections.Concurrent;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The jobs and schedules of one module must not become more expensive with each other module.</summary>
public sealed class WorkLoopTests : IModuleWork, IAsyncLifetime
{
    private readonly ManualTimeProvider _time = new();
    private readonly ConcurrentQueue<Exception> _faults = [];
    private readonly List<string> _ticked = [];
    private readonly WorkLoop _loop;
    private bool _isBroken;

    public WorkLoopTests()
    {
        var options = new ModuleHostOptions { StateDirectory = "", SdkDirectory = "" };
        _loop = new WorkLoop(new HostEnvironment(options, new MemoryBackend(), _time, NullLoggerFactory.Instance), this, _faults.Enqueue);
    }

    IEnumerable<string> IModuleWork.Modules => ["idle", "often", "seldom"];

    bool IModuleWork.IsFlushed => true;

    public async ValueTask InitializeAsync()
    {
        _loop.Wake();
        await TakeTicksAsync();
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    [Fact]
    public async Task An_input_ticks_only_its_own_module()
    {
        _loop.Post("idle", static () => { });
        _loop.Wake("seldom");
        await _loop.AskAsync("often", static () => 0);

        Assert.Equal(["idle", "seldom", "often"], await TakeTicksAsync());
    }

    [Fact]
    public async Task The_timer_ticks_only_the_module_that_is_due()
    {
        Assert.Empty(await AdvanceAsync(TimeSpan.FromSeconds(19)));
        Assert.Equal(["often"], await AdvanceAsync(TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public async Task A_module_that_is_always_busy_does_not_hide_a_step_of_the_wall_clock_from_the_others()
    {
        await AdvanceAsync(TimeSpan.FromSeconds(20));

        Assert.Equal(["idle", "often", "seldom"], await AdvanceAsync(WorkLoop.MaxSleep - TimeSpan.FromSeconds(20)));
    }

    [Fact]
    public async Task A_tick_that_throws_is_repeated_later_and_the_other_modules_are_ticked()
    {
        _isBroken = true;
        _loop.Wake();

        Assert.Equal(["idle", "often", "seldom"], await TakeTicksAsync());
        Assert.Empty(await AdvanceAsync(TimeSpan.FromSeconds(1)));
        Assert.Single(_faults);
        Assert.Contains("idle", await AdvanceAsync(WorkLoop.MaxSleep));
    }

    TimeSpan? IModuleWork.Tick(string module)
    {
        _ticked.Add(module);
        return module switch
        {
            "often" => TimeSpan.FromSeconds(20),
            "seldom" => TimeSpan.FromDays(1),
            _ => _isBroken ? throw new InvalidOperationException("broken") : null,
        };
    }

    private Task<string[]> AdvanceAsync(TimeSpan time)
    {
        _time.Advance(time);
        return TakeTicksAsync();
    }

    /// <summary>A question is answered before the ticks of its own turn, so these come from earlier inputs or from the timer.</summary>
    private Task<string[]> TakeTicksAsync() => _loop.AskAsync(() =>
    {
        string[] ticked = [.. _ticked];
        _ticked.Clear();
        return ticked;
    });
}
