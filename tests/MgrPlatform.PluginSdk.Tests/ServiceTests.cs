using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc.ModelBinding;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>What a module registers in ConfigureServices either works or is reported.</summary>
public sealed class ServiceTests
{
    [Fact]
    public async Task A_class_of_options_is_declared_and_follows_the_stored_values()
    {
        await using var host = await FakeModuleHost.StartAsync<Configured>(static setup => setup.Options["max_pools"] = "7");

        await host.SetOptionAsync("max_pools", "8");
        Assert.Equal("7 8", (await host.RequestAsync("GET", "/limits")).Text);

        await host.SetOptionAsync("max_pools", "0");
        await Assert.ThrowsAsync<ModuleCallException>(() => host.RequestAsync("GET", "/limits"));

        await host.SetOptionAsync("max_pools", null);
        Assert.Equal("7 10", (await host.RequestAsync("GET", "/limits")).Text);
        Assert.Equal(10, (int)Assert.Single(host.Declarations["options"]!.AsArray())!["default"]!);
        Assert.Empty(host.Declarations["warnings"]!.AsArray());
    }

    [Fact]
    public async Task ValidateOnStart_stops_a_module()
    {
        var error = await Assert.ThrowsAsync<ModuleCallException>(
            static () => FakeModuleHost.StartAsync<Working>(static setup => setup.Options["max_pools"] = "0"));

        Assert.Contains("MaxPools must be between 1 and 100", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_HttpClient_causes_no_warning_or_note()
    {
        await using var host = await FakeModuleHost.StartAsync<Scoped>(
            static setup => setup.ConfigureServices = static services => services.AddHttpClient());

        Assert.Empty(Subjects(host.Declarations["warnings"]));
        Assert.Empty(Subjects(host.Declarations["notes"]));
    }

    [Fact]
    public async Task ServeAsync_runs_a_BackgroundService_until_the_module_stops()
    {
        await using var host = await FakeModuleHost.StartAsync<Working>();
        await host.UntilAsync(static host => !host.Log.IsEmpty);

        await host.StopAsync();

        Assert.Equal(["started", "stopped"], host.Log.Select(static line => line.Message));
    }

    [Fact]
    public async Task JSON_options_apply_to_routes()
    {
        var (body, expected) = ("""{"maxBytes": 5,}""", """{"max-bytes":5}""");
        await using var host = await FakeModuleHost.StartAsync<Configured>();

        Assert.Equal(expected, (await host.RequestAsync("PUT", "/quota", body)).Text);
        Assert.Equal(expected, (await host.RequestAsync("PUT", "/quota?kind=result", body)).Text);
        Assert.Equal(expected, (await host.RequestAsync("PUT", "/quota?kind=response", body)).Text);
        Assert.Equal($"[{expected}]", (await host.RequestAsync("PUT", "/quota?kind=sequence", body)).Text);
        Assert.Equal("""[{"max_bytes":5}]""", (await host.RequestAsync("PUT", "/quota?kind=table", body)).Text);
    }

    [Fact]
    public async Task A_route_gets_services_from_a_scope_of_its_own_and_never_from_the_body()
    {
        await using var host = await FakeModuleHost.StartAsync<Scoped>();

        await host.RequestAsync("PUT", "/");
        var response = await host.RequestAsync("PUT", "/?region=x", """{"is_closed": true}""");

        Assert.Equal("eu False", response.Text);
        Assert.Equal([true, true], host.Module.Sessions.Select(static session => session.IsClosed));
    }

    [Fact]
    public async Task Each_ignored_convention_is_named()
    {
        await using var host = await FakeModuleHost.StartAsync<Ignoring>(static setup => setup.ConfigureServices = static services =>
            services.AddCors().AddModuleOptions<Limits>().Services.AddModuleOptions<Session>());

        Assert.Equal(
            [
                "Account.Age is a field",
                "Account.IsAdmin has BindNeverAttribute",
                "Ignoring registers parts of ASP.NET Core",
                "Ignoring.Add has AdminOnlyAttribute",
                "Ignoring.ConfigureServices is never called",
                "Ignoring.Find has no parameter for {id}",
                "Ignoring.Find has two parameters that are spellings of 'user_name'",
                "Ignoring.Stop reads the list 'ids' from the query",
                "Limits has validation attributes",
                "Session has no option",
            ],
            Subjects(host.Declarations["warnings"]));
        Assert.Empty(Subjects(host.Declarations["notes"]));
    }

    private static IEnumerable<string> Subjects(JsonNode? messages) =>
        (messages?.AsArray() ?? []).Select(static text => $"{text}".Split(',', ';')[0]).Order(StringComparer.Ordinal);

    internal sealed record Quota(long MaxBytes);

    internal sealed class Limits
    {
        [ModuleOption]
        [Range(1, 100)]
        public int MaxPools { get; set; } = 10;
    }

    internal sealed class Configured(IOptions<Limits> limits) : MgrModule
    {
        private readonly int _first = limits.Value.MaxPools;

        public static void ConfigureServices(IServiceCollection services)
        {
            services.AddModuleOptions<Limits>().Validate(static limits => limits.MaxPools > 0).ValidateOnStart();
            services.ConfigureHttpJsonOptions(static json =>
            {
                json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.KebabCaseLower;
                json.SerializerOptions.AllowTrailingCommas = true;
            });
        }

        [ModuleRoute("PUT", "/quota")]
        public static object Echo(Quota quota, string? kind) => kind switch
        {
            "result" => Results.Ok(quota),
            "response" => new RouteResponse(201, quota),
            "sequence" => AsyncEnumerable.Repeat(quota, 1),
            "table" => ResultTable.Of([quota]).Number("max_bytes", static row => row.MaxBytes),
            _ => quota,
        };

        [ModuleRoute("GET", "/limits")]
        public string Show(IOptionsMonitor<Limits> current) => $"{_first} {current.CurrentValue.MaxPools}";
    }

    private sealed class Worker(ILogger<Worker> logger) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            logger.LogInformation("started");
            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            logger.LogInformation("stopped");
        }
    }

    private sealed class Working(Worker worker) : MgrModule
    {
        public static void ConfigureServices(IServiceCollection services) =>
            services.AddSingleton<Worker>().AddModuleOptions<Limits>().ValidateDataAnnotations().ValidateOnStart();

        protected override async Task ServeAsync(CancellationToken cancellationToken)
        {
            await worker.StartAsync(cancellationToken);
            await worker.ExecuteTask!;
        }
    }

    private sealed class Session : IDisposable
    {
        public bool IsClosed { get; set; }

        public void Dispose() => IsClosed = true;
    }

    private sealed class Scoped : MgrModule
    {
        public HashSet<Session> Sessions { get; } = [];

        public static void ConfigureServices(IServiceCollection services) => services.AddScoped<Session>().AddKeyedSingleton("home", "eu");

        [ModuleRoute("PUT", "/")]
        public string Use(Session session, [FromKeyedServices("home")] string region)
        {
            Sessions.Add(session);
            return $"{region} {session.IsClosed}";
        }
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class AdminOnlyAttribute : AuthorizeAttribute;

    private sealed class Account
    {
        public int Age = 1;

        [BindNever]
        public bool IsAdmin { get; set; }
    }

    private sealed class Ignoring(TimeProvider time) : MgrModule
    {
        [AdminOnly]
        [ModuleRoute("POST", "/accounts")]
        public static int Add(Account account) => account.Age;

        [ModuleRoute("GET", "/accounts/{id}")]
        public static string Find(string? userName, string? username) => userName + username;

        [ModuleRoute("POST", "/stop")]
        public static int? Stop(int[]? ids) => ids?.Length;

        public void ConfigureServices(IServiceCollection services) => services.AddSingleton(time);
    }
}
