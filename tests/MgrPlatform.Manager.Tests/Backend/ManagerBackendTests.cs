using System.Collections.Immutable;
using System.Net;
using System.Text;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Maps.Service;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Backend;

public sealed class ManagerBackendTests
{
    private readonly ScriptedSender _sender = new();
    private readonly FixedTime _time = new();
    private readonly ClusterState _state = new(new RunningOptions());
    private readonly ManagerBackend _backend;
    private readonly List<BackendEvent> _events = [];

    public ManagerBackendTests()
    {
        _backend = new ManagerBackend(
            new ClusterIdentity("y", Guid.Empty, "", "pacific"),
            _state,
            new DaemonStateIndex(new ServiceRegistry()),
            _sender,
            _time)
        {
            AddressSource = static () => Address(1),
        };
        _backend.Subscribe(_events.Add);
    }

    [Theory]
    [InlineData("x", new uint[] { 1, 2, 3 })]
    [InlineData("y", new uint[] { 1, 2 })]
    public void The_addresses_of_daemons_are_its_own_the_services_and_the_clients_of_another_manager(string active, uint[] nonces)
    {
        var texts = ImmutableDictionary<string, string>.Empty;
        var gateways = new Service(new Dictionary<string, ServiceDaemon> { ["a"] = new(1, Address(2), 1, default, texts, texts) }, "");
        _state.Apply(new MonitorEvent.ServiceMapChanged(new(1, default, new Dictionary<string, Service> { ["rgw"] = gateways })), []);
        _state.Apply(new MonitorEvent.MgrMapChanged(new() { Epoch = 1, ActiveName = active, ClientAddresses = [new([Address(3)])] }), []);

        Assert.Equal(nonces, ((uint[])[1, 2, 3, 4]).Where(nonce => _backend.IsDaemonAddress(new(IPAddress.Loopback, nonce))));
    }

    [Fact]
    public async Task A_set_option_is_visible_locally_as_soon_as_the_monitors_have_it()
    {
        _sender.BeforeReply = () => SetPlace("moon");
        await _backend.SetOptionAsync("mgr/hello/place", "moon", TestContext.Current.CancellationToken);

        Assert.Equal(
            (new CommandTarget("mon", ""), """{"prefix":"config set","who":"mgr","name":"mgr/hello/place","value":"moon","force":true}"""),
            Assert.Single(_sender.Sent));
        Assert.Equal("moon", _backend.Options["mgr/hello/place"]);
        Assert.Equal(["mgr/hello/place"], Assert.IsType<BackendEvent.OptionsChanged>(Assert.Single(_events)).Keys);
    }

    [Fact]
    public async Task Confirmation_of_a_known_option_value_raises_no_second_event()
    {
        _sender.BeforeReply = () => SetPlace("moon");
        await _backend.SetOptionAsync("mgr/hello/place", "moon", TestContext.Current.CancellationToken);
        _events.Clear();

        SetPlace("moon");

        Assert.Empty(_events);
    }

    [Fact]
    public async Task A_write_that_the_monitors_refuse_is_not_cached_and_fails_with_their_reason()
    {
        _sender.Reply = CommandResult.Failure(Errno.Invalid, "unrecognized config option 'mgr/hello/nope'");

        var error = await Assert.ThrowsAsync<ModuleCallException>(
            () => _backend.SetOptionAsync("mgr/hello/nope", "1", TestContext.Current.CancellationToken));

        Assert.Equal(-Errno.Invalid, error.Errno);
        Assert.Contains("unrecognized", error.Message, StringComparison.Ordinal);
        Assert.Empty(_backend.Options);
    }

    [Fact]
    public async Task A_key_is_removed_at_the_monitors()
    {
        Apply(incremental: false, ("mgr/hello/a", "1"));
        _sender.BeforeReply = () => Apply(incremental: true, ("mgr/hello/a", null));
        await _backend.SetStoreAsync("mgr/hello/a", null, TestContext.Current.CancellationToken);

        Assert.Equal("""{"prefix":"config-key rm","key":"mgr/hello/a"}""", _sender.Sent[^1].Command);
        Assert.Empty(_backend.Store);
    }

    [Fact]
    public void A_change_from_the_previous_terms_subscription_does_not_count_as_the_whole_store()
    {
        Apply(incremental: true, ("mgr/a/x", "1"));
        Assert.False(_backend.Keys.Loaded.IsCompleted);

        Apply(incremental: false, ("mgr/a/x", "1"), ("mgr/a/y", "2"));
        Assert.True(_backend.Keys.Loaded.IsCompleted);
    }

    [Fact]
    public void Replayed_options_do_not_replace_later_ones()
    {
        SetPlace("moon");

        _backend.Keys.SetOptions(new Dictionary<string, string> { ["mgr/hello/place"] = "earth" }, isReplay: true);

        Assert.Equal("moon", _backend.Options["mgr/hello/place"]);
    }

    [Fact]
    public void Keys_arrive_as_a_full_list_and_then_as_changes()
    {
        Apply(incremental: false, ("mgr/a/x", "1"), ("mgr/a/y", "2"));
        Apply(incremental: true, ("mgr/a/x", null), ("mgr/a/z", "3"));

        Assert.Equal(["mgr/a/y", "mgr/a/z"], _backend.Store.Keys);
        Assert.Equal(["mgr/a/x", "mgr/a/z"], Assert.IsType<BackendEvent.StoreChanged>(_events[^1]).Keys);
    }

    [Fact]
    public void An_unchanged_digest_creates_no_new_version()
    {
        _backend.Apply(new MonitorEvent.DigestArrived("{\"name\":\"a\"}", "{\"status\":\"HEALTH_OK\"}"));
        var version = _backend.FindDocument("health")!.Version;
        _events.Clear();

        _backend.Apply(new MonitorEvent.DigestArrived("{\"name\":\"b\"}", "{\"status\":\"HEALTH_OK\"}"));

        Assert.Equal(version, _backend.FindDocument("health")!.Version);
        Assert.Equal("mon_status", Assert.IsType<BackendEvent.Notified>(Assert.Single(_events)).Type);
        Assert.Equal("{\"json\":\"{\\\"name\\\":\\\"b\\\"}\"}", Encoding.UTF8.GetString(_backend.FindDocument("mon_status")!.Json.Span));
    }

    [Fact]
    public void Health_checks_with_the_same_code_are_merged_and_removed_with_their_owner()
    {
        _backend.SetHealthChecks("a", Check("SAME", HealthSeverity.Warning, "one"));
        _backend.SetHealthChecks("b", Check("SAME", HealthSeverity.Error, "two"));
        Assert.Equal(HealthSeverity.Error, _backend.Health.All["SAME"].Severity);
        Assert.Equal(["one", "two"], _backend.Health.All["SAME"].Detail);

        _backend.SetHealthChecks("b", ImmutableSortedDictionary<string, HealthCheck>.Empty);

        Assert.Equal(["one"], _backend.Health.All["SAME"].Detail);
    }

    [Fact]
    public void Progress_is_drawn_as_ceph_draws_it_and_only_once()
    {
        _backend.UpdateProgress(new ProgressEvent("m", "1", "Moving", 0.5, AddToCephStatus: true));
        _backend.UpdateProgress(new ProgressEvent("m", "2", "Mine", 0.5, AddToCephStatus: true) { Bar = "[....]" });

        var events = _backend.Progress.ToWire(_time.GetUtcNow() + TimeSpan.FromSeconds(10));

        Assert.StartsWith(
            "Moving (10s)\n      [==============..............] (remaining: 10s)", events["1"].Message, StringComparison.Ordinal);
        Assert.Equal("Mine\n      [....]", events["2"].Message);
    }

    [Fact]
    public void A_typed_option_is_the_monitors_value_or_the_default()
    {
        Assert.Equal("3", _backend.FindCephOption("osd_pool_default_size")!.ToJsonString());

        _backend.Apply(new MonitorEvent.ConfigChanged(
            new Dictionary<string, string> { ["osd_pool_default_size"] = "2", ["mon_allow_pool_delete"] = "1" }));

        Assert.Equal("2", _backend.FindCephOption("osd_pool_default_size")!.ToJsonString());
        Assert.Equal("true", _backend.FindCephOption("mon_allow_pool_delete")!.ToJsonString());
        Assert.Null(_backend.FindCephOption("no_such_option"));
    }

    private static ImmutableSortedDictionary<string, HealthCheck> Check(string code, HealthSeverity severity, string detail) =>
        ImmutableSortedDictionary<string, HealthCheck>.Empty.Add(code, new HealthCheck(severity, "", 1, [detail]));

    private static EntityAddress Address(uint nonce) => new(EntityAddressType.Any, nonce, new IPEndPoint(IPAddress.Loopback, 0));

    private void SetPlace(string place) => _backend.Keys.Apply(
        new MonitorEvent.ConfigChanged(new Dictionary<string, string> { ["mgr/hello/place"] = place, ["debug_ms"] = "1" }));

    private void Apply(bool incremental, params (string Key, string? Value)[] keys) =>
        _backend.Keys.Apply(new MonitorEvent.KeysChanged(new MKVData(
            1,
            "mgr/",
            incremental,
            keys.ToDictionary(static pair => pair.Key, static pair => pair.Value is null ? null : Encoding.UTF8.GetBytes(pair.Value)))));

    private sealed class FixedTime : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    }
}
