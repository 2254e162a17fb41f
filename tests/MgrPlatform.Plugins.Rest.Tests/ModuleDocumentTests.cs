using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class ModuleDocumentTests
{
    private const string Document = "module/shares/openapi.json";
    private const string Root = "/api/v2/module/shares/routes";
    private const string Problem = """{"$ref":"#/components/schemas/Problem"}""";

    private const string Description = """
        {"version": "2.1.0", "routes": [
          {"method": "PUT", "path": "/shares/{team}/{id}", "perm": "rw",
           "parameters": [{"name": "id", "in": "path", "schema": {"type": "integer"}},
                          {"name": "dry", "in": "query", "required": true, "schema": {"type": "boolean", "description": "Only check"}}],
           "body": {"required": true, "schema": {"$ref": "#/components/schemas/Share"}},
           "responses": {"204": {}, "409": {"application/json": {"$ref": "#/components/schemas/Problem"}}, "999": {}}},
          {"method": "GET", "path": "/any", "perm": "r"},
          {"method": "GET", "path": "/secret", "perm": "admin", "parameters": 3,
           "responses": {"200": {"application/json": {"$ref": "#/components/schemas/Secret"}}}}],
         "schemas": {"Share": {"properties": {"parent": {"$ref": "#/components/schemas/Share"}, "a": {"$ref": "#/components/schemas/No"}}},
                     "Problem": {"type": "string"}, "Secret": {}, "Unused": {}}}
        """;

    [Fact]
    public async Task The_document_has_the_version_the_parameters_and_the_responses_of_the_module()
    {
        await using var rest = await StartAsync(CommandReply.Success(Description));

        var document = await rest.GetAsync(Document);

        var put = document["paths"]![Root + "/shares/{team}/{id}"]!["put"]!;
        Assert.Equal("2.1.0", $"{document["info"]!["version"]}");
        AssertJson(
            """
            [{"name": "team", "in": "path", "required": true, "schema": {"type": "string"}},
             {"name": "id", "in": "path", "required": true, "schema": {"type": "integer", "format": "int64"}},
             {"name": "dry", "in": "query", "required": true, "description": "Only check", "schema": {"type": "boolean"}}]
            """,
            put["parameters"]);
        Assert.True((bool)put["requestBody"]!["required"]!);
        AssertJson(
            $$"""
            {"204": {"description": "No Content"},
             "409": {"description": "Conflict", "content": {"application/problem+json": {"schema": {{Problem}} },
                                                            "application/json": {"schema": {"$ref": "#/components/schemas/Problem_2"} } } },
             "default": {"description": "Error", "content": {"application/problem+json": {"schema": {{Problem}} } } } }
            """,
            put["responses"]);
        AssertJson(
            """{"parent": {"$ref": "#/components/schemas/Share"}, "a": {}}""", document["components"]!["schemas"]!["Share"]!["properties"]);
    }

    [Fact]
    public async Task A_route_without_a_description_can_send_its_own_errors()
    {
        await using var rest = await StartAsync(CommandReply.Success(Description));

        var responses = (await rest.GetAsync(Document))["paths"]![Root + "/any"]!["get"]!["responses"]!;

        AssertJson(
            $$"""{"application/problem+json": {"schema": {"anyOf": [{{Problem}}, {}]} }, "*/*": {"schema": {} } }""",
            responses["default"]!["content"]);
    }

    [Fact]
    public async Task A_key_sees_only_the_schemas_of_the_routes_that_it_can_call()
    {
        await using var rest = await StartAsync(CommandReply.Success(Description));
        var key = await rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = "red", ["module"] = "shares" });

        var text = await rest.ClientWith($"red:{key.Output}").GetStringAsync(Document, TestContext.Current.CancellationToken);

        Assert.Equal(["Problem", "Share", "Problem_2"], NamesIn(JsonNode.Parse(text)!));
        Assert.Equal(["Problem", "Share", "Problem_2", "Secret"], NamesIn(await rest.GetAsync(Document)));
        Assert.Contains("shares_Share", NamesIn(await rest.GetAsync("openapi.json")));

        static IEnumerable<string> NamesIn(JsonNode document) =>
            document["components"]!["schemas"]!.AsObject().Select(static one => one.Key);
    }

    [Fact]
    public async Task A_module_that_is_not_running_fails_its_own_document_and_not_that_of_the_cluster()
    {
        await using var rest = await StartAsync(CommandReply.Failure(ErrorCode.TryAgain, "it crashed with the password x"));

        var (status, problem) = await rest.SendAsync("GET", Document);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Equal("module 'shares' is not running or is busy; retry later", $"{problem!["error"]}");
        Assert.NotNull((await rest.GetAsync("openapi.json"))["paths"]![Root + "/any"]);
    }

    private static void AssertJson(string expected, JsonNode? actual) =>
        Assert.Equal(JsonNode.Parse(expected)!.ToJsonString(), actual?.ToJsonString());

    private static Task<RestFixture> StartAsync(CommandReply description) => RestFixture.StartAsync(setup =>
    {
        setup.Documents["module_features"] = """{"shares": {"routes": [{"method": "GET", "path": "/any", "perm": "r"}]}}""";
        setup.AnswerCommand = (_, command) => $"{command["prefix"]}" switch
        {
            "module routes" => description,
            "module ls" => CommandReply.Success("""[{"name": "shares", "state": "running"}]"""),
            _ => CommandReply.Success("{}"),
        };
    }, describesRoutes: false);
}
