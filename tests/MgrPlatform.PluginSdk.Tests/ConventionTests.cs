using System.ComponentModel.DataAnnotations;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>The conventions of ASP.NET Core: services, results, validation and asynchronous sequences.</summary>
public sealed class ConventionTests
{
    [Fact]
    public async Task A_constructor_gets_services_that_are_disposed_with_the_run()
    {
        var time = new ManualTimeProvider();
        Ledger ledger;
        await using (var host = await FakeModuleHost.StartAsync<Shop>(setup => setup.Time = time))
        {
            ledger = host.Module.Ledger;
            await host.RequestAsync("POST", "/orders", """{"lines": []}""");

            Assert.Same(time, ledger.Time);
            Assert.Same(host.Module.Host, ledger.Host);
            Assert.Equal("Ordered", Assert.Single(host.Log).Message);
            Assert.Empty(host.Declarations["warnings"]!.AsArray());
            Assert.Equal(0, ledger.Disposals);
        }

        Assert.Equal(1, ledger.Disposals);
    }

    [Fact]
    public Task A_missing_service_is_named() => Loading.FailsAsync<Failing>("needs the service Ledger; register it in");

    [Fact]
    public Task A_forgotten_static_is_named() => Loading.FailsAsync<NotStatic>("make ConfigureServices static");

    [Fact]
    public async Task Services_are_disposed_if_the_constructor_fails()
    {
        var ledger = new Ledger(null!, TimeProvider.System);

        await Loading.FailsAsync<Failing>("no stock", setup => setup.ConfigureServices = services => services.AddSingleton(_ => ledger));

        Assert.Equal(1, ledger.Disposals);
    }

    [Theory]
    [InlineData("/results/missing", 404, """{"error_text":"none"}""")]
    [InlineData("/results/text", 200, "a,b")]
    [InlineData("/results/stream", 200, "abc")]
    [InlineData("/results/sequence", 200, """[{"item_count":1}]""")]
    [InlineData("/results/table", 200, """[{"name":"a"}]""")]
    [InlineData("/results/problem", 409, """{"type":"t","title":"Conflict","status":409,"detail":"busy"}""")]
    [InlineData("/results/other", 204, "")]
    [InlineData("/typed/1", 200, """{"item_count":1}""")]
    [InlineData("/typed/0", 404, "")]
    [InlineData("/lines?count=2", 200, """[{"item_count":1},{"item_count":2}]""")]
    [InlineData("/lines", 200, "[]")]
    [InlineData("/lines?count=9999999999", 400, """{"error":"The field count must be between 0 and 100."}""")]
    public async Task A_route_responds_as_in_ASP_NET(string path, int status, string body)
    {
        await using var host = await FakeModuleHost.StartAsync<Shop>();

        var response = await host.RequestAsync("GET", path);

        Assert.Equal((status, body), (response.Status, response.Text));
    }

    [Fact]
    public async Task A_result_keeps_its_headers()
    {
        await using var host = await FakeModuleHost.StartAsync<Shop>();

        var headers = (await host.RequestAsync("POST", "/orders", """{"lines": []}""")).Headers;

        Assert.Equal(("/orders/1", "application/json; charset=utf-8"), (headers["location"], headers["content-type"]));
    }

    [Theory]
    [InlineData("""{"lines": [{"item_count": 1}, {"item_count": 0}]}""", "$.lines[1].item_count must be between 1 and 9")]
    [InlineData("""{"lines": [], "note": "too long"}""", "$.note must be a string with a maximum length of 4")]
    [InlineData("""{"lines": [], "note": "rush"}""", "a rush order needs a line")]
    public async Task An_invalid_body_gets_status_400(string body, string message)
    {
        await using var host = await FakeModuleHost.StartAsync<Shop>();

        var response = await host.RequestAsync("POST", "/orders", body);

        Assert.Equal(400, response.Status);
        Assert.Contains(message, response.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 0, """[{"item_count":1}]""", "")]
    [InlineData(500, -22, "", "The field count must be between 0 and 100.")]
    public async Task A_command_validates_its_arguments_and_collects_a_sequence(int count, int code, string output, string status)
    {
        await using var host = await FakeModuleHost.StartAsync<Shop>();

        var reply = await host.CommandAsync("lines", new() { ["count"] = count }, "json");

        Assert.Equal((code, output, status), (reply.Code, reply.Output, reply.Status));
    }

    [Theory]
    [InlineData("/endless")]
    [InlineData("/results/endless")]
    public async Task An_endless_sequence_fails_at_the_reply_limit(string path)
    {
        await using var host = await FakeModuleHost.StartAsync<Shop>();

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => host.RequestAsync("GET", path));

        Assert.Contains("larger than 16777216 bytes", error.Message, StringComparison.Ordinal);
    }

    internal sealed record Line([Range(1, 9)] int ItemCount);

    internal sealed record Order(List<Line> Lines) : IValidatableObject
    {
        [StringLength(4)]
        public string? Note { get; init; }

        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
            Note == "rush" && Lines.Count == 0 ? [new ValidationResult("a rush order needs a line")] : [];
    }

    internal sealed record Ledger(ModuleHost Host, TimeProvider Time) : IDisposable
    {
        public int Disposals { get; private set; }

        public void Dispose() => Disposals++;
    }

    internal sealed class Shop(Ledger ledger, ILogger<Shop> logger) : MgrModule
    {
        public Ledger Ledger => ledger;

        public static void ConfigureServices(IServiceCollection services) => services.AddSingleton<Ledger>();

        [ModuleCommand("lines")]
        [ModuleRoute("GET", "/lines")]
        public static async IAsyncEnumerable<Line> LinesAsync([Range(0, 100)] long count = -1)
        {
            for (var i = 1; i <= count; i++)
            {
                await Task.Yield();
                yield return new Line(i);
            }
        }

        [ModuleRoute("GET", "/endless")]
        public static IAsyncEnumerable<string> EndlessAsync() => AsyncEnumerable.Repeat(new string('x', 10_000), int.MaxValue);

        [ModuleRoute("GET", "/typed/{id}")]
        public static Results<Ok<Line>, NotFound> Find(int id) => id > 0 ? TypedResults.Ok(new Line(id)) : TypedResults.NotFound();

        [ModuleRoute("GET", "/results/{kind}")]
        public static IResult Respond(string kind) => kind switch
        {
            "missing" => Results.NotFound(new { ErrorText = "none" }),
            "text" => Results.Text("a,b", "text/csv"),
            "stream" => Results.Stream(new MemoryStream("abc"u8.ToArray())),
            "sequence" => Results.Ok(LinesAsync(1)),
            "endless" => Results.Ok(EndlessAsync()),
            "table" => Results.Ok(ResultTable.Of(["a"]).Text("name", static name => name)),
            "problem" => Results.Problem("busy", statusCode: 409, type: "t"),
            _ => Results.NoContent(),
        };

        [ModuleRoute("POST", "/orders")]
        public IResult Add(RouteRequest request)
        {
            logger.LogDebug("Below the log level");
            logger.LogInformation("Ordered");
            return Results.Created("/orders/1", request.ReadJson<Order>());
        }
    }

    private sealed class Failing : MgrModule
    {
        public Failing(Ledger ledger) => throw new InvalidOperationException($"no stock in {ledger}");
    }

    private sealed class NotStatic(Ledger ledger) : MgrModule
    {
        public void ConfigureServices(IServiceCollection services) => services.AddSingleton(ledger);
    }
}
