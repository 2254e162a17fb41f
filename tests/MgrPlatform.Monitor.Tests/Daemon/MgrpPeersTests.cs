using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>Ceph's monitors abort on the quorum messages of mgrp monitors, so they are never sent any.</summary>
public sealed class MgrpPeersTests
{
    private const string Stranger = "v2:127.0.0.1:3301/0";

    // In the form of 16.2.15; later releases name themselves.
    private static readonly MonMap Theirs = new() { Fsid = TestQuorum.Fsid, Epoch = 7, Ranks = ["x"] };

    private static readonly MMonProbe Reply = new()
    {
        Fsid = TestQuorum.Fsid,
        Operation = MonProbeOperation.Reply,
        Name = "x",
        Quorum = [0],
        Leader = 0,
        MonMap = Theirs,
        HasEverJoined = true,
        PaxosFirst = 1,
        PaxosLast = 750,
        Release = Release.Pacific,
    };

    [Fact]
    public void An_unidentified_peer_is_sent_only_probes()
    {
        var cluster = new TestQuorum(2);
        var sent = Run(cluster, "a", TimeSpan.FromSeconds(5)).OfType<MonitorEffect.SendToMonitor>().ToList();

        Assert.NotEmpty(sent);
        Assert.All(sent, static send => Assert.IsType<MMonProbe>(send.Message));
    }

    [Fact]
    public void A_monitor_without_a_quorum_logs_the_missing_peers_and_the_recovery_command_once()
    {
        var cluster = new TestQuorum(3);

        var warning = Assert.Single(
            Run(cluster, "a", TimeSpan.FromMinutes(2)).OfType<MonitorEffect.Report>(),
            static report => report.Level == Microsoft.Extensions.Logging.LogLevel.Warning).Text;

        Assert.Contains("2 of 3 monitors are required", warning, StringComparison.Ordinal);
        Assert.Contains("mon.b (v2:127.0.0.1:3301/0), mon.c (v2:127.0.0.1:3302/0)", warning, StringComparison.Ordinal);
        Assert.Contains("'mgrp mon map --data DIR --keep a'", warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Release.Pacific, MonProbeOperation.Reply)]
    [InlineData(Release.Reef, MonProbeOperation.Reply)]
    [InlineData(Release.Reef, MonProbeOperation.MissingFeatures)]
    public void A_new_monitor_that_finds_ceph_mon_peers_exits_with_the_reason(Release release, MonProbeOperation operation)
    {
        var cluster = new TestQuorum(2);
        Run(cluster, "a", TimeSpan.FromSeconds(1));

        var reply = Reply with { Release = release, Operation = operation };
        var effects = Step(cluster, "a", new MonitorInput.MonitorMessage(Stranger, reply));

        Assert.Contains(
            "one of Ceph's own monitors", Assert.Single(effects.OfType<MonitorEffect.Exit>()).Reason, StringComparison.Ordinal);
        Assert.Empty(effects.OfType<MonitorEffect.SendToMonitor>());
    }

    [Fact]
    public void An_mgrp_quorum_ignores_a_ceph_mon_peer_and_keeps_running()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        var epoch = cluster.Leader.Context.ElectionEpoch;
        Message[] words =
        [
            Reply with { Operation = MonProbeOperation.Probe, MonMap = null, PaxosFirst = 0, PaxosLast = 0, Quorum = [], Leader = -1 },
            Reply,
            new MMonElection
            {
                Fsid = TestQuorum.Fsid,
                Operation = MonElectionOperation.Propose,
                Epoch = epoch + 1,
                MonMap = Theirs,
                Release = Release.Pacific,
            },
        ];

        var effects = words.SelectMany(word => Step(cluster, "a", new MonitorInput.MonitorMessage("v2:127.0.0.1:3999/0", word))).ToList();

        Assert.Empty(effects.OfType<MonitorEffect.SendToMonitor>());
        Assert.Empty(effects.OfType<MonitorEffect.Exit>());
        Assert.Single(effects.OfType<MonitorEffect.Report>(), static report => report.Text.Contains("ceph-mon", StringComparison.Ordinal));
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Equal(epoch, cluster.Leader.Context.ElectionEpoch);
    }

    /// <summary>A monitor that nobody answers.</summary>
    private static List<MonitorEffect> Run(TestQuorum cluster, string name, TimeSpan time)
    {
        var effects = Step(cluster, name, new MonitorInput.Started([]));
        for (var end = cluster.Elapsed + time; cluster.Elapsed < end; cluster.Sleep(TimeSpan.FromMilliseconds(10)))
        {
            while (cluster.Monitors[name].Timers.Take(cluster.Elapsed) is { } due)
            {
                effects.AddRange(Step(cluster, name, due));
            }
        }

        return effects;
    }

    private static List<MonitorEffect> Step(TestQuorum cluster, string name, MonitorInput input)
    {
        var monitor = cluster.Monitors[name];
        List<MonitorEffect> effects = [.. monitor.Step(input, cluster.Wall, cluster.Elapsed)];
        foreach (var effect in effects)
        {
            monitor.Keep(effect);
        }

        return effects;
    }
}
