using System.Diagnostics;
using MgrPlatform.Client;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>Runs steps on a cluster and records their cost. Idle work during a step is part of its cost.</summary>
internal sealed class StepMeter(ScaleCluster cluster)
{
    public const int Repeats = 3;
    private const double QuietCpuShare = 0.15;
    private static readonly TimeSpan QuietWindow = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(20);

    private readonly List<StepResult> _results = [];
    private readonly Stopwatch _elapsed = Stopwatch.StartNew();

    public IReadOnlyList<StepResult> Results => _results;

    /// <summary>Waits until the daemons have finished the work that they do after replying.</summary>
    public static async Task SettleAsync(ProcessTree daemons)
    {
        var start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start) < SettleTimeout)
        {
            var before = daemons.CpuSeconds();
            await Task.Delay(QuietWindow);
            if (daemons.CpuSeconds() - before < QuietCpuShare * QuietWindow.TotalSeconds)
            {
                return;
            }
        }
    }

    public static async Task RepeatAsync(Func<Task> step)
    {
        for (var run = 0; run < Repeats; run++)
        {
            await step();
        }
    }

    /// <summary>Records a failure as a result, so that the following steps still run.</summary>
    public async Task TryAsync(string name, Func<Task> steps)
    {
        try
        {
            await steps();
        }
        catch (Exception error) when (
            error is IOException or TimeoutException or InvalidOperationException or OperationCanceledException or ClientException)
        {
            Add(new StepResult(name) { Error = error.Message });
        }
    }

    public bool HasFailed(string name) => _results.Exists(result => result.Name == name && result.Error is not null);

    /// <param name="settles">The step lasts until the daemons are quiet again.</param>
    /// <param name="sinceStart">The cost includes all that the daemons did before the step.</param>
    public async Task MeasureAsync(string name, ProcessTree daemons, Func<Task> step, bool settles = true, bool sinceStart = false)
    {
        var elections = await cluster.CountElectionsAsync();
        var dropped = CountDropped();
        var epoch = cluster.Map.Epoch;
        var cpu = sinceStart ? 0 : daemons.CpuSeconds();
        var ownCpu = sinceStart ? 0 : daemons.OwnCpuSeconds();
        await step();
        if (settles)
        {
            await SettleAsync(daemons);
        }

        Add(new StepResult(name)
        {
            OwnCpuSeconds = daemons.OwnCpuSeconds() - ownCpu,
            CpuSeconds = daemons.CpuSeconds() - cpu,
            MemoryMib = daemons.MemoryMib(),
            OwnMemoryMib = daemons.OwnMemoryMib(),
            Epochs = cluster.Map.Epoch - epoch,
            Elections = await cluster.CountElectionsAsync() - elections,
            DroppedSessions = CountDropped() - dropped,
        });
    }

    public void Add(StepResult result)
    {
        _results.Add(result);
        Console.Error.WriteLine(
            $"[{_elapsed.Elapsed.TotalSeconds:0} s] {cluster.Product}, {cluster.Size.Osds} OSDs, {result.Name}: {result}");
    }

    private int CountDropped() => cluster.Osds.Count(static osd => osd.WasDropped);
}
