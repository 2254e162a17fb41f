using MgrPlatform.Commands;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>Measures the CPU time of every read command.</summary>
/// <remarks>
/// A pass over the commands follows a new OSD map and new reports from all OSDs, so nothing that is cached for the previous state helps.
/// Each manager process gets one pass, so a first call is also the first since its start. No reports arrive during a pass.
/// </remarks>
internal sealed class CommandSteps(ScaleCluster cluster, ScaleManager manager, ManagerSteps reports, StepMeter meter)
{
    private const double ShortSeconds = 0.02; // Longer commands are not repeated, to bound the benchmark's duration.
    private const double QuietSeconds = 0.001;
    private const int Batches = 3;
    private const int CallsPerBatch = 6;
    private const int MaxQuietPolls = 50;
    private static readonly TimeSpan QuietPoll = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly string[] UnknownCommandErrors =
        ["command not known", "unrecognized command", "unknown command", "No handler found"];

    // The client is connected to the leader. The other monitors would add only their background work.
    private readonly ProcessTree _monitor = new([cluster.Daemons.MonitorProcessIds[cluster.Leader]]);

    /// <summary>Adds a key and a file system, which some of the commands read.</summary>
    public static async Task CreateSampleDataAsync(ScaleCluster cluster)
    {
        await cluster.MonitorAsync(new { prefix = "config-key set", key = "sample", val = "value" });
        foreach (var pool in (string[])["metadata", "data"])
        {
            await cluster.MonitorAsync(new { prefix = "osd pool create", pool, pg_num = 256, pgp_num = 256, autoscale_mode = "off" });
        }

        await cluster.MonitorAsync(new { prefix = "fs new", fs_name = "files", metadata = "metadata", data = "data" });
        await cluster.UntilMapAsync(static map => MonitorSteps.IsCreated(map, "metadata") && MonitorSteps.IsCreated(map, "data"));
    }

    public async Task RunAsync(IReadOnlyList<ReadCommand> commands)
    {
        await cluster.CommitEpochAsync();
        await reports.RefreshAsync();
        await StepMeter.SettleAsync(_monitor);
        foreach (var command in commands.Where(command => !meter.HasFailed(command.Name)))
        {
            await meter.TryAsync(command.Name, () => MeasureAsync(command));
        }
    }

    /// <summary>The kernel updates another process's clock when a thread stops, and a daemon frees memory after it has replied.</summary>
    private static async Task<double> ReadWhenQuietAsync(Func<double> clock)
    {
        var seconds = clock();
        for (var poll = 0; poll < MaxQuietPolls; poll++)
        {
            var before = seconds;
            await Task.Delay(QuietPoll);
            seconds = clock();
            if (seconds - before < QuietSeconds)
            {
                break;
            }
        }

        return seconds;
    }

    private static void Check(ReadCommand command, CommandResult reply)
    {
        if (!command.Accepts(reply.Code))
        {
            throw new InvalidOperationException($"code {reply.Code}: {reply.Status.Split('\n')[0]}");
        }
    }

    private async Task MeasureAsync(ReadCommand command)
    {
        Func<double> clock = command.Recipient switch
        {
            Recipient.Monitor or Recipient.MonitorTell => _monitor.OwnCpuSeconds,
            Recipient.Module => manager.Processes.CpuSeconds,
            _ => manager.Processes.OwnCpuSeconds,
        };
        var before = clock();
        var reply = await SendAsync(command);
        if (cluster.Ceph is not null && UnknownCommandErrors.Any(error => reply.Status.Contains(error, StringComparison.Ordinal)))
        {
            meter.Add(new StepResult(command.Name) { IsUnsupported = true });
            return;
        }

        Check(command, reply);
        var first = await ReadWhenQuietAsync(clock) - before;
        double? repeated = first < ShortSeconds ? await RepeatAsync(command, clock) : null;
        meter.Add(new StepResult(command.Name) { CpuSeconds = first, RepeatedSeconds = repeated, ReplyBytes = reply.Output.Length });
    }

    /// <summary>A daemon's periodic work can cost more than a whole batch, so the cheapest batch counts.</summary>
    private async Task<double> RepeatAsync(ReadCommand command, Func<double> clock)
    {
        List<double> batches = [];
        for (var batch = 0; batch < Batches; batch++)
        {
            var before = clock();
            for (var call = 0; call < CallsPerBatch; call++)
            {
                Check(command, await SendAsync(command));
            }

            batches.Add((await ReadWhenQuietAsync(clock) - before) / CallsPerBatch);
        }

        return batches.Min();
    }

    private Task<CommandResult> SendAsync(ReadCommand command) => command.Recipient switch
    {
        Recipient.Monitor => cluster.Admin.Monitors.CommandAsync(command.Json, default, Timeout, CancellationToken.None),
        Recipient.MonitorTell =>
            cluster.Admin.Daemons.TellMonitorAsync(RealCluster.MonitorName(cluster.Leader), command.Json, default, Timeout, default),
        Recipient.ManagerTell => cluster.Admin.Manager.TellAsync(command.Json, default, Timeout, CancellationToken.None),
        _ => cluster.Admin.Manager.CommandAsync(command.Json, default, Timeout, CancellationToken.None),
    };
}
