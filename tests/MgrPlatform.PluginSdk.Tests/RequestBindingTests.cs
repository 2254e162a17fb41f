using System.Collections.ObjectModel;
using System.ComponentModel.DataAnnotations;
using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>What <see cref="MinimalApiTests"/> cannot compare: stricter rules, schemas and headers.</summary>
public sealed class RequestBindingTests
{
    private enum Tier { Hot, VeryCold }

    [Fact]
    public async Task Names_are_matched_in_any_spelling_and_a_private_setter_is_not_used()
    {
        const string Body = """{"maxBytes": 5, "approved": true}""";
        await using var host = await FakeModuleHost.StartAsync<Bound>();

        Assert.Equal("3 True 5 False", (await host.RequestAsync("PUT", "/read/3?dryRun=true", Body)).Text);
        Assert.Equal("5 False", (await host.RequestAsync("PUT", "/change", Body)).Text);
    }

    [Theory]
    [InlineData("/change", """{"max_bytes": 1, "maxBytes": 2}""", 400, "Duplicate property 'max_bytes'")]
    [InlineData("/change", """{"maxBytes": -1}""", 400, "$.max_bytes must be between")]
    [InlineData("/change", """{"\ud800": 1}""", 400, "not the expected JSON")]
    [InlineData("/change", "[1]", 400, "not the expected JSON")]
    [InlineData("/change", "", 200, "none")]
    [InlineData("/change", "null", 200, "none")]
    [InlineData("/read/3?dry_run=false&dryRun=true", "{}", 400, "dry_run is given more than once")]
    [InlineData("/ids", "[1, 2]", 200, "3")]
    [InlineData("/ids", "", 400, "not the expected JSON: it is empty")]
    [InlineData("/plan", """{"poolName": "a", "delay": "00:01:00"}""", 400, "must be a number of seconds. Path: $.delay")]
    [InlineData("/plan", """{"poolName": "a", "tier": "warm"}""", 400, "must be one of hot|very_cold")]
    [InlineData("/plan", """{"poolName": "a", "PoolName": "b"}""", 400, "Duplicate property 'pool_name'")]
    [InlineData("/plan", """{"poolName": "a", "typo": 1}""", 400, "$.typo is not a known member")]
    [InlineData("/defaults", """{"fillRatio": 2}""", 200, "2")]
    [InlineData("/copied", """[{"maxBytes": 5, "approved": true}]""", 200, "5 False")]
    [InlineData("/wrapped", """{"max_bytes": 5, "approved": true}""", 200, "5 False")]
    [InlineData("/wrapped", """{"maxBytes": 5}""", 400, "write the name as 'max_bytes'")]
    public async Task A_value_is_bound_or_refused(string path, string body, int status, string text)
    {
        await using var host = await FakeModuleHost.StartAsync<Bound>();

        var response = await host.RequestAsync("PUT", path, body);

        Assert.Contains(text, response.Text, StringComparison.Ordinal);
        Assert.Equal(status, response.Status);
    }

    [Fact]
    public async Task The_schema_of_a_body_has_what_a_request_can_set()
    {
        await using var host = await FakeModuleHost.StartAsync<Bound>();

        var schemas = (await host.CallAsync("describe_routes", [], TestContext.Current.CancellationToken))["schemas"]!;

        var expected = JsonNode.Parse("""
            {"type": "object", "properties": {
              "pool_name": {"type": "string"},
              "change": {"anyOf": [{"$ref": "#/components/schemas/ChangeInput"}, {"type": "null"}]},
              "delay": {"type": ["number", "null"]},
              "tier": {"type": "string", "enum": ["hot", "very_cold"]},
              "owner": {"type": "string"}},
             "required": ["pool_name"], "additionalProperties": false}
            """)!;
        Assert.Equal(expected.ToJsonString(), schemas["PlanInput"]!.ToJsonString());
        Assert.Equal(
            """{"max_bytes":{"type":"integer","minimum":0,"maximum":100}}""", schemas["ChangeInput"]!["properties"]!.ToJsonString());
        Assert.Empty(host.Declarations["warnings"]!.AsArray());
    }

    [Fact]
    public async Task A_parameter_is_bound_to_a_header()
    {
        await using var host = await FakeModuleHost.StartAsync<Bound>();
        var headers = new Dictionary<string, string> { ["X-Module-Place"] = "/tenants/a" };

        var response = await host.CallRouteAsync(new RouteCall("", "GET", "/header") { Headers = headers });

        Assert.Equal((201, "/tenants/a"), (response.Status, response.Headers["location"]));
    }

    [Fact]
    public async Task A_parameter_that_cannot_be_bound_fails_the_load()
    {
        await Loading.FailsAsync<Takes<ClaimsPrincipal, int>>("a route has no ClaimsPrincipal");
        await Loading.FailsAsync<Takes<HttpContext, int>>("a route has no HttpContext");
        await Loading.FailsAsync<Takes<SelfBound, int>>("BindAsync is not supported");
        await Loading.FailsAsync<Takes<ILogger, int>>("ILogger cannot be constructed");
        await Loading.FailsAsync<Takes<ModuleHost, int>>("cannot read 'first' from the body");
        await Loading.FailsAsync<Takes<List<(int, int)>, int>>("has no property that a request can set");
        await Loading.FailsAsync<Takes<Change, Plan>>("'first' is the body already");
        await Loading.FailsAsync<BodyOfGet>("reads a body only with [FromBody]");
        await Loading.FailsAsync<Grouped>("AsParametersAttribute is not supported");
        await Loading.FailsAsync<DroppedHeader>("the header 'date' is not passed to modules");
    }

    private sealed class Change
    {
        [Range(0, 100)]
        public long MaxBytes { get; set; }

        public bool Approved { get; private set; }

        public override string ToString() => $"{MaxBytes} {Approved}";
    }

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
    private sealed record Plan(string PoolName, Change? Change, TimeSpan? Delay, Tier Tier = Tier.Hot, string Owner = "nobody");

    private sealed record Defaults(Guid Id = default, Tier? Tier = Tier.Hot, double FillRatio = double.NaN);

    private sealed record SelfBound(string User)
    {
        public static ValueTask<SelfBound> BindAsync(HttpContext context) => new(new SelfBound(context.TraceIdentifier));
    }

    [JsonConverter(typeof(WrapperConverter))]
    private sealed record Wrapper(Change? Inner);

    private sealed class WrapperConverter : JsonConverter<Wrapper>
    {
        public override Wrapper Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonSerializer.Deserialize<Change>(ref reader, options));

        public override void Write(Utf8JsonWriter writer, Wrapper value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value.Inner, options);
    }

    private sealed class Bound : MgrModule
    {
        [ModuleRoute("PUT", "/read/{Id}")]
        public static string Read(RouteRequest request, int id = -1, bool dryRun = false) => $"{id} {dryRun} {request.ReadJson<Change>()}";

        [ModuleRoute("PUT", "/change")]
        public static string Optional(Change? change) => change?.ToString() ?? "none";

        [ModuleRoute("PUT", "/ids")]
        public static int Sum([FromBody] int[] ids) => ids.Sum();

        [ModuleRoute("PUT", "/plan")]
        public static string Strict(Plan plan) => plan.PoolName;

        [ModuleRoute("PUT", "/defaults")]
        public static double Ratio(Defaults defaults) => defaults.FillRatio;

        [ModuleRoute("PUT", "/copied")]
        public static string Copied(ReadOnlyCollection<Change> changes) => $"{changes[0]}";

        [ModuleRoute("PUT", "/wrapped")]
        public static string Wrapped(Wrapper wrapper) => $"{wrapper.Inner}";

        [ModuleRoute("GET", "/header")]
        public static IResult Header([FromHeader(Name = "X-Module-Place")] string place) => Results.Created(place, null);
    }

    private sealed class Takes<TFirst, TSecond> : MgrModule
    {
        [ModuleRoute("PUT", "/")]
        public static string Put(TFirst first, TSecond second) => $"{first} {second}";
    }

    private sealed class BodyOfGet : MgrModule
    {
        [ModuleRoute("GET", "/")]
        public static long Get(Change change) => change.MaxBytes;
    }

    private sealed class Grouped : MgrModule
    {
        [ModuleRoute("PUT", "/")]
        public static long Put([AsParameters] Change change) => change.MaxBytes;
    }

    private sealed class DroppedHeader : MgrModule
    {
        [ModuleRoute("GET", "/")]
        public static DateTime? Get([FromHeader] DateTime? date) => date;
    }
}
