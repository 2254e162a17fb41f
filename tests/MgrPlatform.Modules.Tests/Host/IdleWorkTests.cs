using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The work of the host's loop while nothing happens. <c>CachedCatalogTests</c> counts that of its scans.</summary>
[Collection(AloneCollection.Name)]
public sealed class IdleWorkTests
{
    private const int Modules = 30;
    private const int Samples = 11;
    private const int MaxBytesPerTurn = 40 * 1024;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(40);

    [Fact]
    public async Task An_idle_host_allocates_little_and_evaluates_its_health_checks_in_every_turn()
    {
        var meter = new TurnMeter();
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, backend) =>
            {
                for (var number = 0; number < Modules; number++)
                {
                    TestModuleHost.WriteFile(plugins, $"idle{number}", "module.py", "class Module:\n    def __init__(self, name): pass");
                }

                backend.Enable("idle0");
            },
            static options => options with { AccountInterval = Interval / 4, IdleInterval = Interval, ScanInterval = TimeSpan.Zero },
            configure: meter.Register);
        await test.UntilRunningAsync("idle0");

        var samples = await meter.MeasureAsync().WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);

        Assert.Equal(1, Median(samples.Select(static sample => sample.Turns)));
        Assert.InRange(Median(samples.Select(static sample => sample.Bytes)), 1, MaxBytesPerTurn);
    }

    private static long Median(IEnumerable<long> values) => values.Order().ElementAt(Samples / 2);

    /// <param name="Turns">Since the health checks were last evaluated.</param>
    /// <param name="Bytes">Allocated by all steps and health checks of the last of these turns.</param>
    private sealed record Sample(long Turns, long Bytes);

    /// <summary>Runs as the first step and the last health check, which are on the same thread.</summary>
    private sealed class TurnMeter
    {
        private readonly List<Sample> _samples = [];
        private volatile TaskCompletionSource<List<Sample>>? _done;
        private long _turns;
        private long _allocatedBefore;

        public void Register(IServiceCollection services) => services.AddSingleton<Action<FeatureRegistry>>(registry =>
        {
            registry.Steps.Insert(0, ("meter", BeginTurn));
            registry.AddCheck(new("METER", ""), EndTurn);
        });

        public Task<List<Sample>> MeasureAsync() => (_done = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

        private void BeginTurn()
        {
            _turns++;
            _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
        }

        private string[] EndTurn()
        {
            if (_samples.Count == Samples)
            {
                _done?.TrySetResult(_samples);
            }
            else if (_done is not null)
            {
                _samples.Add(new Sample(_turns, GC.GetAllocatedBytesForCurrentThread() - _allocatedBefore));
            }

            _turns = 0;
            return [];
        }
    }
}
