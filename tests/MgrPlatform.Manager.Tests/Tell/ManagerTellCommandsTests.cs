using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Tell;

/// <summary>What a manager answers of itself; codes and texts were seen at a ceph-mgr of 16.2.15.</summary>
public sealed class ManagerTellCommandsTests
{
    private readonly RunningOptions _options = new(new ConfigSnapshot(ManagerKeys.All)
        .With(ConfigLevel.File, "mgr_stats_threshold", "4")
        .With(ConfigLevel.CommandLine, "keyring", "k"));

    private readonly ManagerTellCommands _commands;

    public ManagerTellCommandsTests()
    {
        _options.SetMonitors(Texts(("mgr_stats_period", "6"), ("mgr_stats_threshold", "7"), ("debug_mgr", "3")));
        _commands = new ManagerTellCommands(
            _options,
            static () => new ManagerStatus("mgr.y", "standby", 7, "x", TimeSpan.FromSeconds(90.5)),
            static () =>
            [
                new CounterGroup("mgr", [
                    BuiltInCounter.Count("reports", 3, "Reports"),
                    BuiltInCounter.Latency("command_latency", 4, TimeSpan.FromSeconds(1), "Commands"),
                ]),
                new CounterGroup("process", [BuiltInCounter.Gauge("heap_bytes", 5, "Objects")]),
            ]);
    }

    [Fact]
    public async Task A_command_is_in_flight_without_its_arguments_until_it_has_a_reply()
    {
        var reply = new TaskCompletionSource<CommandResult>();
        var command = new JsonObject { ["prefix"] = "login", ["password"] = "secret" };
        var tracked = _commands.InFlight.Track(new CommandRequest(command, default, new("client.ada", static _ => true)), reply.Task);

        var listed = Assert.Single(JsonNode.Parse(Ask("dump_ops_in_flight").OutputText)!["ops"]!.AsArray());
        Assert.Equal("mgr_command(login) of client.ada", (string?)listed!["description"]);

        reply.SetResult(CommandResult.Success(""));
        await tracked;
        Assert.Equal("""{"ops":[],"num_ops":0}""", Ask("dump_ops_in_flight").OutputText);
    }

    [Fact]
    public void A_runtime_override_takes_precedence_until_it_is_unset()
    {
        Assert.Equal(
            """{"success":"mgr_stats_threshold = '2' "}""", Ask("config set", ("var", "mgr_stats_threshold"), ("val", "2")).OutputText);
        Assert.Equal("""{"mgr_stats_threshold":"2"}""", Ask("config get", ("var", "mgr_stats_threshold")).OutputText);
        Assert.Equal(
            """{"diff":{"mgr_stats_threshold":{"default":5,"mon":7,"file":4,"override":2,"final":2}}}""",
            Ask("config diff get", ("var", "mgr_stats_threshold")).OutputText);
        Assert.Equal(2, _options.Current.Get(ManagerKeys.StatsThreshold));

        _options.SetMonitors(Texts(("mgr_stats_threshold", "8")));
        Assert.Equal(2, _options.Current.Get(ManagerKeys.StatsThreshold));

        Assert.Equal("mgr_stats_threshold = '4' ", Ask("config unset", ("var", "mgr_stats_threshold")).Status);
        Assert.Equal("", Ask("config unset", ("var", "mgr_stats_threshold")).Status);
    }

    [Fact]
    public void The_osd_network_lists_slow_and_recent_heartbeats_with_the_slowest_first()
    {
        var now = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);
        OsdPing Ping(int peer, uint age, uint back, uint front) => new(peer, 1_700_000_000 - age, Times(back), Times(front));
        static PingTimes Times(uint value) => new([value, value, value], [value, value, value], [value, value, value], value);
        var stat = new OsdStat { Pings = [Ping(1, 5, 1_500_000, 700), Ping(2, 700, 2_000_250, 0), Ping(3, 4000, 9_000_000, 0)] };
        var commands = new ManagerTellCommands(_options, static () => throw new InvalidOperationException(), static () => [])
        {
            Network = () => new OsdNetwork(new Dictionary<int, OsdStat> { [0] = stat }, now),
        };
        JsonNode Dump(params (string, string)[] arguments) =>
            JsonNode.Parse(commands.TryReply(Request(CommandCaller.Local, "dump_osd_network", arguments))!.OutputText)!;

        var slow = Dump();

        Assert.Equal(1000, (int)slow["threshold"]!);
        Assert.Equal([(2, true), (1, false)], slow["entries"]!.AsArray().Select(link => ((int)link!["to osd"]!, (bool)link["stale"]!)));
        Assert.Equal(2000.25, (double)slow["entries"]![0]!["average"]!["5min"]!);
        Assert.Equal(["back", "back", "front"], Dump(("value", "0"))["entries"]!.AsArray().Select(link => (string)link!["interface"]!));
        Assert.Contains("only the active manager", Ask("dump_osd_network").Status, StringComparison.Ordinal);
    }

    [Fact]
    public void Config_diff_shows_every_set_option_with_its_source()
    {
        var all = JsonNode.Parse(Ask("config diff").OutputText)!["diff"]!.AsObject();

        Assert.Equal(["debug_mgr", "keyring", "mgr_stats_period", "mgr_stats_threshold"], all.Select(static option => option.Key));
        Assert.Equal("""{"default":"2/5","mon":"3/3","final":"3/3"}""", all["debug_mgr"]!.ToJsonString());
        Assert.Equal("k", all["keyring"]!["cmdline"]!.GetValue<string>());
        Assert.Equal("6", JsonNode.Parse(Ask("config show").OutputText)!["mgr_stats_period"]!.GetValue<string>());
    }

    [Fact]
    public void Config_diff_shows_the_default_unexpanded_and_the_final_value_expanded()
    {
        var options = new RunningOptions(new ConfigSnapshot(ManagerKeys.All, new EntityName(EntityType.Manager, "y"), "ceph"));
        options.SetMonitors(Texts());
        var words = new ManagerTellCommands(options, static () => throw new InvalidOperationException(), static () => []);

        Assert.Equal(
            """{"diff":{"mgr_data":{"default":"/var/lib/ceph/mgr/$cluster-$id","final":"/var/lib/ceph/mgr/ceph-y"}}}""",
            words.TryReply(Request(CommandCaller.Local, "config diff get", ("var", "mgr_data")))!.OutputText);
    }

    [Theory]
    [InlineData("debug_mgr", "abc", -22, "(22) Invalid argument (value must take the form N or N/M, where N and M are integers)")]
    [InlineData("debug_mgr", "100", -34, "(34) Numerical result out of range (value must be in range [0, 99])")]
    [InlineData("mgr_stats_threshold", "12", -22, "(22) Invalid argument (Value '12' exceeds maximum 11)")]
    [InlineData("mon_host", "foo", -1, "(1) Operation not permitted (Configuration option 'mon_host' may not be modified at runtime)")]
    [InlineData("nosuch", "1", -2, "(2) No such file or directory (there is no such option)")]
    public void An_invalid_option_value_is_refused_and_changes_nothing(string name, string value, int code, string reason)
    {
        var before = _options.Current;

        var reply = Ask("config set", ("var", name), ("val", value));

        Assert.Equal((code, $"error setting '{name}' to '{value}': {reason}"), (reply.Code, reply.Status));
        Assert.Same(before, _options.Current);
    }

    [Fact]
    public void An_option_that_the_manager_ignores_is_accepted_and_marked_not_observed()
    {
        Assert.Equal(
            """{"success":"mds_cache_memory_limit = '5368709120' (not observed, change may require restart) "}""",
            Ask("config set", ("var", "mds_cache_memory_limit"), ("val", "5G")).OutputText);
        Assert.Equal("""{"success":""}""", Ask("config set", ("var", "debug_mgr"), ("val", "20")).OutputText);
    }

    [Fact]
    public void Config_diff_marks_values_that_are_invalid_or_have_no_effect()
    {
        _options.SetMonitors(Texts(("mgr_client_bytes", "1G"), ("mgr_stats_period", "often")));

        var diff = JsonNode.Parse(Ask("config diff").OutputText)!["diff"]!;

        Assert.Equal("has no effect on the mgrp manager, but its modules can read it", (string?)diff["mgr_client_bytes"]!["note"]);
        Assert.Equal(5, (int)diff["mgr_stats_period"]!["final"]!);
        Assert.StartsWith(
            "monitor configuration database: ignoring mgr_stats_period = 'often'",
            (string?)diff["mgr_stats_period"]!["invalid"]![0],
            StringComparison.Ordinal);
    }

    [Fact]
    public void Options_can_be_injected_in_the_form_of_a_command_line()
    {
        var reply = Ask("injectargs", ("injected_args", "--debug-mgr 4/5 --mgr_stats_period=9"));

        Assert.Equal((0, "{}", "mgr_stats_period = '9' "), (reply.Code, reply.OutputText, reply.Status));
        Assert.Equal("4/5", _options.Current.Find("debug_mgr"));

        Ask("injectargs", ("injected_args", "--no-mgr_standby_modules"));
        Assert.Equal("false", _options.Current.Find("mgr_standby_modules"));
    }

    [Theory]
    [InlineData("--nosuch 3", -22)]
    [InlineData("debug_mgr 20", -22)]
    [InlineData("--mon_host=foo", -1)]
    public void Invalid_injectargs_input_is_refused_and_changes_nothing(string arguments, int code)
    {
        var before = _options.Current;

        Assert.Equal(code, Ask("injectargs", ("injected_args", arguments)).Code);
        Assert.Same(before, _options.Current);
    }

    [Fact]
    public void A_read_only_caller_cannot_change_options()
    {
        var reader = new CommandCaller("client.reader", static asked => asked.Permission == "r");

        Assert.Equal(0, Ask(reader, "config get", ("var", "debug_mgr")).Code);
        Assert.Equal(-13, Ask(reader, "config set", ("var", "debug_mgr"), ("val", "20")).Code);
        Assert.Equal(-13, Ask(reader, "injectargs", ("injected_args", "--debug_mgr 20")).Code);
        Assert.Equal("3/3", _options.Current.Find("debug_mgr"));
    }

    [Fact]
    public void Counters_have_the_form_of_cephs_daemons()
    {
        Assert.Equal(
            """{"mgr":{"reports":3,"command_latency":{"avgcount":4,"sum":1.000000000,"avgtime":0.250000000}},"process":{"heap_bytes":5}}""",
            Ask("perf dump").OutputText);
        Assert.Equal("""{"mgr":{"reports":3}}""", Ask("perf dump", ("logger", "mgr"), ("counter", "reports")).OutputText);
        var schema = JsonNode.Parse(Ask("perf schema").OutputText)!;
        Assert.Equal(
            """{"type":10,"metric_type":"counter","value_type":"integer","description":"Reports","nick":"","priority":5,"units":"none"}""",
            schema["mgr"]!["reports"]!.ToJsonString());
        Assert.Equal("bytes", schema["process"]!["heap_bytes"]!["units"]!.GetValue<string>());
    }

    [Fact]
    public void Commands_that_are_not_about_the_manager_daemon_are_left_to_other_handlers()
    {
        Assert.Null(_commands.TryReply(Request(CommandCaller.Local, "pg stat")));
        Assert.Null(_commands.TryReply(Request(CommandCaller.Local, "config show", ("who", "osd.0"))));
        Assert.Equal(
            """{"name":"mgr.y","state":"standby","mgrmap_epoch":7,"active_name":"x","uptime":90}""", Ask("status").OutputText);
    }

    private static ImmutableSortedDictionary<string, string> Texts(params (string Name, string Value)[] options) =>
        options.ToImmutableSortedDictionary(static option => option.Name, static option => option.Value, StringComparer.Ordinal);

    private static CommandRequest Request(CommandCaller caller, string prefix, params (string Name, string Value)[] arguments)
    {
        var command = new JsonObject { ["prefix"] = prefix, ["format"] = "json" };
        foreach (var (name, value) in arguments)
        {
            command[name] = name is "val" or "injected_args" ? new JsonArray(value) : value;
        }

        return new CommandRequest(command, default, caller);
    }

    private CommandResult Ask(string prefix, params (string Name, string Value)[] arguments) =>
        Ask(CommandCaller.Local, prefix, arguments);

    private CommandResult Ask(CommandCaller caller, string prefix, params (string Name, string Value)[] arguments) =>
        _commands.TryReply(Request(caller, prefix, arguments))!;
}
