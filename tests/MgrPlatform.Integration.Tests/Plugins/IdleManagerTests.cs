using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>A whole manager on a virtual clock. It runs alone, because the hosts of a process share their file events and alarms.</summary>
[CollectionDefinition(nameof(IdleManagerTests), DisableParallelization = true)]
[Collection(nameof(IdleManagerTests))]
public sealed class IdleManagerTests
{
    private const string Module = "fsstatus";
    private const int Beacons = 30;
    private const int MonitorClientTimers = 6;

    private readonly CountingClock _clock = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_idle_manager_wakes_up_only_for_its_beacons_and_its_monitor_session()
    {
        var starting = InProcessCluster.StartAsync(options => options with
        {
            HasBundledModules = false,
            PluginPaths = [Path.Combine(AppContext.BaseDirectory, "plugins", Module)],
            AdjustManager = manager => manager with { Time = _clock },
        });
        await RunClockDuringAsync(starting);
        var cluster = await starting;
        try
        {
            await RunClockDuringAsync(cluster.EnableAsync(Module));

            // The first minutes can still have work from the start.
            List<int> minutes = [];
            while (minutes.Count < 10 && minutes is not [.., <= Beacons + MonitorClientTimers])
            {
                minutes.Add(await CountWakeUpsInOneMinuteAsync(cluster));
            }

            TestContext.Current.TestOutputHelper?.WriteLine($"Wake-ups per minute: {string.Join(", ", minutes)}");
            Assert.InRange(minutes[^1], Beacons, Beacons + MonitorClientTimers);
            Assert.Equal(ModuleState.Running, cluster.Module(Module).State);
        }
        finally
        {
            await RunClockDuringAsync(cluster.DisposeAsync().AsTask());
        }
    }

    private async Task<int> CountWakeUpsInOneMinuteAsync(InProcessCluster cluster)
    {
        var before = _clock.WakeUps;
        var end = _clock.GetUtcNow().AddMinutes(1);
        while (_clock.GetUtcNow() < end)
        {
            _clock.AdvanceToWakeUp(end);
            await cluster.AskAsync("pg stat"); // Meanwhile, the loops handle their ticks and set their timers.
            await cluster.AskAsync("mgr stat");
        }

        return _clock.WakeUps - before;
    }

    private async Task RunClockDuringAsync(Task task)
    {
        await Eventually.SeeAsync(Advance, static isCompleted => isCompleted, "the task has completed", Token);
        await task;

        bool Advance()
        {
            _clock.AdvanceToWakeUp(_clock.GetUtcNow().AddMilliseconds(50));
            return task.IsCompleted;
        }
    }
}
