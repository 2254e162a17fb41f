using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class ChangeTests
{
    [Fact]
    public async Task In_observe_mode_a_change_is_refused_with_the_command_that_allows_it()
    {
        await using var rest = await RestFixture.StartAsync(static options => options.Documents["module_features"] = """
            {"rest": {"mode": "observe", "cli": "mgrp ceph --dir /s", "commands": []},
             "a": {"mode": "act", "commands": ["a b"], "declares_changes": false, "built_in": ["module "]}}
            """);

        var (status, problem) = await rest.SendAsync("PATCH", "cluster/osd_config", """{"noup": true}""");

        Assert.Equal(HttpStatusCode.Forbidden, status);
        Assert.EndsWith("run: mgrp ceph --dir /s module mode rest act", (string?)problem!["detail"], StringComparison.Ordinal);
        Assert.Empty(rest.Host.SentCommands);
        Assert.Equal(
            """{"observed":["rest"],"cli":"mgrp ceph --dir /s","commands":["a b"],"reading":["a"],"built_in":["module "]}""",
            (await rest.GetAsync("module_host")).ToJsonString());
    }

    [Fact]
    public async Task A_request_completes_only_when_the_map_of_the_manager_shows_the_change()
    {
        await using var rest = await RestFixture.StartAsync(options => options.AnswerCommand = Accept(epoch: 41));

        var (status, accepted) = await rest.SendAsync("PATCH", "cluster/osd_config", """{"noup": true, "noout": false, "noin": false}""");
        await rest.Host.UntilAsync(host => host.SentCommands.Any(command => command.Prefix == "osd stat"));
        var waiting = await rest.GetAsync($"request/{accepted!["request_id"]}");
        rest.Host.SetDocument("osd_map", SmallCluster.OsdMap.Replace("\"epoch\": 40", "\"epoch\": 41", StringComparison.Ordinal));
        await rest.Host.NotifyAsync(NotifyType.OsdMap);
        var done = await rest.CompletedAsync(accepted);

        Assert.Equal(HttpStatusCode.Accepted, status);
        Assert.Equal(
            ["osd set noup", "osd unset noout", "osd stat "],
            rest.Host.SentCommands.Select(command => $"{command.Prefix} {command.Command["key"]}"));
        Assert.Equal("submitted", (string?)waiting["state"]);
        Assert.Equal((false, ""), ((bool)done["error"]!, (string?)done["error_message"]));
        Assert.NotNull(done["completed_at"]);
    }

    [Fact]
    public async Task The_audit_log_shows_which_commands_of_a_change_have_failed_or_were_not_sent()
    {
        await using var rest = await RestFixture.StartAsync(static options => options.AnswerCommand = static (_, command) =>
            (string?)command["key"] == "nodown" ? CommandReply.Failure(ErrorCode.AccessDenied, "no") : CommandReply.Success());

        var (_, accepted) = await rest.SendAsync("PATCH", "cluster/osd_config", """{"noup": true, "nodown": true, "noin": true}""");
        await rest.CompletedAsync(accepted);

        Assert.Equal(
            [
                "key 'ada' sends 'osd set' key=noup", "key 'ada' sends 'osd set' key=nodown", "key 'ada' sends 'osd set' key=noin",
                "'osd set' key=nodown from key 'ada' failed with error -13", "'osd set' key=noin from key 'ada' was not sent",
            ],
            rest.Host.ClusterLog.Select(static line => line.Split("rest: ")[1]));
    }

    [Theory]
    [InlineData("PATCH", "cluster/osd_config", """{"noup": true}""")]
    [InlineData("POST", "command", """{"prefix": "webhook add", "url": "u"}""")]
    public async Task The_audit_log_shows_a_command_that_the_manager_has_refused(string method, string path, string body)
    {
        await using var rest = await RestFixture.StartAsync(static options => options.AnswerCommand = static (_, command) =>
            (string?)command["prefix"] == "get_command_descriptions"
                ? CommandReply.Success(SmallCluster.Commands)
                : throw new ModuleCallException(-ErrorCode.AccessDenied, "the manifest does not allow it"));

        await rest.SendAsync(method, path, body);

        await rest.Host.UntilAsync(static host => host.ClusterLog.Count == 2);
        Assert.EndsWith("from key 'ada' failed with error -13", rest.Host.ClusterLog[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_that_is_already_applied_returns_304()
    {
        await using var rest = await RestFixture.StartAsync();

        Assert.Equal(HttpStatusCode.NotModified, (await rest.SendAsync("PATCH", "cluster/osd_config", """{"noout": true}""")).Status);
        Assert.Equal(
            HttpStatusCode.NotModified,
            (await rest.SendAsync("PATCH", "cluster/pool/2", """{"name": "data", "size": 3, "quota_max_bytes": 1000}""")).Status);
        Assert.Equal(
            HttpStatusCode.NotModified,
            (await rest.SendAsync("PATCH", "cluster/osd/1", """{"up": false, "in": true, "reweight": 0.5}""")).Status);
        Assert.Empty(rest.Host.SentCommands);
    }

    [Fact]
    public async Task A_pool_is_created_with_its_settings_in_order()
    {
        await using var rest = await RestFixture.StartAsync(options =>
        {
            options.AnswerCommand = Accept(epoch: 40);
            options.Documents["pg_summary"] = """{"all": {"active+clean": 33, "creating": 0}}""";
        });

        var (status, accepted) = await rest.SendAsync(
            "POST", "cluster/pool", """{"name": "new", "pg_num": 16, "crush_ruleset": 1, "size": 2, "quota_max_objects": 9}""");
        await rest.CompletedAsync(accepted);

        Assert.Equal(HttpStatusCode.Accepted, status);
        Assert.Equal(
            [
                """{"prefix":"osd pool create","pool":"new","pg_num":16,"pgp_num":16,"rule":"node1_only"}""",
                """{"prefix":"osd pool set","pool":"new","var":"size","val":"2"}""",
                """{"prefix":"osd pool set-quota","pool":"new","field":"max_objects","val":"9"}""",
                """{"prefix":"osd stat","format":"json"}""",
            ],
            rest.Host.SentCommands.Select(command => command.Command.ToJsonString()));
    }

    [Fact]
    public async Task A_failed_command_completes_the_request_with_its_error_message()
    {
        await using var rest = await RestFixture.StartAsync(options => options.AnswerCommand = static (_, _) =>
            CommandReply.Failure(
                ErrorCode.PermissionDenied,
                "pool deletion is disabled; you must first set the mon_allow_pool_delete config option to true"));

        var (_, accepted) = await rest.SendAsync("DELETE", "cluster/pool/1");
        var done = await rest.CompletedAsync(accepted);

        Assert.True((bool)done["error"]!);
        Assert.StartsWith("pool deletion is disabled", (string?)done["error_message"], StringComparison.Ordinal);
        Assert.Single((await rest.GetAsync("request?state=complete")).AsArray());
        Assert.Empty((await rest.GetAsync("cluster/request?state=submitted")).AsArray());
    }

    [Theory]
    [InlineData("POST", "cluster/pool", """{"name": "data", "pg_num": 8}""", 409, "pool 'data' already exists")]
    [InlineData("POST", "cluster/pool", """{"pg_num": 8}""", 400, "name is missing")]
    [InlineData("POST", "cluster/pool", """{"name": "x", "pg_num": "8"}""", 400, "pg_num must be an integer")]
    [InlineData(
        "POST", "cluster/pool", """{"name": "x", "pg_num": 8, "colour": 1}""", 400,
        "'colour' is not a valid field; valid fields: name, size, min_size, pg_num, "
        + "pgp_num, crush_ruleset, hashpspool, quota_max_objects, quota_max_bytes")]
    [InlineData("PATCH", "cluster/pool/2", """{"pg_num": 16}""", 400, "this route cannot decrease pg_num: pool data has 32")]
    [InlineData("PATCH", "cluster/pool/2", """{"pgp_num": 64}""", 400, "pgp_num must be from 1 to pg_num (32)")]
    [InlineData(
        "PATCH", "cluster/osd/0", """{"up": true}""", 400, "up can only be set to false: start the OSD's daemon to bring it up")]
    [InlineData("PATCH", "cluster/osd/0", """[1]""", 400, "the body must be a JSON object: {\"name\": value}")]
    [InlineData("POST", "cluster/osd/1/command/scrub", "{}", 403, "osd.1 is down; it cannot scrub now")]
    [InlineData("POST", "cluster/osd/0/command/dance", "{}", 404, "unknown OSD command 'dance'; valid commands: scrub, deep_scrub, repair")]
    public async Task An_invalid_change_is_refused_before_anything_is_sent(
        string method, string path, string body, int status, string detail)
    {
        await using var rest = await RestFixture.StartAsync();

        var (code, problem) = await rest.SendAsync(method, path, body);

        Assert.Equal((status, detail), ((int)code, (string?)problem!["detail"]));
        Assert.Empty(rest.Host.SentCommands);
    }

    [Fact]
    public async Task A_body_beyond_the_limit_is_refused()
    {
        await using var rest = await RestFixture.StartAsync();

        // The server closes the connection after its response. A client that is still sending then gets a reset in place of the status.
        rest.Client.DefaultRequestHeaders.ExpectContinue = true;
        var (status, _) = await rest.SendAsync("POST", "cluster/pool", $$"""{"name": "{{new string('x', 2_000_000)}}"}""");

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, status);
    }

    private static Func<CephTarget, JsonObject, CommandReply> Accept(int epoch) => (_, command) =>
        (string?)command["prefix"] == "osd stat"
            ? CommandReply.Success($$"""{"epoch": {{epoch}}, "num_osds": 2}""")
            : CommandReply.Success();
}
