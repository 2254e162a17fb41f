using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class OpenApiTests
{
    [Fact]
    public async Task Every_operation_has_a_unique_identifier_and_a_response_schema()
    {
        await using var rest = await RestFixture.StartAsync();

        var paths = (await rest.GetAsync("openapi.json"))["paths"]!.AsObject();

        var operations = paths.SelectMany(static path => path.Value!.AsObject(), static (_, operation) => operation.Value!).ToList();
        Assert.Distinct(operations.Select(static operation => $"{operation["operationId"]}"));
        Assert.All(operations, static operation =>
        {
            Assert.Matches("^[a-z][a-z0-9_]+$", $"{operation["operationId"]}");
            Assert.NotEmpty(operation["responses"]![0]!["content"]![0]!["schema"]!.AsObject());
        });
        Assert.Equal("get_cluster_pool_by_id", $"{paths["/api/v2/cluster/pool/{id}"]!["get"]!["operationId"]}");
        Assert.NotNull(paths["/api/v2/events"]!["get"]!["responses"]!["200"]!["content"]!["text/event-stream"]);
    }

    [Fact]
    public async Task Every_integer_has_64_bits()
    {
        await using var rest = await RestFixture.StartAsync();

        var text = (await rest.GetAsync("openapi.json")).ToJsonString();

        Assert.Contains("\"quota_max_bytes\":{\"type\":\"integer\",\"format\":\"int64\"}", text, StringComparison.Ordinal);
        Assert.Equal(text.AsSpan().Count("\"integer\""), text.AsSpan().Count("\"int64\""));
    }

    [Fact]
    public async Task Forms_and_the_document_get_the_description_and_example_of_an_argument()
    {
        const string Commands = """
            {"a": {"sig": ["probe", {"name": "osds", "type": "CephInt", "n": "N"}], "perm": "r",
                   "arg_help": {"osds": {"desc": "The OSDs", "example": "3 4"}}}}
            """;
        await using var rest = await RestFixture.StartAsync(static setup => setup.AnswerCommand = (_, _) => CommandReply.Success(Commands));

        var listed = (await rest.GetAsync("command"))[0]!["arguments"]![0]!;
        var document = await rest.GetAsync("openapi.json");

        Assert.Equal(("The OSDs", "3 4"), ($"{listed["description"]}", $"{listed["example"]}"));
        var operations = document["paths"]!["/api/v2/command/probe"]!;
        Assert.Equal("The OSDs", $"{operations["get"]!["parameters"]![0]!["description"]}");
        Assert.Equal(
            """{"type":"array","items":{"type":"integer","format":"int64"},"description":"The OSDs","examples":[[3,4]]}""",
            operations["post"]!["requestBody"]!["content"]![0]!["schema"]!["properties"]!["osds"]!.ToJsonString());
    }

    [Theory]
    [InlineData("cluster/crush_rule_set")]
    [InlineData("cluster/pool")]
    [InlineData("cluster/pool?defaults")]
    [InlineData("cluster/osd")]
    [InlineData("cluster/osd/command")]
    [InlineData("cluster/osd_config")]
    [InlineData("cluster/mon")]
    [InlineData("cluster/server")]
    [InlineData("cluster/config")]
    [InlineData("cluster/command")]
    [InlineData("cluster/pg_history")]
    [InlineData("command")]
    [InlineData("request")]
    [InlineData("session")]
    public async Task A_response_has_the_members_and_types_of_its_schema(string path)
    {
        await using var rest = await RestFixture.StartAsync();
        await rest.SendAsync("PATCH", "cluster/osd_config", """{"noup": true}""");

        await AssertMatchesAsync(rest, path, template: path.Split('?')[0]);
    }

    [Fact]
    public async Task The_recorded_replies_about_modules_have_the_members_and_types_of_their_schemas()
    {
        var folder = RepositoryFolder.File("tests/assets/replies");
        await using var rest = await RestFixture.StartAsync(setup =>
        {
            setup.Documents["module_features"] = """
                {"complete": {"routes": [{"method": "GET", "path": "/app", "desc": "", "perm": "r", "mount": "/app", "openapi": "/doc"}]}}
                """;
            var others = setup.AnswerCommand;
            setup.AnswerCommand = (target, command) => (string?)command["prefix"] switch
            {
                "module ls" => CommandReply.Success(File.ReadAllText($"{folder}/ls.json")),
                "module info" => CommandReply.Success(File.ReadAllText($"{folder}/info-{command["module"]}.json")),
                _ => others(target, command),
            };
        });
        var modules = Directory.GetFiles(folder, "info-*.json").Select(static file => Path.GetFileNameWithoutExtension(file)[5..]).ToList();

        await AssertMatchesAsync(rest, "module", template: "module");
        Assert.Contains("complete", modules);
        foreach (var module in modules)
        {
            await AssertMatchesAsync(rest, $"module/{module}", template: "module/{name}");
        }
    }

    private static async Task AssertMatchesAsync(RestFixture rest, string path, string template)
    {
        var document = await rest.GetAsync("openapi.json");
        var content = document["paths"]![$"/api/v2/{template}"]!["get"]!["responses"]!["200"]!["content"]!;

        var response = await rest.GetAsync(path);

        Assert.True(Matches(response, content["application/json"]!["schema"]!, document), response.ToJsonString());
    }

    /// <summary>Stricter than JSON Schema: an object may have only the members that its schema lists.</summary>
    private static bool Matches(JsonNode? value, JsonNode schema, JsonNode document)
    {
        if (schema["$ref"] is not null)
        {
            return Matches(value, Resolve(schema, document), document);
        }

        if (schema["oneOf"] is JsonArray choices)
        {
            return choices.Count(choice => Matches(value, choice!, document)) == 1;
        }

        bool Allows(string type) => schema["type"]!.ToJsonString().Contains(type, StringComparison.Ordinal);
        var parts = WithBases(schema, document);
        var required = parts.SelectMany(static part => part["required"]?.AsArray().GetValues<string>() ?? []);
        bool MemberMatches(KeyValuePair<string, JsonNode?> member) => schema["properties"] is not null
            ? parts.Any(part => part["properties"]![member.Key] is { } declared && Matches(member.Value, declared, document))
            : schema["additionalProperties"] is not { } each || Matches(member.Value, each, document);
        return value?.GetValueKind() switch
        {
            JsonValueKind.Object => Allows("object") && value.AsObject().All(MemberMatches) && required.All(value.AsObject().ContainsKey),
            JsonValueKind.Array => Allows("array") && value.AsArray().All(item => Matches(item, schema["items"]!, document)),
            JsonValueKind.Number => Allows("number") || (Allows("integer") && value.AsValue().TryGetValue<long>(out _)),
            JsonValueKind.String => Allows("string"),
            JsonValueKind.True or JsonValueKind.False => Allows("boolean"),
            _ => Allows("null"),
        };
    }

    private static JsonNode Resolve(JsonNode reference, JsonNode document) =>
        document["components"]!["schemas"]![$"{reference["$ref"]}".Split('/')[^1]]!;

    private static JsonNode[] WithBases(JsonNode schema, JsonNode document) =>
        [schema, .. (schema["allOf"]?.AsArray() ?? []).SelectMany(part => WithBases(Resolve(part!, document), document))];
}
