using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>ASP.NET Core binds generated requests in camelCase. A module must get the same values, however the names are spelled.</summary>
public sealed class MinimalApiTests
{
    private const int Cases = 300;

    private static readonly JsonNamingPolicy[] Spellings =
        [JsonNamingPolicy.CamelCase, JsonNamingPolicy.SnakeCaseLower, JsonNamingPolicy.SnakeCaseUpper, JsonNamingPolicy.KebabCaseLower];

    private static readonly Dictionary<string, string[]> QueryValues = new()
    {
        ["DryRun"] = ["true", "False", "maybe"],
        ["MaxCount"] = ["7", "-1", "0", "1.5", "99999999999"],
        ["OsdIds"] = ["1", "2", "3", "x"],
        ["NotBefore"] = ["2026-01-31T10:00:00%2B02:00", "2026-01-31", "never"],
        ["MinVersion"] = ["16.2", "20.2.4", "16"],
        ["UnitPrice"] = ["1.5", "-2", "cheap"],
        ["PageSize"] = ["10"],
        ["Renamed"] = ["20"],
        ["PoolId"] = ["4"],
    };

    [Fact]
    public Task A_body_is_bound_as_in_a_minimal_API() =>
        CompareAsync(Quotas.Set, "PUT", "/quota", static (random, spell) => ("", GenerateBody(random, spell, depth: 0).ToJsonString()));

    [Fact]
    public Task A_path_and_a_query_are_bound_as_in_a_minimal_API() => CompareAsync(Quotas.Find, "GET", "/pools/3", static (random, spell) =>
    {
        // One spelling per name, because the order of a list is defined only within one spelling.
        var names = QueryValues.Keys.ToDictionary(static name => name, spell);
        var pairs = random.GetItems([.. QueryValues.Keys], random.Next(5))
            .Select(name => $"{names[name]}={random.GetItems(QueryValues[name], 1)[0]}");
        return ("?" + string.Join('&', pairs), "");
    });

    private static async Task CompareAsync(
        Delegate handler, string method, string path, Func<Random, Func<string, string>, (string Query, string Body)> generate)
    {
        await using var host = await FakeModuleHost.StartAsync<Quotas>();
        await using var services = new ServiceCollection().AddLogging().BuildServiceProvider();
        var options = new RequestDelegateFactoryOptions
        {
            RouteParameterNames = ["PoolID"],
            DisableInferBodyFromParameters = method == "GET",
        };
        var minimalApi = RequestDelegateFactory.Create(handler, options).RequestDelegate;
        var spelling = new Random(0);
        var accepted = 0;
        for (var seed = 0; seed < Cases; seed++)
        {
            var camel = generate(new Random(seed), JsonNamingPolicy.CamelCase.ConvertName);
            var mixed = generate(new Random(seed), name => spelling.GetItems(Spellings, 1)[0].ConvertName(name));
            var expected = await SendAsync(minimalApi, services, camel.Query, camel.Body);

            var response = await host.RequestAsync(method, path + mixed.Query, mixed.Body);

            Assert.Equal((mixed, expected), (mixed, (response.Status, response.Status == 200 ? response.Text : "")));
            accepted += response.Status == 200 ? 1 : 0;
        }

        Assert.InRange(accepted, Cases / 5, Cases * 19 / 20);
        Assert.Empty(host.Declarations["warnings"]!.AsArray());
    }

    private static async Task<(int, string)> SendAsync(RequestDelegate handle, IServiceProvider services, string query, string body)
    {
        using var output = new MemoryStream();
        var context = new DefaultHttpContext { RequestServices = services, Response = { Body = output } };
        context.Features.Set<IHttpRequestBodyDetectionFeature>(new HasBody());
        context.Request.RouteValues["PoolID"] = "3";
        context.Request.QueryString = new QueryString(query);
        context.Request.ContentType = "application/json";
        context.Request.Body = new MemoryStream(Encoding.UTF8.GetBytes(body));
        await handle(context);
        return (context.Response.StatusCode, Encoding.UTF8.GetString(output.ToArray()));
    }

    private static JsonObject GenerateBody(Random random, Func<string, string> spell, int depth)
    {
        string[] numbers = ["1", "2", "3", "-4", "5", "6", "\"7\"", "2000000000000", "1.5", "null"];
        string[] flat = ["MaxBytes", "InitOnly", "PrivateSet", "InternalSet", "GetOnly", "OptedIn", "OptedOut", "OwnName", "NoSuchName"];
        string[] names = depth < 2 ? [.. flat, "NextOne", "AllParts", "ByName", "SoftLimit", "FixedList"] : flat;
        JsonNode? Number() => JsonNode.Parse(random.GetItems(numbers, 1)[0]);
        var body = new JsonObject();
        foreach (var name in random.GetItems(names, random.Next(6)).Distinct())
        {
            body[spell(name)] = name switch
            {
                "NextOne" => GenerateBody(random, spell, depth + 1),
                "AllParts" => new JsonArray(GenerateBody(random, spell, depth + 1)),
                "ByName" => new JsonObject { ["maxBytes"] = GenerateBody(random, spell, depth + 1), ["max_bytes"] = new JsonObject() },
                "SoftLimit" => new JsonObject { ["$type"] = "timed", [spell("GraceDays")] = Number() },
                "FixedList" => new JsonArray(Number()),
                _ => Number(),
            };
        }

        return body;
    }

    [JsonDerivedType(typeof(TimedLimit), "timed")]
    internal abstract record Limit;

    internal sealed record TimedLimit(int GraceDays) : Limit;

    internal sealed class Quota
    {
        public long MaxBytes { get; set; }

        public int? InitOnly { get; init; }

        public int PrivateSet { get; private set; }

        public int InternalSet { get; internal set; }

        public int GetOnly { get; }

        [JsonInclude]
        public int OptedIn { get; private set; }

        [JsonIgnore]
        public int OptedOut { get; set; }

        [JsonPropertyName("ownName")]
        public int Renamed { get; set; }

        public int Computed => OptedOut;

        public Quota? NextOne { get; set; }

        public List<Quota>? AllParts { get; set; }

        public Dictionary<string, Quota>? ByName { get; set; }

        public Limit? SoftLimit { get; set; }

        public List<int> FixedList { get; } = [];
    }

    internal sealed class Quotas : MgrModule
    {
        [ModuleRoute("PUT", "/quota")]
        public static string Set(Quota quota) => JsonSerializer.Serialize(quota);

        [ModuleRoute("GET", "/pools/{PoolID}")]
        public static string Find(
            int[]? osdIds, DateTime? notBefore, Version? minVersion, decimal? unitPrice, [FromQuery(Name = "pageSize")] int? renamed,
            int poolId = -1, bool dryRun = false, int maxCount = 5) =>
            $"{string.Join(',', osdIds ?? [])} {notBefore:O} {minVersion} {unitPrice} {renamed} {poolId} {dryRun} {maxCount}";
    }

    private sealed class HasBody : IHttpRequestBodyDetectionFeature
    {
        public bool CanHaveBody => true;
    }
}
