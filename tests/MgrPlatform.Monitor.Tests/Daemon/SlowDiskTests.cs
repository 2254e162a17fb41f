using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class SlowDiskTests
{
    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void Health_names_a_monitor_with_repeated_slow_syncs_until_they_are_fast_again(string name)
    {
        var cluster = new TestQuorum(3).Start();
        var slowSync = new MonitorInput.Stored(0, TimeSpan.FromMilliseconds(800));
        cluster.Give(name, slowSync);
        Assert.DoesNotContain("MON_DISK_SLOW", HealthAfter(3), StringComparison.Ordinal);

        cluster.Give(name, slowSync);
        cluster.Give(name, slowSync);
        Assert.Contains(
            $"[WRN] MON_DISK_SLOW: mon {name} is slow to write to disk\n    mon.{name} takes about 800 ms to sync its store",
            HealthAfter(3),
            StringComparison.Ordinal);

        Assert.DoesNotContain("MON_DISK_SLOW", HealthAfter(35), StringComparison.Ordinal);

        string HealthAfter(int seconds)
        {
            cluster.Pass(TimeSpan.FromSeconds(seconds));
            return cluster.Connect("c").Run("health", "detail", "detail").Output;
        }
    }

    [Theory]
    [InlineData("a,b,c", 2, 4.5, "mons a,b,c are slow")]
    [InlineData("a,c", 4.6, 14, "mons a,c are slow")]
    [InlineData("a", 3, 40, "mon a is slow")]
    [InlineData("c", 1.2, 25, null)]
    public void Health_names_every_monitor_whose_isolated_stalls_add_up(string names, double stall, double period, string? summary)
    {
        var cluster = new TestQuorum(3).Start();
        for (var repeat = 0; repeat < 4; repeat++)
        {
            foreach (var name in names.Split(','))
            {
                cluster.Give(name, new MonitorInput.Stored(0, TimeSpan.FromSeconds(stall)));
                cluster.Give(name, new MonitorInput.Stored(0, TimeSpan.Zero));
            }

            cluster.Pass(TimeSpan.FromSeconds(period));
        }

        Assert.Equal(summary is not null, Health().Contains($"MON_DISK_SLOW: {summary}", StringComparison.Ordinal));
        cluster.Pass(TimeSpan.FromSeconds(65));
        Assert.DoesNotContain("MON_DISK_SLOW", Health(), StringComparison.Ordinal);

        string Health() => cluster.Connect("b").Run("health", "detail", "detail").Output;
    }

    [Theory]
    [InlineData(450, 0, true)]
    [InlineData(150, 0.3, true)]
    [InlineData(150, 2, false)]
    [InlineData(30, 0, false)] // A busy hard disk.
    public void Health_names_a_disk_whose_shorter_syncs_take_much_of_the_time(int milliseconds, double pause, bool isNamed)
    {
        var cluster = new TestQuorum(3).Start();
        var sync = TimeSpan.FromMilliseconds(milliseconds);
        for (var end = cluster.Elapsed + TimeSpan.FromSeconds(60); cluster.Elapsed < end;)
        {
            cluster.Give("b", new MonitorInput.Stored(0, sync));
            cluster.Pass(sync + TimeSpan.FromSeconds(pause));
        }

        Assert.Equal(isNamed, cluster.Connect("a").Run("health").Output.Contains("mon b is slow", StringComparison.Ordinal));
    }

    [Fact]
    public void A_monitor_disconnects_its_clients_in_the_step_that_finds_its_disk_failing()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Pass(TimeSpan.FromSeconds(2));
        var client = cluster.Connect("a");

        // Its next sync can begin before it has read of the new quorum, and would hold the client for as long again.
        cluster.Give("a", new MonitorInput.Stored(0, TimeSpan.FromSeconds(11)));
        var steps = 0;
        cluster.Settle(() => steps++ == 1);

        Assert.False(client.IsOpen);
    }

    [Fact]
    public void A_long_but_tolerable_sync_only_raises_a_warning()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Give("b", new MonitorInput.Stored(0, TimeSpan.FromSeconds(8)));
        cluster.Pass(TimeSpan.FromSeconds(9));

        var health = cluster.Connect("c").Run("health", "detail", "detail").Output;

        Assert.Contains("mon.b takes about 8000 ms to sync its store", health, StringComparison.Ordinal);
        Assert.DoesNotContain("MON_DOWN", health, StringComparison.Ordinal);
    }

    [Fact]
    public void Health_names_a_monitor_that_is_left_out_because_of_its_disk()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Give("a", new MonitorInput.Stored(0, TimeSpan.FromSeconds(11)));
        cluster.Pass(TimeSpan.FromSeconds(9));

        var health = cluster.Connect("c").Run("health", "detail", "detail").Output;

        Assert.Contains("MON_DISK_SLOW: mon a is slow to write to disk\n    mon.a took at least 11 s", health, StringComparison.Ordinal);
        Assert.Contains("1/3 mons down, quorum b,c", health, StringComparison.Ordinal);
    }

    [Fact]
    public void A_monitor_that_is_left_out_because_of_its_disk_sends_its_clients_elsewhere_at_once()
    {
        var cluster = new TestQuorum(3).Start();
        var (stranded, served) = (cluster.Connect("a"), cluster.Connect("c"));

        cluster.Give("a", new MonitorInput.Stored(0, TimeSpan.FromSeconds(11)));
        cluster.Until(() => cluster.Monitors["b"].Context.IsLeader);
        cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.False(stranded.IsOpen);
        Assert.True(served.IsOpen);
    }

    [Fact]
    public void Health_never_names_the_disk_of_the_monitor_that_had_the_rank_before()
    {
        var cluster = new TestQuorum(5).Start();
        cluster.Give("c", new MonitorInput.Stored(0, TimeSpan.FromSeconds(11)));
        cluster.Pass(TimeSpan.FromSeconds(6));
        cluster.Kill("c");
        cluster.Pass(TimeSpan.FromSeconds(10));
        Assert.Contains("mon.c took at least 11 s to sync its store on sdc of vm", Health(), StringComparison.Ordinal);

        Assert.Equal(0, cluster.Connect("d").Run("mon rm", "name", "a").Code);
        cluster.Pass(TimeSpan.FromSeconds(20));

        Assert.Contains("mon.c took at least 11 s", Health(), StringComparison.Ordinal);
        Assert.DoesNotContain("sdb", Health(), StringComparison.Ordinal);

        string Health() => cluster.Connect("d").Run("health", "detail", "detail").Output;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_recovered_monitor_that_reaches_only_the_leader_returns(bool hasMissedMap)
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Give("a", new MonitorInput.Stored(0, TimeSpan.FromSeconds(11)));
        cluster.Cuts.UnionWith([("a", "c"), ("c", "a")]);
        cluster.Until(() => cluster.Monitors["b"].Context.IsLeader);
        cluster.Pass(TimeSpan.FromSeconds(2));
        cluster.Give("a", new MonitorInput.Stored(0, TimeSpan.FromSeconds(11)));
        if (hasMissedMap)
        {
            Assert.Equal(0, cluster.Connect("b").Run("mon set election_strategy", "strategy", "disallow").Code);
        }

        cluster.Pass(TimeSpan.FromSeconds(90));

        Assert.Contains(0, cluster.Leader.Context.Quorum);
    }

    [Fact]
    public void A_state_report_of_format_1_follows_the_link_report()
    {
        var stored = Convert.FromHexString(
            "06" + "0000000000000000" + "00000000" + "29000000" + "01" + "07000000" + "00000000" + "00000000" + "00"
            + "01" + "01" + "00" + "401F0000" + "E8030000" + "0C000000" + "020000000100000002000000");
        var links = new LinkReport(7, [], [], IsInMinority: false)
        {
            Disk = new DiskReport(IsFailing: true, NeedsFailingDisk: false, TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(1)),
            Quorum = new FormedQuorum(12, [1, 2]),
        };
        var ping = new PingMessage(TimeSpan.Zero, PingKind.LinksChanged) { Links = links };
        var reader = new WireReader(stored);

        Assert.Equal(ping, WireMapping.FromWire(MMonPing.Decode(ref reader, 1)));
        Assert.Equal(stored, MessageCodec.EncodeFront(WireMapping.ToWire(ping, EntityAddressVector.Empty), Features.Default).ToArray());
    }

    [Fact]
    public void Peers_are_pinged_during_a_sync_until_it_counts_as_hung()
    {
        var time = new SecondsClock();
        List<(string, double)> pings = [];
        using var hung = new ManualResetEventSlim();
        using var logger = new CallbackLogger { Logged = (_, _) => hung.Set() };
        using var pinger = new SyncPinger(time, logger, (peer, age) =>
        {
            pings.Add((peer, age.TotalSeconds));
            time.Advance(6);
        });
        pinger.Start();

        var blocked = pinger.Run(Sync, ["b"]);

        Assert.Equal([("b", 1.0), ("b", 7.0)], pings);
        Assert.Equal(TimeSpan.FromSeconds(13), blocked);

        void Sync()
        {
            time.Advance(1);
            Assert.True(hung.Wait(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
        }
    }

    [Fact]
    public void A_monitor_whose_sync_hangs_sends_its_clients_elsewhere()
    {
        var time = new SecondsClock();
        using var disconnected = new ManualResetEventSlim();
        using var logger = new CallbackLogger();
        using var pinger = new SyncPinger(time, logger, static (_, _) => { }) { DisconnectClients = disconnected.Set };
        pinger.Start();

        pinger.Run(Sync, ["b"]);

        Assert.False(pinger.IsHung);

        void Sync()
        {
            time.Advance(11);
            Assert.False(pinger.IsHung);
            time.Advance(1);
            Assert.True(pinger.IsHung);
            time.Advance(3);
            Assert.True(disconnected.Wait(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
        }
    }

    [Fact]
    public void Stalls_and_lease_lengths_keep_their_encoding()
    {
        var length = TimeSpan.FromSeconds(3);
        var ping = WireMapping.StalledPing(length);
        var writer = new WireWriter();
        ping.EncodeFront(writer);
        var ack = new PaxosMessage { Epoch = 2, Operation = PaxosOperation.LeaseAck, LeaseLength = length };
        var sent = Assert.IsType<MMonPaxos>(WireMapping.ToWire(ack, EntityAddressVector.Empty));

        Assert.Equal("05" + "0300000000000000" + "00000000" + "00000000", Convert.ToHexString(writer.ToArray()));
        Assert.Equal(new PingMessage(length, PingKind.Stalled), WireMapping.FromWire(ping));
        Assert.Equal(3000UL, sent.LatestVersion);
        Assert.Equal(length, Assert.IsType<PaxosMessage>(WireMapping.FromWire(sent)).LeaseLength);
    }

    private sealed class SecondsClock : TimeProvider
    {
        private long _seconds;

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Interlocked.Read(ref _seconds);

        public void Advance(int seconds) => Interlocked.Add(ref _seconds, seconds);
    }
}
