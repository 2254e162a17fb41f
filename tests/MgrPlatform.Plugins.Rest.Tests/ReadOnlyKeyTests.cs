using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class ReadOnlyKeyTests
{
    [Theory]
    [InlineData("insights", false, HttpStatusCode.Forbidden)]
    [InlineData("alerts send", false, HttpStatusCode.Forbidden)]
    [InlineData("fs clone cancel", false, HttpStatusCode.Forbidden)]
    [InlineData("balancer execute", false, HttpStatusCode.Forbidden)]
    [InlineData("telemetry enable channel", false, HttpStatusCode.Forbidden)]
    [InlineData("added in a later release", false, HttpStatusCode.Forbidden)]
    [InlineData("config show", false, HttpStatusCode.Forbidden)]
    [InlineData("greeter password", true, HttpStatusCode.Forbidden)]
    [InlineData("balancer status", false, HttpStatusCode.OK)]
    [InlineData("pg stat", false, HttpStatusCode.OK)]
    [InlineData("greet", true, HttpStatusCode.OK)]
    public async Task A_read_only_key_runs_only_listed_commands_and_read_commands_of_manifest_modules(
        string prefix, bool hasManifest, HttpStatusCode expected)
    {
        var words = string.Join(',', prefix.Split(' ').Select(static word => $"\"{word}\""));
        var listing = $$$"""{"cmd000": {"sig": [{{{words}}}], "perm": "r", "manifest": {{{(hasManifest ? "true" : "false")}}}}}""";
        await using var rest = await RestFixture.StartAsync(setup => setup.AnswerCommand = (_, command) =>
            CommandReply.Success($"{command["prefix"]}" == "get_command_descriptions" ? listing : ""));
        var guest = await rest.NewKeyAsync("guest", isReadOnly: true);

        Assert.Equal(expected, await RestFixture.StatusAsync(guest, $"cluster/command?prefix={prefix}"));
        Assert.Equal(expected, await RestFixture.StatusAsync(guest, $"command/{prefix.Replace(' ', '/')}"));

        Assert.Equal(expected == HttpStatusCode.OK, rest.Host.SentCommands.Any(sent => sent.Prefix == prefix));
        Assert.Equal(expected != HttpStatusCode.OK, (bool?)(await rest.GetAsync("cluster/command"))[0]!["needs_full_key"]);
        await rest.GetAsync($"cluster/command?prefix={prefix}");
    }

    [Theory]
    [InlineData("command/scan")]
    [InlineData("cluster/command?prefix=scan")]
    public async Task Access_and_the_audit_log_follow_an_upgrade_that_changes_a_permission(string path)
    {
        var permission = "r";
        List<string> executed = [];
        await using var rest = await RestFixture.StartAsync(setup => setup.AnswerCommand = (_, command) => Reply(command));
        var guest = await rest.NewKeyAsync("guest", isReadOnly: true);
        Assert.Equal(HttpStatusCode.OK, await RestFixture.StatusAsync(guest, path));

        permission = "rw";
        Assert.Equal(HttpStatusCode.MethodNotAllowed, await RestFixture.StatusAsync(guest, path));
        permission = "r";
        Assert.Equal(HttpStatusCode.OK, await RestFixture.StatusAsync(guest, path));
        permission = "rw";
        Assert.Equal(HttpStatusCode.OK, (await rest.SendAsync("POST", path, """{"mgrp_declaration": "rw"}""")).Status);

        Assert.Equal(["r", "r", "rw"], executed);
        Assert.Equal(["[info] rest: key 'ada' sends 'scan'"], rest.Host.ClusterLog);

        CommandReply Reply(JsonObject command)
        {
            if ($"{command["prefix"]}" != "scan")
            {
                return CommandReply.Success(
                    $$"""{"a": {"sig": ["scan"], "perm": "{{permission}}", "manifest": true, "mgrp_declaration": "{{permission}}"} }""");
            }

            if (command["mgrp_declaration"] is { } tag && $"{tag}" != permission)
            {
                return CommandReply.Failure(116, $"{tag}");
            }

            executed.Add(permission);
            return CommandReply.Success("");
        }
    }

    [Theory]
    [InlineData("module/greeter/option")]
    [InlineData("cluster/sync_object/mgr_map")]
    public async Task A_read_only_key_sees_neither_value_nor_default_of_a_text_option(string path)
    {
        await using var rest = await RestFixture.StartAsync(static setup =>
        {
            setup.AnswerCommand = static (_, _) => CommandReply.Success("""
                [{"name": "token", "type": "str", "value": "SECRET1", "default": "SECRET2", "allowed": ""},
                 {"name": "port", "type": "int", "value": "", "default": "4711", "allowed": ""}]
                """);
            setup.Documents["mgr_map"] = """
                {"standbys": [{"available_modules": [{"module_options": {"token": {"type": "str", "default_value": "SECRET3"}}}]}],
                 "available_modules": [{"module_options": {"token": {"type": "str", "default_value": "SECRET2", "enum_allowed": []},
                                                           "port": {"type": "int", "default_value": "4711"}}}]}
                """;
        });
        var guest = await rest.NewKeyAsync("guest", isReadOnly: true);

        var shown = await guest.GetStringAsync(path, TestContext.Current.CancellationToken);

        Assert.DoesNotContain("SECRET", shown, StringComparison.Ordinal);
        Assert.Contains("4711", shown, StringComparison.Ordinal);
        Assert.Contains("SECRET2", (await rest.GetAsync(path)).ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_read_only_key_can_GET_all_but_config_events_the_cluster_log_and_action_logs()
    {
        await using var rest = await RestFixture.StartAsync();
        var guest = await rest.NewKeyAsync("guest", isReadOnly: true);
        List<string> refused = [];

        foreach (var (path, methods) in (JsonObject)(await rest.GetAsync("openapi.json"))["paths"]!)
        {
            var example = string.Join('/', path.Split('/').Select(static part => part.StartsWith('{') ? "1" : part));
            if (methods!["get"] is not null && await RestFixture.StatusAsync(guest, example) == HttpStatusCode.Forbidden)
            {
                refused.Add(path);
            }
        }

        Assert.Equal(
            [
                "/api/v2/cluster/config", "/api/v2/cluster/config/{key}", "/api/v2/cluster/log", "/api/v2/events",
                "/api/v2/module/{name}/action",
            ],
            refused.Order(StringComparer.Ordinal));
    }
}
