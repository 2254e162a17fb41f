using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Tests.Pg;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Manager.Tests.Commands;

/// <summary>Commands that are answered from what daemons told of themselves, or that are carried out by others.</summary>
public sealed class DaemonCommandTests
{
    private static readonly DaemonState[] Daemons =
    [
        Daemon("osd", "0", "sda=ACME_1,sdb=ACME_2", "sda=/dev/disk/1"),
        Daemon("mon", "a", "sda=ACME_1", "sda=/dev/disk/1"),
    ];

    private static readonly BuiltInContext Context = new(PgMapSnapshot.Empty, default)
    {
        FindDaemon = static key => Array.Find(Daemons, daemon => daemon.Key == key),
        Devices = DeviceIndex.Empty.WithDaemons(Daemons),
        OptionsOf = static (type, id) => (type, id) == ("osd", "0") ? Options() : null,
    };

    [Fact]
    public void Devices_are_listed_with_their_location_and_daemons()
    {
        Assert.Equal(
            "DEVICE  HOST:DEV   DAEMONS      WEAR  LIFE EXPECTANCY\n"
            + "ACME_1  node1:sda  mon.a osd.0                       \n"
            + "ACME_2  node1:sdb  osd.0                             \n",
            Ask("device ls").OutputText);
        Assert.Equal("DEVICE  DEV  DAEMONS  EXPECTED FAILURE\n", Ask("device ls-by-host", ("host", "node2")).OutputText);
        Assert.Equal(
            "DEVICE  HOST:DEV   EXPECTED FAILURE\nACME_1  node1:sda                  \n",
            Ask("device ls-by-daemon", ("who", "mon.a")).OutputText);
        Assert.Equal(-22, Ask("device ls-by-daemon", ("who", "x")).Code);
        Assert.Equal((-2, "daemon osd.7 not found"), Coded("device ls-by-daemon", ("who", "osd.7")));
        Assert.Equal((-2, "device ACME_3 not found"), Coded("device info", ("devid", "ACME_3")));
    }

    [Fact]
    public void Options_are_shown_with_where_they_come_from()
    {
        Assert.Equal(
            "NAME     VALUE  SOURCE    OVERRIDES             IGNORES\n"
            + "keyring  k      override  file[f],(default[k])         \n"
            + "osd_x    2      mon                             mon    \n",
            Ask("config show", ("who", "osd.0")).OutputText);
        Assert.Equal(
            """[{"name":"keyring","value":"k","source":"override","overrides":[{"source":"default","value":"k"},{"source":"file","value":"f"}]},{"name":"osd_x","value":"2","source":"mon","ignores":"mon"}]""",
            Ask("config show", ("who", "osd.0"), ("format", "json")).OutputText);
        Assert.Equal("2\n", Ask("config show", ("who", "osd.0"), ("key", "osd_x")).OutputText);
        Assert.Equal("9\n", Ask("config show", ("who", "osd.0"), ("key", "osd_y")).OutputText);
        Assert.Equal(-2, Ask("config show", ("who", "osd.0"), ("key", "osd_z")).Code);
        Assert.Contains("osd_y  9      default", Ask("config show-with-defaults", ("who", "osd.0")).OutputText, StringComparison.Ordinal);
        Assert.Equal((-2, "no config state for daemon osd.1"), Coded("config show", ("who", "osd.1")));
        Assert.Equal((-22, "invalid daemon name: use <type>.<id>"), Coded("config show", ("who", "osd")));
    }

    [Fact]
    public void A_scrub_request_is_sent_to_the_primary_OSD()
    {
        var scene = PgScene.Load("acts");
        var context = new BuiltInContext(scene.PlayAtRest().Current, scene.Now);
        var (id, stat) = scene.Image.Pgs.First(static pair => pair.Key.Pool == 5); // The erasure-coded one.

        var reply = BuiltInCommands.Reply(new JsonObject { ["prefix"] = "pg deep-scrub", ["pgid"] = id.ToString() }, context)!;

        var send = Assert.IsType<BuiltInEffect.Send>(Assert.Single(reply.Effects));
        var scrub = Assert.IsType<MOSDScrub2>(send.Message);
        Assert.Equal(stat.ActingPrimary, send.Osd);
        Assert.Equal((true, false), (scrub.Deep, scrub.Repair));
        var group = Assert.Single(scrub.Pgs);
        Assert.Equal((id, (sbyte)stat.Acting.ToList().IndexOf(stat.ActingPrimary)), (group.Pg, group.Shard));
        Assert.Equal($"instructing pg {id}s{group.Shard} on osd.{send.Osd} to deep-scrub", reply.Result!.Status);
    }

    [Fact]
    public void Scrubbing_an_OSD_covers_exactly_the_PGs_for_which_it_is_primary()
    {
        var scene = PgScene.Load("acts");
        var context = new BuiltInContext(scene.PlayAtRest().Current, scene.Now);

        var reply = BuiltInCommands.Reply(new JsonObject { ["prefix"] = "osd scrub", ["who"] = "1" }, context)!;

        var scrub = Assert.IsType<MOSDScrub2>(Assert.IsType<BuiltInEffect.Send>(Assert.Single(reply.Effects)).Message);
        Assert.Equal(
            scene.Image.Pgs.Where(static pair => pair.Value.ActingPrimary == 1).Select(static pair => pair.Key).Order(),
            scrub.Pgs.Select(static pg => pg.Pg).Order());
    }

    [Fact]
    public void A_message_to_an_OSD_that_is_not_connected_is_refused()
    {
        var scene = PgScene.Load("acts");
        var context = new BuiltInContext(scene.PlayAtRest().Current, scene.Now) { IsConnected = static _ => false };

        var reply = BuiltInCommands.Reply(new JsonObject { ["prefix"] = "pg scrub", ["pgid"] = "4.0" }, context)!;

        Assert.Empty(reply.Effects);
        Assert.Equal(-11, reply.Result!.Code);
        Assert.EndsWith("is not currently connected", reply.Result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public void Forced_or_safe_OSD_changes_are_sent_to_the_monitors()
    {
        var scene = PgScene.Load("healthy");
        var context = new BuiltInContext(scene.PlayAtRest().Current, scene.Now);

        var forced = BuiltInCommands.Reply(new JsonObject { ["prefix"] = "osd destroy", ["id"] = 0, ["force"] = true }, context)!;
        var safe = BuiltInCommands.Reply(new JsonObject { ["prefix"] = "osd purge", ["id"] = 99 }, context)!;
        var reweight = BuiltInCommands.Reply(new JsonObject { ["prefix"] = "osd reweight-by-pg", ["oload"] = 101 }, context)!;

        Assert.Equal(["""{"prefix":"osd destroy-actual","id":0,"yes_i_really_mean_it":true}"""], Asked(forced));
        Assert.Equal(["""{"prefix":"osd purge-actual","id":99,"yes_i_really_mean_it":true}"""], Asked(safe));
        Assert.Equal(["""{"prefix":"osd reweightn","weights":"{'1':'62260','3':'62260'}"}"""], Asked(reweight));
    }

    [Fact]
    public void Replies_carry_a_warning_until_all_OSDs_have_reported()
    {
        var scene = PgScene.Load("healthy");
        var map = new PgMap(new PgMapOptions(), scene.Now);
        map.Follow(scene.OsdMap, scene.Now);

        var reply = BuiltInCommands.Reply(new JsonObject { ["prefix"] = "pg stat" }, new BuiltInContext(map.Current, scene.Now))!.Result!;

        Assert.StartsWith(
            "Warning: due to ceph-mgr restart, some PG states may not be up to date", reply.Status, StringComparison.Ordinal);
        Assert.StartsWith("45 pgs: 45 unknown;", reply.OutputText, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("json")]
    public async Task A_reweight_that_changes_weights_prints_what_its_dry_run_prints(string format)
    {
        var scene = PgScene.Load("healthy");
        var context = new BuiltInContext(scene.PlayAtRest().Current, scene.Now);
        var executor = new BuiltInCommandExecutor(
            new(static () => default, TimeProvider.System),
            _ => context, static _ => [], static (_, _) => Task.FromResult(CommandResult.Done),
            static (_, _) => Task.FromResult(CommandResult.Success("", "from the monitors")),
            static (_, _) => Task.FromResult<DaemonOptions?>(null));

        var real = await RunAsync("osd reweight-by-pg");
        var dry = await RunAsync("osd test-reweight-by-pg");

        Assert.Equal((0, "from the monitors"), (real.Code, real.Status));
        Assert.Contains("max_change", real.OutputText, StringComparison.Ordinal);
        Assert.Equal(dry.OutputText, real.OutputText);

        Task<CommandResult> RunAsync(string prefix) => executor.ExecuteAsync(
            CommandCatalog.Manager.Table.Find(prefix)!,
            new CommandRequest(new JsonObject { ["prefix"] = prefix, ["oload"] = 101, ["format"] = format }, default, CommandCaller.Local),
            TestContext.Current.CancellationToken);
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "from the monitors")]
    public async Task A_change_of_a_life_expectancy_has_the_monitors_message_only_if_it_fails(bool isStored, string expected)
    {
        var scene = PgScene.Load("healthy");
        var context = new BuiltInContext(scene.PlayAtRest().Current, scene.Now);
        var stored = isStored ? CommandResult.Success("", "from the monitors") : CommandResult.Failure(Errno.Invalid, "from the monitors");
        var executor = new BuiltInCommandExecutor(
            new(static () => default, TimeProvider.System),
            _ => context, static _ => [], static (_, _) => Task.FromResult(CommandResult.Done),
            (_, _) => Task.FromResult(stored),
            static (_, _) => Task.FromResult<DaemonOptions?>(null));

        var result = await executor.ExecuteAsync(
            CommandCatalog.Manager.Table.Find("device rm-life-expectancy")!,
            new CommandRequest(new JsonObject { ["prefix"] = "device rm-life-expectancy", ["devid"] = "a" }, default, CommandCaller.Local),
            TestContext.Current.CancellationToken);

        Assert.Equal((stored.Code, expected), (result.Code, result.Status));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_request_to_an_OSD_always_passes_through_the_term_fence(bool isActive)
    {
        var scene = PgScene.Load("healthy");
        var context = new BuiltInContext(scene.PlayAtRest().Current, scene.Now) { IsConnected = static _ => true };
        List<int> reached = [];
        var executor = new BuiltInCommandExecutor(
            new(static () => default, TimeProvider.System),
            _ => context,
            osd =>
            {
                reached.Add(osd);
                return [];
            },
            FenceAsync,
            static (_, _) => Task.FromResult(CommandResult.Done),
            static (_, _) => Task.FromResult<DaemonOptions?>(null));

        var result = await executor.ExecuteAsync(
            CommandCatalog.Manager.Table.Find("osd scrub")!,
            new CommandRequest(new JsonObject { ["prefix"] = "osd scrub", ["who"] = "0" }, default, CommandCaller.Local),
            TestContext.Current.CancellationToken);

        Assert.Equal(isActive ? 0 : -Errno.Stale, result.Code);
        Assert.Equal(isActive ? [0] : [], reached);

        Task<CommandResult> FenceAsync(Action send, CancellationToken cancellationToken)
        {
            if (!isActive)
            {
                return Task.FromResult(ManagerTerm.Ended);
            }

            send();
            return Task.FromResult(CommandResult.Done);
        }
    }

    [Fact]
    public void Config_show_explains_that_a_daemon_reports_no_configuration()
    {
        var scene = PgScene.Load("healthy");
        var context = new BuiltInContext(scene.PlayAtRest().Current, scene.Now)
        {
            OptionsOf = static (_, _) => new DaemonOptions(null, new Dictionary<string, string>()),
        };

        var result = BuiltInCommands.Reply(new JsonObject { ["prefix"] = "config show", ["who"] = "mon.a" }, context)!.Result!;

        Assert.Equal(-Errno.NotFound, result.Code);
        Assert.EndsWith("run 'ceph tell mon.a config diff' instead", result.Status, StringComparison.Ordinal);
    }

    private static string[] Asked(BuiltInReply reply)
    {
        Assert.Null(reply.Result);
        return [.. reply.Effects.Select(static effect => Assert.IsType<BuiltInEffect.AskMonitors>(effect).Command)];
    }

    private static (int Code, string Status) Coded(string prefix, params (string Name, string Value)[] arguments)
    {
        var result = Ask(prefix, arguments);
        return (result.Code, result.Status);
    }

    private static CommandResult Ask(string prefix, params (string Name, string Value)[] arguments)
    {
        var command = new JsonObject { ["prefix"] = prefix };
        foreach (var (name, value) in arguments)
        {
            command[name] = value;
        }

        return BuiltInCommands.Reply(command, Context)!.Result!;
    }

    private static DaemonState Daemon(string type, string id, string devices, string paths) => new(
        new DaemonKey(type, id),
        "node1",
        ImmutableSortedDictionary.CreateRange(
            StringComparer.Ordinal, [KeyValuePair.Create("device_ids", devices), KeyValuePair.Create("device_paths", paths)]),
        ImmutableSortedDictionary<string, string>.Empty,
        ImmutableDictionary<string, PerfCounter>.Empty);

    private static DaemonOptions Options() => new(
        new DaemonConfig(
            new Dictionary<string, OrderedDictionary<int, string>>
            {
                ["osd_x"] = new() { [1] = "2" },
                ["keyring"] = new() { [5] = "k", [0] = "k", [2] = "f" },
                ["empty"] = [],
            },
            new Dictionary<string, string> { ["osd_x"] = "1" }),
        new Dictionary<string, string> { ["osd_x"] = "1", ["osd_y"] = "9" });
}
