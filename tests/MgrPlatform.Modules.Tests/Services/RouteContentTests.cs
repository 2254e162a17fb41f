using System.Text;
using System.Text.Json;
using MgrPlatform.Modules.Features.Routes;

namespace MgrPlatform.Modules.Tests.Services;

/// <summary>The schemas and URLs that the host passes from a module to <c>rest</c>.</summary>
public sealed class RouteContentTests
{
    [Fact]
    public void The_schema_of_a_body_is_passed_on() =>
        Assert.Equal("""{"type":"object"}""", Declare("""{"type": "object"}""").ToJson()["body_schema"]!.ToJsonString());

    [Fact]
    public void A_schema_that_would_break_the_OpenAPI_document_is_refused()
    {
        string[] schemas =
        [
            "true", """{"a": 1, "a": 2}""", """{"a": "\ud800"}""", $$"""{"a": "{{new string('x', 70_000)}}"}""",
            $$"""{"a": {{new string('[', 50)}}{{new string(']', 50)}}}""",
        ];

        Assert.All(schemas, static schema => Assert.Throws<FormatException>(() => Declare(schema)));
    }

    [Fact]
    public void Letters_outside_ASCII_are_encoded_in_a_location()
    {
        var reply = RouteReply.Read(JsonElement.Parse("""{"headers": {"Location": "/a%20é"}}"""), null, Assert.Fail);

        Assert.Equal("/a%20%C3%A9", reply.Headers["location"]);
    }

    [Fact]
    public void An_error_of_an_SDK_becomes_problem_details_and_the_body_of_a_module_stays()
    {
        var marked = Read("""{"status": 409, "headers": {"x-mgrp-error": "1"}, "json": {"error": "full"}}""");
        var own = Read("""{"status": 409, "json": {"error": "full"}}""");

        Assert.Equal(
            ("application/problem+json", """{"type":"about:blank","title":"Conflict","status":409,"detail":"full","error":"full"}"""),
            marked);
        Assert.Equal(("application/json", """{"error": "full"}"""), own);
        Assert.Throws<FormatException>(static () => Read("""{"status": 409, "headers": {"x-mgrp-error": "1"}, "json": 3}"""));

        static (string, string) Read(string json)
        {
            var reply = RouteReply.Read(JsonElement.Parse(json), null, Assert.Fail);
            return (reply.Headers["content-type"], Encoding.UTF8.GetString(reply.Body.Bytes.Span));
        }
    }

    private static RouteDeclaration Declare(string schema)
    {
        var json = JsonElement.Parse($$"""{"routes": [{"method": "PUT", "path": "/", "body_schema": {{schema}}}]}""");
        return FakeHost.Declare(json).All<RouteDeclaration>().Single();
    }
}
