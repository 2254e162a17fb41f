using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Features.Documents;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Manager.Tests.Backend;

/// <summary>A sidecar's view of a cluster with mon.a, mon.b and mgr.host.x.</summary>
public sealed class DaemonOptionsTests
{
    private const string Interval = "mon_osd_down_out_interval";
    private const string Scrubs = "osd_max_scrubs";

    private readonly ScriptedSender _sender = new();
    private readonly JsonArray _database = [];
    private readonly Dictionary<string, string> _reports = [];
    private readonly DaemonStateIndex _daemons = new(new ServiceRegistry());
    private readonly ClusterState _state;
    private readonly OsdSettingsSource _source;
    private int _error;

    public DaemonOptionsTests()
    {
        _state = new ClusterState(new RunningOptions(new ConfigSnapshot(ManagerKeys.All).With(ConfigLevel.File, "osd_max_backfills", "7")));
        _state.Apply(new MonitorEvent.MonMapChanged(new MonMap { Ranks = ["a", "b"] }), []);
        _state.Apply(new MonitorEvent.MgrMapChanged(new MgrMap { Epoch = 1, ActiveName = "host.x", Available = true }), []);
        _state.Apply(new MonitorEvent.OsdMapChanged(RackMap.Load(), IsWhole: true), []);
        _source = new OsdSettingsSource(_sender, _state, _daemons, TimeProvider.System);
        _sender.BeforeReply = () => _sender.Reply = (string?)JsonNode.Parse(_sender.Sent[^1].Command)!["who"] switch
        {
            { } daemon => CommandResult.Success(_reports.GetValueOrDefault(daemon, "")),
            _ => _error == 0 ? CommandResult.Success(_database.ToJsonString()) : CommandResult.Failure(_error, "refused"),
        };
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Monitors_have_a_common_value_only_if_they_agree()
    {
        Set("mon.a", Interval, "0");
        var split = await ReadAsync($"mon:{Interval}");
        Set("mon", Interval, "0");
        var agreed = await ReadAsync($"mon:{Interval}");

        Assert.Equal(["0 database mon.a", "600 default"], Describe(split, "a", "b"));
        Assert.Equal((null, true), ((string?)split["value"], (bool)split["differs"]!));
        Assert.Equal(("0", false), ((string?)agreed["value"], (bool)agreed["differs"]!));
    }

    [Theory]
    [InlineData("mgr.host.x", "5 database mgr.host.x")]
    [InlineData("mgr.host", "5 database mgr.host")]
    [InlineData("mgr.y", "4 database global")]
    public async Task The_sections_of_the_active_manager_apply(string section, string expected)
    {
        Set(section, Scrubs, "5");
        Set("global", Scrubs, "4");

        Assert.Equal([expected], Describe(await ReadAsync($"mgr:{Scrubs}"), "host.x"));
    }

    [Fact]
    public async Task An_OSDs_section_overrides_a_mask_and_a_mask_overrides_the_type()
    {
        _daemons.SetMetadata(new DaemonKey("osd", "0"), new Dictionary<string, string> { ["hostname"] = "big" });
        _daemons.SetMetadata(new DaemonKey("osd", "1"), new Dictionary<string, string> { ["hostname"] = "big" });
        Set("osd", Scrubs, "4");
        Set("osd", Scrubs, "5", "host:big");
        Set("osd.0", Scrubs, "6");

        Assert.Equal(
            ["6 database osd.0", "5 database osd/host:big", "4 database osd"], Describe(await ReadAsync($"osd:{Scrubs}"), "0", "1", "2"));
    }

    [Fact]
    public async Task A_local_value_overrides_the_database_and_is_assumed_for_others_if_all_named_OSDs_have_it()
    {
        Set("osd", Scrubs, "4");
        _reports["osd.0"] = $$"""[{"name": "{{Scrubs}}", "value": "9", "source": "file"}]""";
        _reports["osd.1"] = $$"""[{"name": "{{Scrubs}}", "value": "2", "source": "mon"}]""";

        Assert.Equal(["9 local", "9 assumed"], Describe(await ReadAsync($"osd:{Scrubs} osd.0"), "0", "2"));
        Assert.Equal(["4 database osd", "4 database osd"], Describe(await ReadAsync($"osd:{Scrubs} osd.0 osd.1"), "1", "2"));
    }

    [Fact]
    public async Task The_own_ceph_conf_is_assumed_only_for_a_daemon_without_a_report()
    {
        _reports["mon.a"] = "[]";

        Assert.Equal(["1 default", "7 assumed"], Describe(await ReadAsync("mon:osd_max_backfills"), "a", "b"));
    }

    [Theory]
    [InlineData("17.2.6 (abc) quincy", Scrubs, "1")]
    [InlineData("18.2.7 (abc) reef", Scrubs, "3")]
    [InlineData("19.2.1 (abc) squid", "osd_scrub_load_threshold", "0.500000")]
    [InlineData("20.2.4 (abc) tentacle", "osd_scrub_load_threshold", "10.000000")]
    public async Task A_default_is_that_of_the_daemons_release(string version, string name, string expected)
    {
        var metadata = new Dictionary<string, string> { ["ceph_version"] = $"ceph version {version} (stable)" };
        _daemons.SetMetadata(new DaemonKey("osd", "0"), metadata);

        Assert.Equal([$"{expected} default"], Describe(await ReadAsync($"osd:{name}"), "0"));
    }

    [Fact]
    public async Task Without_the_database_a_value_is_unknown()
    {
        _error = Errno.AccessDenied;

        var option = await ReadAsync($"mon:{Interval}");

        Assert.Equal(["unknown"], Describe(option, "a"));
        Assert.Equal("'config dump' failed: refused", (string?)option.Root["problem"]);
    }

    [Fact]
    public async Task During_a_monitor_outage_the_document_fails_and_placement_keeps_the_last_values()
    {
        Set("global", "mon_max_pg_per_osd", "100");
        await _source.RefreshAsync(Token);
        _error = Errno.TimedOut;
        await _source.RefreshAsync(Token);

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => ReadAsync($"mon:{Interval}"));

        Assert.Equal(-Errno.TimedOut, error.Errno);
        Assert.Equal(300, _source.Current!.MaxPgs(_state.OsdMap!, 0));
    }

    [Theory]
    [InlineData("", "1")]
    [InlineData("""{"quorum": [1]}""", "2")]
    public async Task Commands_are_simulated_with_the_section_of_the_leader(string status, string expected)
    {
        Set("mon.a", Interval, "1");
        Set("mon.b", Interval, "2");
        _state.Apply(new MonitorEvent.DigestArrived(status, "{}"), []);
        await _source.RefreshAsync(Token);

        Assert.Equal(expected, _source.Current!.OfMonitors(_state.OsdMap!).ToDictionary()[Interval]);
    }

    [Theory]
    [InlineData("mgr:key", Errno.AccessDenied)]
    [InlineData("mgr:mgr/webhook/url", Errno.AccessDenied)]
    [InlineData("osd_max_scrubs", Errno.Invalid)]
    [InlineData("osd.-1", Errno.Invalid)]
    public async Task Secrets_and_malformed_arguments_are_refused(string argument, int errno) =>
        Assert.Equal(-errno, (await Assert.ThrowsAsync<ModuleCallException>(() => ReadAsync(argument))).Errno);

    private static IEnumerable<string> Describe(JsonNode option, params string[] ids) =>
        from id in ids
        from setting in option["settings"]!.AsArray()
        where setting!["daemons"]!.AsArray().GetValues<string>().Contains(id)
        select $"{setting!["value"]} {setting["source"]} {setting["section"]}".Trim();

    private void Set(string section, string name, string value, string mask = "") =>
        _database.Add(new JsonObject { ["section"] = section, ["mask"] = mask, ["name"] = name, ["value"] = value });

    private async Task<JsonNode> ReadAsync(string arguments)
    {
        var query = OptionQueryParser.Parse($"daemon_options {arguments}")!;
        var json = await new DaemonOptionsDocument(_source, _state).ReadAsync(query, Token);
        return JsonNode.Parse(json!.Value.Span)!["options"]![arguments.Split(' ')[0]]!;
    }
}
