using System.Text.Json.Nodes;

namespace MgrPlatform.Conformance.Tests.Schema;

public sealed class ProtocolSchemaTests
{
    [Theory]
    [InlineData("""{"jsonrpc": "2.0", "id": 1, "method": "get", "params": {"name": "osd_map"}}""")]
    [InlineData("""{"jsonrpc": "2.0", "id": 1, "method": "get", "params": {"name": "osd_map", "have": 3, "later": true}}""")]
    [InlineData("""{"jsonrpc": "2.0", "id": 1, "method": "progress_clear"}""")]
    [InlineData("""{"jsonrpc": "2.0", "method": "serve_ended", "params": {"error": null}}""")]
    [InlineData("""{"jsonrpc": "2.0", "method": "log", "params": {"lines": [{"level": "info", "message": "x"}], "dropped": 0}}""")]
    public void Messages_of_the_protocol_are_accepted(string message) => Assert.Null(Check("runner", message));

    [Theory]
    [InlineData("""{"id": 1, "method": "get", "params": {"name": "osd_map"}}""", "[\"jsonrpc\"]")]
    [InlineData("""{"jsonrpc": "2.0", "id": "1", "method": "get", "params": {"name": "osd_map"}}""", "integer")]
    [InlineData("""{"jsonrpc": "2.0", "id": 1, "method": "get", "params": {"nome": "osd_map"}}""", "[\"name\"]")]
    [InlineData("""{"jsonrpc": "2.0", "id": 1, "method": "get", "params": ["osd_map"]}""", "object")]
    [InlineData("""{"jsonrpc": "2.0", "id": 1, "method": "fetch", "params": {}}""", "no method fetch")]
    [InlineData("""{"jsonrpc": "2.0", "method": "get", "params": {"name": "osd_map"}}""", "get is a request")]
    [InlineData("""{"jsonrpc": "2.0", "id": 1, "method": "log", "params": {"lines": []}}""", "log is a notification")]
    [InlineData("""{"jsonrpc": "2.0", "method": "log", "params": {"lines": [{"level": "notice", "message": "x"}]}}""", "level: enum")]
    [InlineData(
        """{"jsonrpc": "2.0", "id": 1, "method": "progress_update", "params": {"id": "a", "message": "m", "fraction": 1.5}}""",
        "fraction: maximum")]
    [InlineData("""{"jsonrpc": "2.0", "id": 9, "result": {}}""", "nobody asked with id 9")]
    public void A_protocol_violation_is_reported(string message, string problem) =>
        Assert.Contains(problem, Check("runner", message), StringComparison.Ordinal);

    [Theory]
    [InlineData("command", """{"retval": 0, "stdout": "", "stderr": ""}""", null)]
    [InlineData("command", """{"retval": 0, "stdout_base64": "/wA=", "stderr": ""}""", null)]
    [InlineData("command", """{"retval": 0, "stderr": ""}""", "[\"stdout\"]")]
    [InlineData("command", """{"retval": "0", "stdout": "", "stderr": ""}""", "integer")]
    [InlineData("remote", """{}""", "[\"value\"]")]
    [InlineData("ping", "[]", "object")]
    public void A_result_is_validated_against_the_schema_of_its_method(string method, string result, string? problem)
    {
        var parameters = method switch
        {
            "command" => """{"cmd": {"prefix": "a"}}""",
            "remote" => """{"caller": "a", "method": "b", "args": []}""",
            _ => "{}",
        };
        var schema = new ProtocolSchema(SchemaFile.Closed);
        Assert.Null(schema.Check(
            "host", JsonNode.Parse($$"""{"jsonrpc": "2.0", "id": 5, "method": "{{method}}", "params": {{parameters}}}""")!.AsObject()));

        var told = schema.Check("runner", JsonNode.Parse($$"""{"jsonrpc": "2.0", "id": 5, "result": {{result}}}""")!.AsObject());

        Assert.True(problem is null ? told is null : told?.Contains(problem, StringComparison.Ordinal) == true, told);
    }

    [Theory]
    [InlineData("runner.progress_clear.params", """{"typo": 1}""")]
    [InlineData("runner.remote.params", """{"module": "a", "method": "b", "args": [], "typo": 1}""")]
    [InlineData("runner.get_fix_reviews.params", """{"fixes": [{"typo": 1}]}""")]
    public void The_transcripts_refuse_a_member_that_the_schema_does_not_describe(string definition, string value)
    {
        Assert.Null(SchemaFile.Open.CheckDefinition(definition, JsonNode.Parse(value)));
        Assert.Contains("/typo", SchemaFile.Closed.CheckDefinition(definition, JsonNode.Parse(value)), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_object_names_its_members_or_is_declared_open() => Assert.Empty(
        from schema in SchemaFile.Objects(SchemaFile.Read())
        where schema["type"] is not JsonObject && $"{schema["type"]}".Contains("object", StringComparison.Ordinal)
        where !schema.ContainsKey("properties") && !schema.ContainsKey("additionalProperties")
        select schema.GetPath());

    [Fact]
    public void Every_method_of_the_document_is_in_the_schema()
    {
        var document = File.ReadAllText(Path.Combine(Repository.Root, "plugin-sdk", "protocol", "README.md"));
        string[] sections = document.Split("\n## ");
        var host = sections.Single(section => section.StartsWith("3.", StringComparison.Ordinal)).Split("\n### ")[0];
        var runner = sections.Single(section => section.StartsWith("4.", StringComparison.Ordinal)).Split("\n### ")[0];

        Assert.Equal([], Methods(host).Where(method => !ProtocolSchema.Knows("host", method)));
        Assert.Equal([], Methods(runner).Where(method => !ProtocolSchema.Knows("runner", method)));
        Assert.True(Methods(host).Count() >= 10 && Methods(runner).Count() >= 18);
    }

    private static IEnumerable<string> Methods(string section) => section.Split('\n')
        .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
        .Select(line => line.Split('`')[1]);

    private static string? Check(string side, string message) =>
        new ProtocolSchema(SchemaFile.Open).Check(side, JsonNode.Parse(message)!.AsObject());
}
