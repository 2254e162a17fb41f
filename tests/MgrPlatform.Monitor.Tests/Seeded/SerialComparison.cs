using MgrPlatform.Monitor.Configuration;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>
/// Pipelines batches to three monitors, and replays them one request at a time on a single monitor. The results and the state must be
/// the same after every batch, for some position of its concurrent request.
/// </summary>
internal sealed class SerialComparison
{
    // Most messages of an OSD get no reply. This is longer than two epochs at the slowest pace.
    private static readonly TimeSpan MessageTime = TimeSpan.FromSeconds(2.5);

    // The services never tick, because a replay would tick between other commands. LiveHistory covers the timers.
    private static readonly MonitorOptions Options = PreparedCluster.Options with { TickInterval = TimeSpan.FromHours(1) };

    private readonly SeededCluster _cluster;
    private readonly CommitChecker _commits;
    private readonly bool _hasFaults;
    private SeededCluster _serial = new(0, Options, PreparedCluster.OneMonitor.Value);

    private SerialComparison(int seed)
    {
        var slowEpochs = Options with { OsdProposeDelay = TimeSpan.FromSeconds(0.3) };
        _cluster = new SeededCluster(seed, slowEpochs, PreparedCluster.ThreeMonitors.Value);
        _commits = new CommitChecker(_cluster);
        _hasFaults = new Random(~seed).Next(2) == 0;
    }

    /// <summary>Returns the first violation, or null. For half of the seeds, a monitor or a connection fails during the batches.</summary>
    public static string? Run(int seed, Batch[] history) => ViolationException.Find(() =>
    {
        var comparison = new SerialComparison(seed);
        foreach (var batch in history)
        {
            comparison.Compare(batch, comparison.Pipeline(batch));
        }

        comparison._commits.CheckAgreement();
    });

    private List<string> Pipeline(Batch batch)
    {
        var admin = new SeededSession(_cluster);
        var other = new SeededSession(_cluster);
        var faults = new SeededFaults(_cluster, [admin, other]);

        // The first change after a quiet period gets an epoch of its own. This command takes that epoch, and changes nothing.
        admin.Run("osd reweight 0 1");
        var map = _commits.Map;
        var isFromOsd = batch.Rival is not null && OsdMessages.IsMessage(batch.Rival);
        var split = _cluster.Random.Next(batch.Commands.Length + 1);
        var transactions = batch.Commands[..split].Select(admin.Start).ToList();
        _cluster.Run(_cluster.Between(0, 8));
        ulong? rival = null;
        if (isFromOsd)
        {
            OsdMessages.Send(_cluster, map, batch.Rival!);
        }
        else if (batch.Rival is not null)
        {
            rival = other.Start(batch.Rival);
        }

        // A fault could lose an OSD's message or deliver it twice, which no replay does.
        if (_hasFaults && !isFromOsd)
        {
            _cluster.Run(_cluster.Between(0, _cluster.Chance(0.5) ? 10 : 350));
            faults.Inflict();
        }

        _cluster.Run(_cluster.Between(0, 4));
        transactions.AddRange(batch.Commands[split..].Select(admin.Start));
        admin.Wait();
        other.Wait();
        faults.End();
        _cluster.Run(_hasFaults || isFromOsd ? MessageTime : TimeSpan.Zero);
        _cluster.RunUntilFullQuorum();
        return Outcome(batch, transactions.Select(admin.ResultOf), rival is { } id ? other.ResultOf(id) : 0, admin);
    }

    private void Compare(Batch batch, List<string> actual)
    {
        List<List<string>> differences = [];
        for (var position = 0; position <= (batch.Rival is null ? 0 : batch.Commands.Length); position++)
        {
            var replay = batch.Rival is null ? _serial : new SeededCluster(0, Options, _serial);
            var expected = Replay(replay, batch, position);
            if (expected.SequenceEqual(actual))
            {
                _serial = replay;
                return;
            }

            differences.Add(
            [
                .. actual.Except(expected).Take(4).Select(static line => $"pipelined: {line}"),
                .. expected.Except(actual).Take(4).Select(static line => $"serial: {line}"),
            ]);
        }

        var closest = differences.MinBy(static lines => lines.Count)!;
        throw new ViolationException($"no serial order gives this result:\n  {string.Join("\n  ", closest)}");
    }

    private static List<string> Replay(SeededCluster cluster, Batch batch, int rivalPosition)
    {
        var map = new CommitChecker(cluster).Map;
        var admin = new SeededSession(cluster);
        var results = batch.Commands[..rivalPosition].Select(RunAlone).ToList();
        var rivalResult = batch.Rival is null ? 0 : RunAlone(batch.Rival);
        results.AddRange(batch.Commands[rivalPosition..].Select(RunAlone));
        return Outcome(batch, results, rivalResult, admin);

        int RunAlone(string request)
        {
            if (OsdMessages.IsMessage(request))
            {
                OsdMessages.Send(cluster, map, request);
                cluster.Run(MessageTime);
                return 0;
            }

            var transaction = admin.Start(request);
            admin.Wait();
            return admin.ResultOf(transaction);
        }
    }

    private static List<string> Outcome(Batch batch, IEnumerable<int> results, int rivalResult, SeededSession admin) =>
    [
        .. results.Select((result, index) => $"command {index + 1} ({batch.Commands[index]}) returns {result}"),
        $"the concurrent request returns {rivalResult}",
        .. VisibleState.Read(admin),
    ];
}
