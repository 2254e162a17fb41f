using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Json.Schema;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>What a module reports for its OpenAPI document, compared with what it does.</summary>
public sealed class RouteDescriptionTests
{
    public enum Tier
    {
        Hot,
        VeryCold,
    }

    [Theory]
    [InlineData("/shares", "")]
    [InlineData("/optional", "?found=true")]
    [InlineData("/optional", "?found=false")]
    [InlineData("/typed", "?status=200")]
    [InlineData("/typed", "?status=404")]
    [InlineData("/typed", "?status=409")]
    [InlineData("/typed", "?status=418")]
    [InlineData("/declared", "")]
    [InlineData("/text", "")]
    [InlineData("/stream", "")]
    [InlineData("/table", "")]
    public async Task A_response_matches_its_description_with_the_default_and_with_configured_JSON(string path, string query)
    {
        await using var plain = await FakeModuleHost.StartAsync<Described>();
        await using var configured = await FakeModuleHost.StartAsync<Configured>();

        AssertMatches(await DescribeAsync(plain), path, await plain.RequestAsync("GET", path + query));
        AssertMatches(await DescribeAsync(configured), path, await configured.RequestAsync("GET", path + query));
    }

    [Theory]
    [InlineData("GET /optional", "200:application/json 204:")]
    [InlineData("GET /typed", "200:application/json 404:text/plain 409:application/json default:application/problem+json")]
    [InlineData("GET /declared", "201:application/json default:*/*")]
    [InlineData("GET /text", "200:text/plain 404:")]
    [InlineData("GET /growing", "200:application/json")]
    [InlineData("GET /any", "2XX:*/* default:*/*")]
    [InlineData("PUT /shares/{id}", "204:")]
    public async Task The_statuses_follow_from_the_signature_and_the_attributes(string route, string expected)
    {
        await using var host = await FakeModuleHost.StartAsync<Described>();

        var responses = (await DescribeAsync(host))["routes"]![route]!["responses"]!.AsObject();

        var found = responses.Select(
            static one => $"{one.Key}:{string.Join(',', one.Value!.AsObject().Select(static media => media.Key))}");
        Assert.Equal(expected, string.Join(' ', found));
        Assert.Empty(host.Declarations["warnings"]!.AsArray());
    }

    [Fact]
    public async Task A_result_names_its_types_and_requires_what_is_always_written()
    {
        await using var host = await FakeModuleHost.StartAsync<Described>();

        var schemas = (await DescribeAsync(host))["schemas"]!;

        AssertJson(
            """
            {"type": "object", "properties": {
              "name": {"type": "string"},
              "tier": {"type": "string", "enum": ["hot", "very_cold"]},
              "tags": {"type": "array", "items": {"type": ["string", "null"]}},
              "parent": {"anyOf": [{"$ref": "#/components/schemas/Share"}, {"type": "null"}]},
              "fill_ratio": {"type": ["number", "string"], "format": "double", "pattern": "^(?:NaN|-?Infinity)$"},
              "owners": {"type": "object", "additionalProperties":
                {"anyOf": [{"$ref": "#/components/schemas/OwnerTeam"}, {"$ref": "#/components/schemas/OwnerPerson"}]}},
              "age": {"type": "number"},
              "named": {"enum": ["Hot", "VeryCold"]},
              "size": {"type": "string"},
              "note": {"type": ["string", "null"]}},
             "required": ["name", "tier", "tags", "parent", "fill_ratio", "owners", "age", "named", "size"]}
            """,
            schemas["Share"]);
    }

    [Fact]
    public async Task A_number_has_a_form_that_holds_its_values_and_a_required_one_is_listed()
    {
        await using var host = await FakeModuleHost.StartAsync<Described>();

        var schemas = (await DescribeAsync(host))["schemas"]!;

        AssertJson(
            """
            {"bytes": {"type": ["number", "null"], "format": "decimal", "multipleOf": 1},
             "load": {"type": ["number", "string", "null"], "format": "double", "pattern": "^(?:NaN|-?Infinity)$"},
             "price": {"type": "number", "format": "decimal"}}
            """,
            schemas["Numbers"]!["properties"]);
        AssertJson("""{"type": "integer", "minimum": 0}""", schemas["NumbersInput"]!["properties"]!["bytes"]);
        AssertJson("""["bytes", "price"]""", schemas["NumbersInput"]!["required"]);
    }

    [Fact]
    public async Task Parameters_and_the_body_have_their_names_types_and_constraints()
    {
        await using var host = await FakeModuleHost.StartAsync<Described>();

        var description = await DescribeAsync(host);

        var route = description["routes"]!["PUT /shares/{id}"]!;
        AssertJson(
            """
            [{"name": "id", "in": "path", "required": true, "schema": {"type": "integer", "format": "int32"}},
             {"name": "X-Module-Team", "in": "header", "required": true, "schema": {"type": "string", "description": "The owner"}},
             {"name": "tiers", "in": "query", "required": false,
              "schema": {"type": "array", "items": {"type": "string", "enum": ["hot", "very_cold"]}}},
             {"name": "page-size", "in": "query", "required": false,
              "schema": {"type": "integer", "minimum": 1, "maximum": 100, "default": 20}}]
            """,
            route["parameters"]);
        AssertJson("""{"required": true, "schema": {"$ref": "#/components/schemas/ChangeInput"}}""", route["body"]);
        AssertJson(
            """
            {"type": "object", "properties": {
              "name": {"type": "string", "pattern": "^(?:[a-z]+)?$", "maxLength": 8},
              "gib": {"type": "integer", "format": "int32", "exclusiveMinimum": 0, "maximum": 10},
              "hosts": {"type": ["array", "null"], "items": {"type": "string"}, "minItems": 1}},
             "required": ["name", "gib"], "additionalProperties": false}
            """,
            description["schemas"]!["ChangeInput"]);
    }

    [Theory]
    [InlineData("", "{}", "missing required parameter X-Module-Team")]
    [InlineData("?page-size=x", """{"name": "a", "gib": 1}""", "page-size: \"x\" is not")]
    [InlineData("?page-size=0", """{"name": "a", "gib": 1}""", "The field page-size must be between")]
    [InlineData("?", """{"name": null, "gib": 1}""", "JSON: $.name must not be null")]
    [InlineData("?", """{"name": "a", "gib": true}""", "JSON: $.gib has the wrong type or is out of range")]
    [InlineData("?", """{"name": "a"}""", "JSON: it lacks 'gib'")]
    [InlineData("?", """{"name": "a", "gib": 1, "size": 1}""", "JSON: $.size is not a known member")]
    public async Task An_error_uses_the_names_that_the_client_sends(string query, string body, string expected)
    {
        await using var host = await FakeModuleHost.StartAsync<Described>();
        var pairs = query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries).Select(static pair => pair.Split('='));

        var response = await host.CallRouteAsync(new RouteCall("", "PUT", "/shares/1")
        {
            Query = pairs.ToDictionary(static pair => pair[0], static pair => pair[1..]),
            Headers = query.Length == 0 ? [] : new Dictionary<string, string> { ["x-module-team"] = "red" },
            Body = System.Text.Encoding.UTF8.GetBytes(body),
        });

        Assert.Contains(expected, $"{JsonNode.Parse(response.Text)!["error"]}", StringComparison.Ordinal);
    }

    private static Task<JsonObject> DescribeAsync<T>(FakeModuleHost<T> host)
        where T : MgrModule => host.CallAsync("describe_routes", [], TestContext.Current.CancellationToken);

    private static void AssertJson(string expected, JsonNode? actual) =>
        Assert.Equal(JsonNode.Parse(expected)!.ToJsonString(), actual?.ToJsonString());

    private static void AssertMatches(JsonObject description, string path, RouteCallResult response)
    {
        var responses = description["routes"]![$"GET {path}"]!["responses"]!;
        var content = (responses[$"{response.Status}"] ?? responses["default"])!.AsObject();
        if (content.Count == 0)
        {
            Assert.Empty(response.Text);
            return;
        }

        var media = response.Headers.GetValueOrDefault("content-type")?.Split(';')[0] ?? content.Single().Key;
        var schema = content[media]!.DeepClone();
        schema["$defs"] = description["schemas"]!.DeepClone();
        var text = schema.ToJsonString().Replace("#/components/schemas/", "#/$defs/", StringComparison.Ordinal);
        var body = media == "text/plain" ? JsonSerializer.SerializeToElement(response.Text) : JsonElement.Parse(response.Text);
        Assert.True(JsonSchema.FromText(text).Evaluate(body).IsValid, $"{response.Text} does not match {text}");
    }

    [JsonDerivedType(typeof(Team), "team")]
    [JsonDerivedType(typeof(Person), "person")]
    public abstract record Owner;

    public sealed record Team(int Members) : Owner;

    public sealed record Person(string FullName) : Owner;

    public sealed record Share(
        [MaxLength(1)] string Name, Tier Tier, List<string?> Tags, Share? Parent, double FillRatio, Dictionary<string, Owner> Owners,
        TimeSpan Age, [property: JsonConverter(typeof(JsonStringEnumConverter))] Tier Named,
        [property: JsonNumberHandling(JsonNumberHandling.WriteAsString)] long Size,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Note = null);

    public sealed record Numbers([Required] ulong? Bytes, float? Load, decimal Price);

    public sealed record Growing<T>(Growing<List<T>>? Next);

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
    public sealed record Change(
        [RegularExpression("[a-z]+")][StringLength(8)] string Name, [Range(0, 10, MinimumIsExclusive = true)] int Gib,
        [MinLength(1)] string[]? Hosts)
    {
        public bool IsLarge => Gib > 5;
    }

    internal class Described : MgrModule
    {
        private static readonly Share Root = new("root", Tier.Hot, [], null, double.NaN, [], TimeSpan.Zero, Tier.Hot, 0);

        private static readonly Share Sample = new(
            "a", Tier.VeryCold, ["x", null], Root, 0.5, new() { ["t"] = new Team(3), ["p"] = new Person("Ada") }, TimeSpan.FromDays(1),
            Tier.VeryCold, 5, "new");

        [ModuleRoute("GET", "/shares")]
        public static Task<List<Share>> ListAsync() => Task.FromResult<List<Share>>([Sample]);

        [ModuleRoute("GET", "/optional")]
        public static ValueTask<Share?> FindAsync(bool found) => new(found ? Sample : null);

        [ModuleRoute("GET", "/typed")]
        public static Results<Ok<Share>, NotFound, Conflict<Person>, ProblemHttpResult> Typed(int status) => status switch
        {
            200 => TypedResults.Ok(Sample),
            404 => TypedResults.NotFound(),
            409 => TypedResults.Conflict(new Person("Ada")),
            _ => TypedResults.Problem("no tea", statusCode: status),
        };

        [ModuleRoute("GET", "/declared")]
        [ProducesResponseType<Share>(201)]
        public static IResult Declared() => Results.Created("/shares/a", Sample);

        [ModuleRoute("GET", "/text")]
        [ProducesResponseType(404)]
        public static string Text() => "hello";

        [ModuleRoute("GET", "/any")]
        public static object Any() => Sample;

        [ModuleRoute("GET", "/stream")]
        public static IAsyncEnumerable<Share> Stream() => new[] { Sample }.ToAsyncEnumerable();

        [ModuleRoute("GET", "/table")]
        public static ResultTable Table() => ResultTable.Of([new Person("Ada")]).Text("name", static row => row.FullName);

        [ModuleRoute("GET", "/growing")]
        public static Growing<int>[] Grow() => [];

        [ModuleRoute("POST", "/numbers")]
        public static Numbers Echo(Numbers numbers) => numbers;

        [ModuleRoute("PUT", "/shares/{id}")]
        public static void Put(
            int id, [FromHeader(Name = "X-Module-Team")][Description("The owner")] string owner, Change change, [FromQuery] Tier[]? tiers,
            [FromQuery(Name = "page-size")][Range(1, 100)] long count = 20)
        {
        }
    }

    internal sealed class Configured : Described
    {
        public static void ConfigureServices(IServiceCollection services) => services.ConfigureHttpJsonOptions(
            static json => json.SerializerOptions.NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals);
    }
}
