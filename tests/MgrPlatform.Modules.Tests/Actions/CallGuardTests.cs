using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Tests.Lifecycle;
using MgrPlatform.Modules.Tests.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Actions;

/// <summary>Calls every method of the host. A new method fails here until it has a row in <see cref="Samples"/>.</summary>
[Trait("tier", "slow")]
public sealed class CallGuardTests : IAsyncLifetime
{
    private const string Declarations = """
        {"options": [{"name": "color", "type": "str"}], "jobs": [{"name": "drain"}], "routes": [{"method": "POST", "path": "/wipe"}]}
        """;

    private const string Client = """{"addresses": "10.0.0.1:0/1"}""";

    // The parameters ask for the most that the method can do. The capability is what the denial must name, or null if none is needed.
    private static readonly Dictionary<string, (CallEffect Effect, string? Capability, string Parameters)> Samples = new()
    {
        ["get"] = (CallEffect.Read, "\"documents\": [\"osd_map\"]", """{"name": "osd_map"}"""),
        ["get_counters"] = (CallEffect.Read, "\"counters\"", "{}"),
        ["get_counter_table"] = (CallEffect.Read, "\"counters\"", "{}"),
        ["get_counter"] = (CallEffect.Read, "\"counters\"", """{"type": "osd", "id": "0", "path": "osd.op"}"""),
        ["get_perf_schema"] = (CallEffect.Read, "\"counters\"", """{"type": "osd", "id": "0"}"""),
        ["get_server"] = (CallEffect.Read, "\"servers\"", "{}"),
        ["get_metadata"] = (CallEffect.Read, "\"metadata\"", """{"type": "osd", "id": "0"}"""),
        ["get_daemon_status"] = (CallEffect.Read, "\"metadata\"", """{"type": "rgw", "id": "a"}"""),
        ["get_placement"] = (CallEffect.Read, "\"osd_map\"", """{"pool": 1}"""),
        ["get_upmaps"] = (CallEffect.Read, "\"osd_map\"", """{"pools": []}"""),
        ["get_placement_model"] = (CallEffect.Read, "\"placement\"", "{}"),
        ["get_what_if"] = (CallEffect.Read, "\"placement\"", """{"change": {"out": [2]}}"""),
        ["get_assessment"] = (CallEffect.Read, "\"placement\"", """{"change": {"script": "ceph osd out 2"}}"""),
        ["get_fix_reviews"] = (CallEffect.Read, "\"placement\"", """{"fixes": []}"""),
        ["get_ceph_option"] = (CallEffect.Read, null, """{"name": "osd_pool_default_size"}"""),
        ["get_module_option"] = (CallEffect.Read, "\"options\": [\"other\"]", """{"module": "other", "name": "color"}"""),
        ["list_jobs"] = (CallEffect.Read, null, "{}"),
        ["render"] = (CallEffect.Read, null, """{"template": "text"}"""),
        ["listen"] = (CallEffect.Connection, "\"keep_ports\": true", """{"address": "127.0.0.1", "port": 0}"""),
        ["get_rados"] = (CallEffect.Connection, "\"rados\": true", "{}"),
        ["register_client"] = (CallEffect.Connection, "\"rados\": true", Client),
        ["unregister_client"] = (CallEffect.Connection, "\"rados\": true", Client),
        ["set_health_checks"] = (CallEffect.Report, "\"health\": true", """{"checks": {"A": {}}}"""),
        ["progress_update"] = (CallEffect.Report, "\"progress\": true", """{"id": "a"}"""),
        ["progress_complete"] = (CallEffect.Report, "\"progress\": true", """{"id": "a"}"""),
        ["progress_clear"] = (CallEffect.Report, "\"progress\": true", "{}"),
        ["cluster_log"] = (CallEffect.Report, "\"cluster_log\": true", """{"message": "m"}"""),
        ["set_uri"] = (CallEffect.Report, null, """{"uri": "urn:a"}"""),
        ["is_authorized"] = (CallEffect.Report, null, """{"session": 1}"""),
        ["perf_query_add"] = (CallEffect.Report, "\"perf_queries\"", """{"service": "osd", "query": {}}"""),
        ["perf_query_take"] = (CallEffect.Report, null, """{"id": 1}"""),
        ["perf_query_remove"] = (CallEffect.Report, null, """{"id": 1}"""),
        ["set_store"] = (CallEffect.OwnData, "\"store\": [\"k\"]", """{"key": "k", "value": "v"}"""),
        ["begin_transaction"] = (CallEffect.OwnData, null, "{}"),
        ["end_transaction"] = (CallEffect.OwnData, "\"store\": [\"k\"]", """{"transaction": ID, "writes": {"k": "v"}}"""),
        ["start_job"] = (CallEffect.OwnData, null, """{"name": "drain"}"""),
        ["set_module_option"] = (CallEffect.Change, "\"options\": [\"other\"]", """{"module": "other", "name": "color", "value": "red"}"""),
        ["send_command"] = (CallEffect.Change, "\"commands\": [\"osd set\"]", """{"cmd": {"prefix": "osd set", "key": "noout"}}"""),
        ["remote"] = (CallEffect.Change, "\"remote\": [\"other.wipe\"]", """{"module": "other", "method": "wipe"}"""),
        ["call_route"] = (
            CallEffect.Change, "\"call_routes\": true", """{"module": "other", "method": "POST", "path": "/wipe", "may_write": true}"""),
    };

    private readonly FakeHost _host = new(new RadosLogin("mgr.x", "ceph", null, ImmutableSortedDictionary<string, string>.Empty));
    private readonly ConcurrentQueue<string> _callsOfOther = [];

    public static TheoryData<string> Methods => [.. Samples.Keys];

    public static TheoryData<string> MethodsThatWrite => [.. Samples.Keys.Where(static key => Samples[key].Effect >= CallEffect.OwnData)];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private CallTable Table => _host.Get<FeatureRegistry>().Calls;

    public async ValueTask InitializeAsync()
    {
        _host.Backend.Enable("caller", "other");
        _host.Backend.Reply = static (_, command) => IsKeyLookup(command) ? CommandResult.Failure(Errno.NotFound, "") : CommandResult.Done;
        await _host.RunAsync("other", Declarations, call =>
        {
            if (call.Method is "remote" or "route")
            {
                _callsOfOther.Enqueue(call.Method);
            }

            call.Reply(call.Method == "route" ? """{"status": 204}""" : "{}");
        });
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public void Every_method_has_a_sample_with_its_effect() => Assert.Equal(
        Samples.Select(static sample => (sample.Key, sample.Value.Effect)).Order(),
        Table.All.Select(static call => (call.Key, call.Value.Effect)).Order());

    [Theory]
    [MemberData(nameof(Methods))]
    public async Task An_empty_manifest_allows_only_the_methods_without_a_capability(string method)
    {
        var agent = await StartCallerAsync(new PluginCapabilities());

        var error = await TryCallAsync(new ModuleCalls(_host.Get<FeatureRegistry>(), agent, agent.Plugin!, 1), method);

        var capability = Samples[method].Capability;
        Assert.Equal(capability is not null, error?.Errno == -Errno.AccessDenied);
        Assert.Contains(capability ?? "", error?.Message ?? "", StringComparison.Ordinal);
        Assert.Equal(capability is null ? 0 : 1, agent.Account.Denied);
        Assert.Empty(ChangesOutside());
    }

    [Theory]
    [MemberData(nameof(Methods))]
    public async Task Observe_mode_prevents_every_change_outside_the_module(string method)
    {
        var agent = await StartCallerAsync(PluginCapabilities.Unrestricted);
        var caller = new ModuleCalls(_host.Get<FeatureRegistry>(), agent, agent.Plugin!, 1);
        await _host.Get<ModuleModes>().ObserveAsync(agent.Plugin!, Token);

        await TryCallAsync(caller, method);
        Assert.Empty(ChangesOutside());

        // The same call shows its effect once the module acts, so the sample is one that observe mode had to stop.
        await _host.Get<ModuleModes>().ActAsync(agent.Name, Token);
        await TryCallAsync(caller, method);
        Assert.Equal(Samples[method].Effect == CallEffect.Change || method == "register_client", ChangesOutside().Count > 0);
    }

    [Theory]
    [MemberData(nameof(Methods))]
    public async Task A_standby_allows_only_reads_and_connections(string method)
    {
        var agent = await StartCallerAsync(PluginCapabilities.Unrestricted);

        var error = await TryCallAsync(new(_host.Get<FeatureRegistry>(), agent, agent.Plugin!, 1) { IsStandbyRun = true }, method);

        var isRefused = error?.Message.Contains("not allowed on a standby", StringComparison.Ordinal) == true;
        Assert.Equal(Samples[method].Effect is not (CallEffect.Read or CallEffect.Connection), isRefused);
    }

    [Theory]
    [MemberData(nameof(MethodsThatWrite))]
    public async Task A_write_waits_for_the_turn_of_its_run_and_fails_if_that_never_comes(string method)
    {
        var agent = await StartCallerAsync(PluginCapabilities.Unrestricted);
        var changes = new RunChanges(agent, 1, hasPredecessor: true);
        changes.SetPhase(RunPhase.Waiting);

        var call = TryCallAsync(new(_host.Get<FeatureRegistry>(), agent, agent.Plugin!, 1) { Changes = changes }, method);
        Assert.False(call.IsCompleted);
        changes.SetPhase(RunPhase.Dismissed);

        Assert.Contains("is being replaced, so nothing was changed", (await call)?.Message, StringComparison.Ordinal);
        Assert.Empty(ChangesOutside());
        Assert.Null(_host.Backend.Store.GetValueOrDefault("mgr/caller/k"));
    }

    [Fact]
    public async Task A_handler_cannot_do_more_than_its_registration_names()
    {
        var agent = _host.Add("caller");
        Assert.Throws<ArgumentException>(() => Table.Add("direct", CallEffect.OwnData, Needs.Nothing, static (_, _) => null));

        var write = new CallPlan.OwnWrite(static () => throw new NotSupportedException());
        Table.AddPlanned("understated", CallEffect.Read, Needs.Nothing, (_, _, _) => write);

        await Assert.ThrowsAsync<InvalidOperationException>(() => _host.CallAsync(agent, "understated", "{}"));
    }

    /// <summary>A switch to act mode waits for the step of an observed job.</summary>
    private static void FinishJob(FakeRunner.Call call)
    {
        if (call.Method == "job")
        {
            call.Reply("""{"result": "done"}""");
        }
    }

    private static bool IsKeyLookup(JsonObject command) => $"{command["prefix"]}" == "auth get";

    /// <returns>The error, if any. The fake cluster lacks most data, so a call can pass its guards and still fail.</returns>
    private static async Task<ModuleCallException?> TryCallAsync(ModuleCalls caller, string method)
    {
        try
        {
            var parameters = Samples[method].Parameters;
            if (method.EndsWith("_transaction", StringComparison.Ordinal))
            {
                // A transaction can end only after it has begun, and one that stayed open would block the next.
                var begun = await caller.CallAsync("begin_transaction", JsonElement.Parse("{}"), Token);
                var id = JsonNode.Parse(JsonBytes.Write(begun.WriteTo).Span)!["transaction"];
                var sample = method == "end_transaction" ? parameters : """{"transaction": ID}""";
                (method, parameters) = ("end_transaction", sample.Replace("ID", $"{id}", StringComparison.Ordinal));
            }

            _ = await caller.CallAsync(method, JsonElement.Parse(parameters), Token);
            return null;
        }
        catch (ModuleCallException error)
        {
            return error;
        }
    }

    private Task<ModuleAgent> StartCallerAsync(PluginCapabilities capabilities) =>
        _host.RunAsync("caller", Declarations, FinishJob, capabilities);

    private List<string> ChangesOutside() =>
    [
        .. _host.Backend.Sent.Where(static sent => !IsKeyLookup(sent.Command)).Select(static sent => sent.Command.ToJsonString()),
        .. _host.Backend.Options.GetValueOrDefault("mgr/other/color") is { } color ? [color] : Array.Empty<string>(),
        .. _host.Backend.Clients.Select(static client => $"{client}"),
        .. _callsOfOther,
    ];
}
