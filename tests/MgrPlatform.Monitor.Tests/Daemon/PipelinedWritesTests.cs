using System.Text;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Monitor.Tests.Scale;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>
/// Commands that a client sends without waiting for the replies must have the same effect as when they are sent one at a time. The
/// first command of each case keeps its service busy, so that the others are batched into one proposal.
/// </summary>
public sealed class PipelinedWritesTests
{
    private const string Uuid = "11111111-2222-3333-4444-555555555555";
    private const string Confirm = "--yes-i-really-mean-it";
    private const string RemovePool = "osd pool rm p p --yes-i-really-really-mean-it";
    private const string AddRack = "osd crush add-bucket r rack";
    private const string SetOption = "config set osd osd_max_backfills";
    private const string OtherOption = "config set osd osd_max_scrubs 2";

    [Theory]
    [InlineData("", "config-key set x 1; config-key set k v; config-key rm k")]
    [InlineData("config-key set k v", "config-key set x 1; config-key rm k; config-key set k w; config-key rm k; config-key set k v")]
    [InlineData($"{SetOption} 2", $"{OtherOption}; {SetOption} 3; {SetOption} 2")]
    [InlineData($"{SetOption} 2", $"{OtherOption}; config rm osd osd_max_backfills; {SetOption} 2")]
    [InlineData("", $"{OtherOption}; {SetOption} 3; config rm osd osd_max_backfills")]
    [InlineData("", $"{OtherOption}; {SetOption} 3; config-key rm config/osd/osd_max_backfills")]
    [InlineData("", $"{OtherOption}; {SetOption} 3; config reset 1; config set osd osd_max_scrubs 5")]
    [InlineData("", $"{OtherOption}; {SetOption} 3; config assimilate-conf")]
    [InlineData("", "auth add client.x; auth add client.y; auth rm client.y; auth add client.z; auth rm client.x; auth add client.x")]
    public void Pipelined_key_and_option_commands_act_like_sequential_ones(string setup, string commands) => Compare(setup, commands);

    [Theory]
    [InlineData("", "osd set noout; osd create; osd out 3")]
    [InlineData("", "osd set noout; osd create; osd reweight 3 0")]
    [InlineData("", "osd set noout; osd create; osd out 3; osd in 3")]
    [InlineData("", "osd set noout; osd create; osd primary-affinity 3 0.5; osd rm 3; osd create")]
    [InlineData("osd down 2", "osd set noout; osd rm 2; osd create")]
    [InlineData("osd down 2", $"osd set noout; osd destroy-actual 2 {Confirm}; osd new {Uuid} 2")]
    [InlineData($"osd down 2; osd destroy-actual 2 {Confirm}", $"osd set noout; osd new {Uuid} 2; osd destroy-actual 2 {Confirm}")]
    [InlineData("", $"osd set noout; osd new {Uuid}; osd purge-actual 3 {Confirm}")]
    [InlineData("", $"osd set noout; osd down 2; osd lost 2 {Confirm}")]
    [InlineData("", $"config-key set x 1; osd new {Uuid}; osd out 3")]
    [InlineData("", "osd set noout; osd out 1; osd reweight 1 0.5")]
    [InlineData("osd reweight 1 0.3; osd out 1", "osd set noout; osd reweight 1 0.5; osd reweight 1 0; osd in 1")]
    [InlineData("osd down 2", "osd set noout; osd out 2; osd rm 2")]
    [InlineData("", "osd set noout; osd down 2; osd out 2")]
    [InlineData($"{AddRack}; osd set-group noout r", $"osd set noout; osd crush rm r; {AddRack}")]
    [InlineData(AddRack, "osd set noout; osd set-group noout r; osd crush rm r")]
    public void Pipelined_OSD_commands_act_like_sequential_ones(string setup, string commands) => Compare(setup, commands);

    [Theory]
    [InlineData("", "osd set noout; osd blocklist add 10.0.0.1:0/1 72000; osd blocklist add 10.0.0.1:0/1 60")]
    [InlineData("", $"osd set noout; osd pool create p 8; {RemovePool}; osd pool create p 16")]
    [InlineData("", $"osd set noout; osd pool create p 8; osd pool mksnap p s; osd pool rmsnap p s; osd pg-temp 1.0 0 1; {RemovePool}")]
    [InlineData("osd pool create p 8; osd pool create m 8", $"osd set noout; fs new f m p; {RemovePool}")]
    [InlineData("osd pool create p 8; osd pool create m 8", "osd set noout; fs new f m p; fs set f max_mds 2")]
    [InlineData("", "osd set noout; osd crush reweight osd.0 2; osd setcrushmap; osd crush reweight osd.1 3")]
    public void Pipelined_pool_and_map_commands_act_like_sequential_ones(string setup, string commands) => Compare(setup, commands);

    [Theory]
    [InlineData("osd pg-upmap 1.0 0 1; osd pg-upmap 1.0 1 0; osd rm-pg-upmap 1.0; osd rm-pg-upmap 1.1; osd pg-upmap 1.1 2 1")]
    [InlineData("osd pg-upmap 1.0 2 1; osd pg-upmap 1.0 0 0; osd pg-upmap 1.1 2 1; osd rm-pg-upmap 1.1; osd pg-upmap 1.1 0 0")]
    [InlineData("osd pg-upmap-items 1.0 0 2; osd pg-upmap-items 1.0 1 2; osd pg-upmap-items 1.0 2 0; osd rm-pg-upmap-items 1.0")]
    [InlineData("osd pg-upmap 1.0 2 1; osd pg-upmap 1.1 2 0; osd crush rm osd.2; osd out 2")]
    public void Upmaps_of_one_PG_share_an_epoch(string commands)
    {
        var setup = $"osd set-require-min-compat-client luminous {Confirm}; osd crush rule create-simple r default osd; "
            + "osd pool create p 8 8 replicated r; osd pool set p size 2";

        Assert.Equal(2u, Compare(setup, "osd set noout; " + commands));
    }

    [Fact]
    public void The_history_has_the_net_change_of_each_option_in_a_version()
    {
        var cluster = new TestQuorum(1).Start();
        var admin = cluster.Connect("a");

        RunPipelined(cluster, admin, $"{OtherOption}; {SetOption} 3; config rm osd osd_max_backfills; config set osd osd_max_scrubs 3");

        var newest = cluster.Leader.Service<ConfigService>().History(1).Single();
        Assert.Equal([new ConfigChange("osd/osd_max_scrubs", "2", "3")], newest.Changes);
    }

    [Theory]
    [InlineData("osd stop 2", true, "Exists, Stop")]
    [InlineData("osd rm 2", false, "None")]
    public void A_boot_in_the_same_epoch_does_not_undo_a_command(string command, bool isBootFirst, string state)
    {
        var osds = Prepare("osd down 2");
        osds.Admin.Start("osd set noout");
        var admin = osds.Cluster.Connect("c"); // The monitor of osd.2, so that both requests reach the leader in order.
        var id = isBootFirst ? 0 : admin.Start(command);
        osds.SendBoot(2);
        id = isBootFirst ? admin.Start(command) : id;

        osds.Rest();

        Assert.Equal(0, admin.Reply(id)?.Result);
        Assert.Equal(state, osds.Map.StateOf(2).ToString());
    }

    [Fact]
    public void An_OSD_can_take_back_a_pg_temp_that_is_still_pending()
    {
        var osds = Prepare("osd pool create p 8");
        osds.Admin.Start("osd set noout");
        var primary = osds.Osds[osds.Service.Mapper.Map(new PgId(1, 0)).ActingPrimary];
        foreach (var acting in (int[][])[[1, 0], []])
        {
            var wanted = new Dictionary<PgId, int[]> { [new PgId(1, 0)] = acting };
            primary.Send(new MOSDPGTemp(osds.Map.Epoch, osds.Map.Epoch, wanted, Forced: false), transaction: 0);
        }

        osds.Rest();

        Assert.Empty(osds.Map.Client.PgTemp);
    }

    [Fact]
    public void A_blocked_command_of_a_closed_session_does_not_hold_up_the_same_client()
    {
        var osds = Prepare("");
        var first = osds.Cluster.Connect("a", globalId: 7000);
        osds.Admin.Type("osd set noout");
        first.Start("osd crush reweight osd.0 2");
        first.Start("osd setcrushmap");
        first.Close();
        var before = osds.Map.Epoch;

        osds.Cluster.Connect("a", globalId: 7000).Type("osd set noscrub");

        Assert.Equal(before + 1, osds.Map.Epoch);
    }

    /// <summary>The leader is cut off while the first write is in flight. Its client's writes then go to the next leader.</summary>
    [Fact]
    public void Writes_keep_their_order_across_an_election()
    {
        var cluster = new TestQuorum(3).Start();
        var admin = cluster.Connect("a");
        cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.Unreachable.Add("a");
        ulong[] writes = [admin.Start("config-key set k 1"), admin.Start("config-key set k 2")];
        cluster.Until(() => cluster.Monitors["b"].Context.IsWriteable && !cluster.Monitors["a"].Context.IsLeader);
        cluster.Connect("b").Type("config-key set x 1");

        cluster.Unreachable.Clear();
        cluster.Until(() => writes.All(id => admin.Reply(id) is { Result: 0 }));

        Assert.Equal("2", admin.Type("config-key get k"));
    }

    /// <summary>The peon that forwarded the first write becomes the leader. The second write arrives during the election.</summary>
    [Fact]
    public void Forwarded_writes_keep_their_order_across_an_election()
    {
        var cluster = new TestQuorum(3).Start();
        var admin = cluster.Connect("b");
        cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.Unreachable.Add("a");
        var first = admin.Start("config-key set k 1");
        cluster.Unreachable.Add("c");
        cluster.Until(() => !cluster.Monitors["b"].Context.IsInQuorum);
        var second = admin.Start("config-key set k 2");

        cluster.Unreachable.Remove("c");
        cluster.Until(() => admin.Reply(first) is { Result: 0 } && admin.Reply(second) is { Result: 0 });

        Assert.Equal("2", admin.Type("config-key get k"));
    }

    [Theory]
    [InlineData("mon rm b; mon rm c; mon rm d", new[] { 0, 0, -16 })]
    [InlineData("config-key set x 1; mon set-weight a 1; mon rm b; mon rm c; mon rm d", new[] { 0, 0, 0, 0, -16 })]
    public void Removing_several_monitors_at_once_cannot_break_the_quorum(string commands, int[] codes)
    {
        var cluster = new TestQuorum(5).Start();
        cluster.Kill("e");
        var admin = cluster.Connect("a");
        admin.Type("config-key set x 0");

        Assert.Equal(codes, RunPipelined(cluster, admin, commands));
        Assert.Equal(["a", "d", "e"], cluster.Leader.Context.MonMap.Ranks);
    }

    [Fact]
    public void A_command_that_waited_for_a_new_monmap_does_not_see_the_ranks_of_the_old_one()
    {
        var cluster = new TestQuorum(5).Start();
        var admin = cluster.Connect("a");
        cluster.Until(() => cluster.Monitors["a"].Context is { IsWriteable: true, Quorum.Count: 5 });
        admin.Type("config-key set x 0");

        Assert.Equal([0, 0], RunPipelined(cluster, admin, "mon rm b; mon rm c"));
    }

    /// <summary>Checks that both ways of sending give the same codes and state. Returns the OSD map epochs that pipelining took.</summary>
    private static uint Compare(string setup, string commands)
    {
        var serial = Prepare(setup);
        var input = InputOf(serial);
        var expected = Split(commands).SelectMany(line => RunPipelined(serial.Cluster, serial.Admin, line, input)).ToList();
        var pipelined = Prepare(setup);
        var before = pipelined.Map.Epoch;

        var codes = RunPipelined(pipelined.Cluster, pipelined.Admin, commands, input);

        Assert.Equal(0, expected[1]);
        Assert.Equal(Describe(serial), Describe(pipelined));
        Assert.Equal(expected, codes);
        return pipelined.Map.Epoch - before;
    }

    private static ManyOsds Prepare(string setup)
    {
        var osds = new ManyOsds(3, new OsdMapOptions { AllowPoolDelete = true }).BootAll();
        osds.Admin.TypeAll(Split(setup));
        osds.Rest();
        return osds;
    }

    private static string[] Split(string commands) => commands.Split("; ", StringSplitOptions.RemoveEmptyEntries);

    private static Func<string, byte[]?> InputOf(ManyOsds osds)
    {
        var crush = WireWriter.Encode(osds.Map.Client.Crush!);
        var key = osds.Admin.Run("auth get-key", "entity", "client.admin").Output.Trim();
        var secrets = $$"""{"cephx_secret": "{{key}}", "cephx_lockbox_secret": "{{key}}", "dmcrypt_key": "secret"}""";
        return line => line switch
        {
            "osd setcrushmap" => crush,
            "config assimilate-conf" => Encoding.UTF8.GetBytes("[osd]\nosd_max_backfills = 7\n"),
            _ when line.StartsWith("osd new", StringComparison.Ordinal) => Encoding.UTF8.GetBytes(secrets),
            _ => null,
        };
    }

    private static int[] RunPipelined(TestQuorum cluster, TestClient client, string commands, Func<string, byte[]?>? input = null)
    {
        var ids = Split(commands).Select(line => client.Start(line, input?.Invoke(line))).ToList();
        cluster.Until(() => ids.All(id => client.Reply(id) is not null));
        return [.. ids.Select(id => client.Reply(id)!.Result)];
    }

    /// <summary>The committed state, without the epochs and times that depend on batching.</summary>
    private static List<string> Describe(ManyOsds osds)
    {
        var leader = osds.Cluster.Leader;
        var map = osds.Map;
        var now = osds.Cluster.Wall.ToTimeSpan();
        return
        [
            .. from entry in leader.Service<KvService>().Entries()
               where !entry.Key.StartsWith("config-history/", StringComparison.Ordinal)
               select $"{entry.Key}={Encoding.UTF8.GetString(entry.Value!)}",
            .. leader.Service<ConfigService>().Entries.Select(static entry => $"{entry}"),
            .. leader.Service<AuthService>().Keys.Entities.Keys.Select(static name => $"{name}"),
            .. leader.Service<FsMapService>().Map.Filesystems.Select(static fs => $"fs {fs.MdsMap.FsName} {fs.MdsMap.MaxMds}"),
            .. from osd in Enumerable.Range(0, map.Client.MaxOsd)
               let info = map.Daemons.Infos[osd]
               let extra = map.Daemons.ExtraInfos[osd]
               select $"osd.{osd} {map.StateOf(osd)} {map.Client.OsdWeights[osd]} {map.PrimaryAffinityOf(osd)} {map.Daemons.Uuids[osd]} "
                   + $"lost={info.LostAt > info.UpFrom} old_weight={extra.OldWeight} was_down={!extra.DownStamp.IsZero}",
            .. map.Daemons.CrushNodeFlags.Select(static flags => $"flags {flags}"),
            .. map.Client.Pools.Select(pool => $"pool {pool.Key} {map.Client.PoolNames[pool.Key]} {pool.Value.PgCountTarget}"),
            .. map.Client.PgTemp.Keys.Select(static pg => $"pg_temp {pg}"),
            .. map.Client.PgUpmap.Select(static upmap => $"upmap {upmap.Key} {string.Join(',', upmap.Value)}"),
            .. map.Client.PgUpmapItems.Select(static upmap => $"items {upmap.Key} {string.Join(',', upmap.Value)}"),
            .. map.Daemons.Blocklist.Select(entry => $"{entry.Key} {Math.Round((entry.Value.ToTimeSpan() - now).TotalHours)} h"),
            osds.Admin.Type("osd crush tree"),
        ];
    }
}
