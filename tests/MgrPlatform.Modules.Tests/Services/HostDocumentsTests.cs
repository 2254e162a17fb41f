using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Reports;

namespace MgrPlatform.Modules.Tests.Services;

public sealed class HostDocumentsTests : IAsyncDisposable
{
    private readonly FakeHost _host = new();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task The_metrics_document_changes_with_an_update_and_starts_empty_in_a_new_run()
    {
        var agent = await _host.RunAsync("a", """{"metrics": [{"name": "m", "type": "gauge", "unit": "ratio"}]}""", static _ => { });
        var empty = _host.Get<Hosting.ModuleHost>().FindDocument("module_metrics")!;
        Assert.Same(empty, _host.Get<Hosting.ModuleHost>().FindDocument("module_metrics"));

        agent.Current!.Calls!.Notify("metrics", JsonElement.Parse("""{"series": [{"name": "m", "value": 0.5}]}"""));
        Assert.Equal(
            """[{"name":"m","type":"gauge","help":"","unit":"ratio","labels":[],"buckets":[],"series":[{"labels":[],"value":0.5}]}]""",
            Read("module_metrics")["a"]!.ToJsonString());

        var old = agent.Current.Runner;
        await agent.ReloadAsync(TestContext.Current.CancellationToken);
        old.Kill("it has exited");
        Assert.Empty(Read("module_metrics")["a"]![0]!["series"]!.AsArray());
    }

    [Theory]
    [InlineData("osd dump", false)]
    [InlineData("list_unfound", false)]
    [InlineData("module ls", false)]
    [InlineData("osd out", true)]
    [InlineData("osd pool", true)]
    [InlineData("heap", true)]
    [InlineData("*", true)]
    public async Task A_module_declares_changes_unless_each_command_that_it_names_is_known_to_read(string command, bool expected)
    {
        await _host.RunAsync("a", "{}", static _ => { }, new() { Commands = ["status", command] });

        Assert.Equal(expected, (bool)Read("module_features")["a"]!["declares_changes"]!);
    }

    [Fact]
    public async Task The_features_document_has_routes_secret_arguments_and_the_advice_of_raised_checks()
    {
        _host.Backend.Enable("a");
        var agent = await _host.RunAsync(
            "a",
            """{"routes": [{"method": "PUT", "path": "/x"}], "commands": [{"cmd": "a b name=c,type=CephString", "secret_args": ["c"]}]}""",
            static _ => { },
            new() { Health = true });
        await _host.CallAsync(agent, "set_health_checks", """{"checks": {"A": {"remedy": "Do this."}, "B": {}}}""");

        var expected = JsonNode.Parse("""
            {"description": "", "routes": [{"method": "PUT", "path": "/x", "desc": "", "perm": "rw"}], "pages": [],
             "secret_args": {"a b": ["c"]}, "health": {"A": {"explanation": "", "remedy": "Do this."}},
             "mode": "act", "declares_changes": false, "cli": "ceph",
             "built_in": ["module ", "health detail ", "mgr services ", "config-key rm mgr/", "config-key rm mgrp/",
                          "mgr module enable a ", "mgr module disable a ",
                          "config set mgr mgr/a/", "config get mgr mgr/a/", "config rm mgr mgr/a/"],
             "commands": ["a b"]}
            """)!;
        Assert.Equal(expected.ToJsonString(), Read("module_features")["a"]!.ToJsonString());

        await _host.CallAsync(agent, "set_health_checks", """{"checks": {}}""");
        Assert.Empty(Read("module_features")["a"]!["health"]!.AsObject());
    }

    [Fact]
    public async Task A_line_that_Ceph_20_has_formatted_reaches_the_cluster_log_with_its_level_and_without_the_prefix()
    {
        var agent = _host.Add("cephadm", PluginCapabilities.Unrestricted);
        await _host.Backend.SetOptionAsync("mgr/cephadm/log_to_cluster", "true", TestContext.Current.CancellationToken);

        new ModuleCalls(_host.Get<FeatureRegistry>(), agent, agent.Plugin!, 1).Notify("log", JsonElement.Parse("""
            {"lines": [{"level": "info", "message": "[cephadm DEBUG cephadm.serve] Refreshing"},
                       {"level": "info", "message": "[cephadm ERROR cephadm.serve] [host1] failed"},
                       {"level": "info", "message": "[other INFO x] kept"}]}
            """));

        Assert.Equal(
            [("error", "[host1] failed"), ("info", "[other INFO x] kept")],
            _host.Backend.ClusterLog.Select(static entry => (entry.Level, entry.Message)));
    }

    private JsonNode Read(string name) => JsonNode.Parse(_host.Get<Hosting.ModuleHost>().FindDocument(name)!.Json.Span)!;
}
