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
        Assert.Equal(["200", "default"], responses.AsObject().Select(static response => response.Key));
    }

    [Theory]
    [InlineData("{'anyOf':[{'type':'string','maxLength':4},{'type':'null'}],'title':'a'}",
        "{'type':['string','null'],'maxLength':4,'title':'a'}")]
    [InlineData("{'anyOf':[{'anyOf':[{'const':'a'},{'enum':['b']}]},{'type':'null'}]}", "{'type':['string','null'],'enum':['a','b',null]}")]
    [InlineData("{'items':{'anyOf':[{'type':'integer'},{'type':'number'}]}}", "{'items':{'type':'number'}}")]
    [InlineData("{'anyOf':[{'$ref':'@A'},{'type':'null'}]}", "{'oneOf':[{'$ref':'@A'},{'type':'null'}]}")]
    [InlineData("{'anyOf':[{'$ref':'@A'},{'$ref':'@B'},{'type':'null'}]}",
        "{'anyOf':[{'$ref':'@A'},{'$ref':'@B'},{'type':'null'}],'type':['object','null']}")]
    [InlineData("{'properties':{'enum':{'enum':[2,3]}}}", "{'properties':{'enum':{'enum':[2,3],'type':'integer','format':'int64'}}}")]
    [InlineData("{'type':['array','object']}", "{}")]
    [InlineData("{'anyOf':[{'$ref':'@Any'},{'type':'null'}]}", null)]
    [InlineData("{'anyOf':[{'type':'boolean'},{'type':'string'}]}", null)]
    [InlineData("{'anyOf':[{'type':'null'}]}", null)]
    [InlineData("{'anyOf':[{'type':'string'},{'type':'null'}],'not':{}}", null)]
    [InlineData("{'default':{'const':1},'anyOf':[true,3],'enum':4,'items':[],'properties':5,'type':{}}", null)]
    public async Task A_schema_gets_a_form_for_generators_if_that_allows_the_same_values(string declared, string? expected)
    {
        var document = await DocumentOfAsync($"{{'method':'GET','path':'/a','responses':{{'200':{{'application/json':{declared} }} }} }}");

        var schema = document["paths"]![Root + "/a"]!["get"]!["responses"]!["200"]!["content"]![0]!["schema"]!;
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Expand(expected ?? declared)), schema), schema.ToJsonString());
    }

    [Fact]
    public async Task Definitions_become_components_that_routes_share_and_every_reference_has_a_target()
    {
        const string Node = "'$defs':{'Node':{'properties':{'next':{'$ref':'#/$defs/Node'}}}}";
        var document = await DocumentOfAsync($$"""
            {'method':'GET','path':'/a','responses':{
              '200':{'application/json':{'$ref':'#/$defs/Node',{{Node}} } },
              '201':{'application/json':{'items':{'$ref':'#/$defs/Node'},{{Node}} } },
              '202':{'application/json':{'items':{'$ref':'#/$defs/Up'},'$defs':{'Up':{'items':{'$ref':'#'} } } } },
              '203':{'application/json':{'items':{'$ref':'#/$defs/In/not'},'$defs':{'In':{'not':{} } } } } } }
            """);

        var schemas = document["components"]!["schemas"]!.AsObject();
        schemas.Remove("Problem");
        AssertJson(
            Expand("""
            {'Node':{'properties':{'next':{'$ref':'@Node'}}},
             'get_a_202':{'items':{'$ref':'@Up'}}, 'Up':{'items':{'$ref':'@get_a_202'}},
             'get_a_203':{'items':{'$ref':'@get_a_203/$defs/In/not'},'$defs':{'In':{'not':{}}}}}
            """),
            schemas);
        AssertJson(Expand("{'$ref':'@Node'}"), document["paths"]![0]!["get"]!["responses"]!["200"]!["content"]![0]!["schema"]);
    }

    [Fact]
    public async Task Routes_whose_placeholders_have_different_names_share_a_path()
    {
        var document = await DocumentOfAsync("""
            {'method':'GET','path':'/osd/{id}'},
            {'method':'DELETE','path':'/osd/{name}','parameters':[{'name':'name','in':'path','schema':{'type':'boolean'}}]}
            """);

        var (path, operations) = Assert.Single(document["paths"]!.AsObject());
        Assert.Equal(Root + "/osd/{id}", path);
        AssertJson(Expand("[{'name':'id','in':'path','required':true,'schema':{'type':'boolean'}}]"), operations!["delete"]!["parameters"]);
    }

    [Fact]
    public async Task A_text_is_only_a_string_and_the_text_of_an_error_has_a_media_range()
    {
        var document = await DocumentOfAsync(
            "{'method':'GET','path':'/a','responses':{'200':{'text/plain':{'enum':['ok']}},'404':{'text/plain':{'const':''}}}}");

        var responses = document["paths"]![0]!["get"]!["responses"]!;
        AssertJson(Expand("{'text/plain':{'schema':{'type':'string'}}}"), responses["200"]!["content"]);
        Assert.Equal(["application/problem+json", "text/*"], responses["404"]!["content"]!.AsObject().Select(static media => media.Key));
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

    /// <summary>Short JSON has single quotes, and <c>@</c> before the name of a component.</summary>
    private static string Expand(string json) => json.Replace('\'', '"').Replace("@", "#/components/schemas/", StringComparison.Ordinal);

    private static async Task<JsonNode> DocumentOfAsync(string routes)
    {
        var description = $"{{'routes':[{routes}],'schemas':{{'A':{{'type':'object'}},'B':{{'type':'object'}},'Any':{{}} }} }}";
        await using var rest = await StartAsync(CommandReply.Success(Expand(description)));
        return await rest.GetAsync(Document);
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
