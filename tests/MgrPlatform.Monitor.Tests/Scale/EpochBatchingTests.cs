using System.Text;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Scale;

/// <summary>How many OSD map epochs a load makes, and how long a change waits for its epoch, on the test cluster's clock.</summary>
public sealed class EpochBatchingTests
{
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(50);

    [Fact]
    public void The_first_change_after_a_quiet_period_commits_without_any_wait()
    {
        var osds = new ManyOsds(60);

        var id = osds.Admin.Ask(new { prefix = "osd set", key = "noout" });
        osds.Cluster.Settle();

        Assert.Equal(0, osds.Admin.Reply(id)?.Result);
        Assert.True(osds.Map.Client.Flags.HasFlag(OsdMapFlags.NoOut));
    }

    [Fact]
    public void A_client_that_sends_one_command_at_a_time_waits_only_paxos_min_wait()
    {
        var osds = new ManyOsds(60);
        var start = osds.Cluster.Elapsed;

        for (var osd = 0; osd < 10; osd++)
        {
            Assert.Equal(0, osds.Admin.Run(new { prefix = "osd reweight", id = osd, weight = 0.5 }).Code);
        }

        Assert.InRange(osds.Cluster.Elapsed - start, 9 * MinWait, 10 * MinWait);
    }

    /// <summary>One epoch for the first command and one for each window, which is what Ceph needs at best.</summary>
    [Theory]
    [InlineData("a", 900, 5)]
    [InlineData("c", 3277, 2)]
    public void Thousands_of_upmaps_make_one_epoch_for_each_window_of_commands(string monitor, int window, uint epochs)
    {
        const int Upmaps = 3277;
        var osds = new ManyOsds(60, new OsdMapOptions { MaxInitialPgs = 0, MaxCreatingPgs = 1 }).BootAll();
        osds.RunAll([new { prefix = "osd set-require-min-compat-client", version = "luminous", yes_i_really_mean_it = true }]);
        osds.RunAll([new { prefix = "osd pool create", pool = "p", pg_num = 4096 }]);
        osds.Rest();
        var before = osds.Map.Epoch;
        var commands =
            from seed in Enumerable.Range(0, Upmaps)
            let pg = new PgId(1, (uint)seed)
            let last = osds.Service.Mapper.Map(pg).Up[^1]
            select new { prefix = "osd pg-upmap-items", pgid = $"{pg}", id = new[] { $"{last}", $"{last ^ 1}" } };

        osds.RunAll(commands, window, osds.Cluster.Connect(monitor));

        Assert.Equal(Upmaps, osds.Map.Client.PgUpmapItems.Count);
        Assert.Equal(epochs, osds.Map.Epoch - before);
    }

    [Theory]
    [InlineData("1", 5)]
    [InlineData("2", 3)]
    public void A_trickle_of_OSD_requests_makes_one_epoch_per_interval_whatever_else_is_written(string interval, uint epochs)
    {
        var osds = new ManyOsds(80).BootAll();
        osds.Admin.Run("config set", "who", "mon", "name", "paxos_propose_interval", "value", interval);
        var before = osds.Map.Epoch;

        for (var osd = 0; osd < 80; osd++)
        {
            osds.Osds[osd].Send(new MOSDAlive(osds.Map.Epoch, osds.Map.Epoch), transaction: 0);
            var write = osds.Admin.Ask(new { prefix = "config-key set", key = "k", val = $"{osd}" });
            osds.Cluster.Settle();
            Assert.NotNull(osds.Admin.Reply(write));
            osds.Cluster.Pass(MinWait);
        }

        osds.Rest();
        Assert.All(osds.Map.Daemons.Infos, info => Assert.True(info.UpThru >= before));
        Assert.Equal(epochs, osds.Map.Epoch - before);
    }

    [Fact]
    public void An_epoch_waits_for_a_backlog_of_requests_but_for_at_most_one_more_interval()
    {
        var (pace, options) = (new EpochPace(), new MonitorOptions());
        pace.OnCommitted(TimeSpan.FromSeconds(10));
        pace.BeginEpoch();
        pace.OnOsdRequest(TimeSpan.FromSeconds(10.2));

        Assert.Equal(11, pace.Due(TimeSpan.FromSeconds(10.2), osds: 1000, hasBacklog: false, options).TotalSeconds);
        Assert.Equal(12, pace.Due(TimeSpan.FromSeconds(10.2), osds: 1000, hasBacklog: true, options).TotalSeconds);
    }

    [Fact]
    public void A_few_OSDs_of_a_small_cluster_do_not_wait_for_the_interval()
    {
        var osds = new ManyOsds(4).BootAll();

        for (var osd = 0; osd < 4; osd++)
        {
            osds.Osds[osd].Send(new MOSDAlive(osds.Map.Epoch, osds.Map.Epoch), transaction: 0);
            osds.Cluster.Pass(MinWait);
            Assert.Equal(osds.Map.Epoch - 1, osds.Map.Daemons.Infos[osd].UpThru);
        }
    }

    [Fact]
    public void A_command_that_finds_its_change_pending_is_not_acknowledged_before_the_epoch()
    {
        var osds = new ManyOsds(60).BootAll();
        osds.RunAll([new { prefix = "osd pool create", pool = "p", pg_num = 8 }]);
        var command = new { prefix = "osd pool set", pool = "p", var = "pg_num", val = "16" };
        var other = osds.Cluster.Connect("a");

        osds.Admin.Ask(new { prefix = "osd set", key = "noout" }); // Ends the quiet period.
        osds.Admin.Ask(command);
        var repeated = other.Ask(command);
        osds.Cluster.Settle();

        Assert.Equal(8u, osds.Map.Client.Pools[1].PgCountTarget);
        Assert.Null(other.Reply(repeated));
        osds.Cluster.Until(() => other.Reply(repeated) is { Result: 0 });
        Assert.Equal(16u, osds.Map.Client.Pools[1].PgCountTarget);
    }

    [Fact]
    public void A_new_OSD_and_its_key_are_committed_together_while_epochs_are_batched()
    {
        var osds = new ManyOsds(60);
        var key = osds.Admin.Run("auth get-key", "entity", "client.admin").Output.Trim();
        var name = new EntityName(EntityType.Osd, "60");
        osds.Cluster.OnStep = (monitor, _) => Assert.True(
            !monitor.Context.IsLeader || monitor.Service<AuthService>().Keys.Entities.ContainsKey(name) == osds.Map.Exists(60));
        for (var osd = 0; osd < 3; osd++)
        {
            osds.Admin.Ask(new { prefix = "osd reweight", id = osd, weight = 0.5 });
        }

        var created = osds.Admin.Run(
            new { prefix = "osd new", uuid = $"{Guid.AllBitsSet}" }, Encoding.UTF8.GetBytes($$"""{"cephx_secret": "{{key}}"}"""));

        Assert.Equal((0, "60\n"), (created.Code, created.Output));
    }
}
