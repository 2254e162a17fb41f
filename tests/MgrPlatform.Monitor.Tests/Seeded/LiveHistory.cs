using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>
/// Runs daemons, two operators and monitor faults at the same time, with timers that are short enough to expire. The outcome depends
/// on timing, so it has no serial replay. The invariants must hold after every commit, and the cluster must recover at the end.
/// </summary>
internal sealed class LiveHistory
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(40);

    // These would keep OSDs down or out, or let a replaced daemon write, so the checks could not rule that out.
    private static readonly string[] Excluded = ["noin", "noup", "blocklist clear", "fs reset"];

    private static readonly string[] Routine =
    [
        "osd {set|unset} noout",
        "osd blocklist add 10.0.0.3:0/{1|2} 2",
        "log message",
    ];

    private readonly SeededCluster _cluster;
    private readonly List<string> _actions = [];
    private bool _isOver;

    public LiveHistory(int seed)
    {
        var options = new MonitorOptions
        {
            TickInterval = TimeSpan.FromSeconds(0.5),
            OsdProposeDelay = TimeSpan.FromSeconds(seed % 2 == 0 ? 0.05 : 0.6),
            ManagerBeaconGrace = TimeSpan.FromSeconds(5),
            Filesystems = new() { BeaconGrace = TimeSpan.FromSeconds(5) },
            Osds = PreparedCluster.Options.Osds with
            {
                PoolDefaultPgCount = 2,
                DownOutInterval = TimeSpan.FromSeconds(2),
                ReportTimeout = TimeSpan.FromSeconds(6),
                MinInRatio = 0.3,
            },
        };
        _cluster = new SeededCluster(seed, options, PreparedCluster.Aged.Value);
    }

    /// <summary>What the operators did, with the virtual time.</summary>
    public IReadOnlyList<string> Actions => _actions;

    public bool HasTrimmed { get; private set; }

    public void Run()
    {
        var commits = new CommitChecker(_cluster);
        var osds = new SeededOsds(_cluster, commits);
        List<SeededDaemon> daemons =
        [
            .. from type in new[] { EntityType.Manager, EntityType.Mds }
               from id in "ab"
               select new SeededDaemon(_cluster, commits, type, $"{id}"),
        ];
        foreach (var daemon in daemons)
        {
            daemon.Start();
            _cluster.Repeat(1000, 2000, daemon.Tick);
        }

        List<SeededSession> operators = [new(_cluster), new(_cluster)];
        Send(operators[0], "osd pool set p crush_rule {h0|h1}");
        Send(operators[0], "osd pool set q crush_rule {h2|h2|any}");
        Send(operators[0], "{fs new f p q|log no file system}");
        Send(operators[0], "config set mon paxos_service_trim_min {1|5}");
        operators.ForEach(Operate);
        During(1000, 6000, () => StopOsds(osds));
        During(2000, 12_000, () =>
        {
            var daemon = _cluster.Pick(daemons);
            Interrupt(daemon.Name, daemon.Stop, daemon.Start, _cluster.Between(0, 8000));
        });

        // The first trim becomes possible at a random moment.
        _cluster.Events.After(
            Duration * _cluster.Random.NextDouble(), () => Send(operators[0], "config set mon mon_min_osdmap_epochs {2|5}"));
        var faults = new SeededFaults(_cluster, operators);
        faults.Start(maxMilliseconds: 20_000);
        _cluster.Run(Duration);

        _isOver = true;
        faults.End();
        operators.ForEach(static session => session.Wait());
        _cluster.RunUntil(() => osds.AreAllUp, "all OSDs to be up");
        _cluster.RunUntil(() => daemons.TrueForAll(static daemon => daemon.IsInMap), "all managers and metadata servers to register");
        _cluster.RunUntil(() => commits.Managers.Available, "an active manager");
        _cluster.RunUntilFullQuorum();
        commits.CheckAgreement();
        HasTrimmed = commits.OldestOsdMap > 1;
    }

    // An operator keeps to two workloads, because all of them together would leave no PG clean in any history.
    private void Operate(SeededSession session)
    {
        string[] templates =
        [
            .. from workload in new[] { _cluster.Pick(Workload.All), _cluster.Pick(Workload.All) }
               from template in workload.Commands.Concat(workload.Rivals)
               where !OsdMessages.IsMessage(template)
               select template,
        ];
        During(200, 4000, () =>
        {
            for (var count = session.IsIdle ? _cluster.Random.Next(1, 6) : 0; count > 0; count--)
            {
                Send(session, _cluster.Chance(0.4) ? Routine : templates);
            }
        });
    }

    private void Send(SeededSession session, params string[] templates)
    {
        var request = Workload.Generate(templates, _cluster.Random);
        if (!Excluded.Any(text => request.Contains(text, StringComparison.Ordinal)))
        {
            Log($"client.{session.GlobalId}: {request}");
            session.Start(request);
        }
    }

    private void StopOsds(SeededOsds osds)
    {
        var victim = _cluster.Pick(SeededOsds.Ids);
        var isWholeHost = _cluster.Chance(0.3);
        var outage = _cluster.Between(0, isWholeHost ? 20_000 : 5000);
        foreach (var osd in SeededOsds.Ids.Where(osd => isWholeHost ? osd / 2 == victim / 2 : osd == victim))
        {
            Interrupt($"osd.{osd}", () => osds.Stop(osd), () => osds.Start(osd), outage);
        }
    }

    private void Interrupt(string daemon, Action stop, Action start, TimeSpan outage)
    {
        Log($"{daemon} stops for {outage.TotalSeconds:F1} s");
        stop();
        _cluster.Events.After(outage, start);
    }

    private void During(double min, double max, Action action) => _cluster.Repeat(min, max, () =>
    {
        if (!_isOver)
        {
            action();
        }
    });

    private void Log(string action) => _actions.Add($"{_cluster.Events.Now.TotalSeconds:F2} {action}");
}
