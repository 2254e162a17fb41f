using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using static MgrPlatform.PluginSdk.Tests.MountCalls;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class MountLifeCycleTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_mount_declares_only_what_its_attribute_sets()
    {
        await using var host = await FakeModuleHost.StartAsync<Declaring>(static setup => setup.IsStandby = true);

        Assert.Equal(
            """[{"path":"/","desc":""},{"path":"/app","desc":"Items","read_perm":"rw","write_perm":"admin","max_body_bytes":9,"""
                + """ "body_headers":["Content-Range"],"openapi":"/v1.json"}]""".Trim(),
            host.Declarations["mounts"]!.ToJsonString());
        Assert.True((bool)host.Declarations["serve"]!);
        Assert.Contains("Root has AuthorizeAttribute, which is ignored", $"{host.Declarations["warnings"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_declaration_fails_the_load()
    {
        await Loading.FailsAsync<Mistaken>("declare it as 'WebApplication Map(WebApplicationBuilder builder)'");
        await Loading.FailsAsync<Mistaken>("is a second application at '/app'");
    }

    [Fact]
    public async Task A_standby_does_not_create_the_application()
    {
        await using var host = await FakeModuleHost.StartAsync<Service>(static setup => setup.IsStandby = true);

        await RequireTryAgainAsync(host);
        await host.StopAsync();

        Assert.Equal(["module stopped"], host.Module.Events);
    }

    [Fact]
    public async Task The_start_includes_the_hosted_services_which_stop_before_the_module()
    {
        await using var host = await FakeModuleHost.StartAsync<Service>();
        var started = host.CallAsync("await_mounts", [], Token);

        await host.Module.Starting.Task.WaitAsync(Limit, Token);
        await RequireTryAgainAsync(host);
        Assert.False(started.IsCompleted);
        host.Module.MayStart.SetResult();
        await started;
        await host.TextAsync("/");
        await host.StopAsync();

        Assert.Equal(["created", "started", "request", "stopped", "module stopped"], host.Module.Events);
        Assert.False(host.ServeEnded);
        await RequireTryAgainAsync(host);
    }

    [Fact]
    public async Task A_failed_start_is_a_failure_of_serve()
    {
        await using var host = await FakeModuleHost.StartAsync<Service>();

        host.Module.MayStart.SetException(new FormatException("no database"));

        await host.UntilAsync(static host => host.ServeEnded);
        await RequireTryAgainAsync(host);
        Assert.Contains("no database", host.ServeError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shutdown_cancels_the_start()
    {
        await using var host = await FakeModuleHost.StartAsync<Service>();

        await host.Module.Starting.Task.WaitAsync(Limit, Token);
        await host.StopAsync();

        await RequireTryAgainAsync(host);
        Assert.False(host.ServeEnded);
    }

    [Fact]
    public async Task A_handler_that_outlasts_half_of_the_timeout_is_aborted_and_the_module_still_shuts_down()
    {
        await using var host = await FakeModuleHost.StartAsync<Service>();
        host.Module.MayStart.SetResult();
        var reply = await host.GetAsync("/forever");

        await host.CallAsync("shutdown", new JsonObject { ["deadline_ms"] = 4000 }, Token);

        await Assert.ThrowsAsync<IOException>(reply.ReadAsync);
        Assert.Contains("module stopped", host.Module.Events);
        Assert.Contains(host.Log, static line => line.Message == "A mounted application did not stop within 2 s");
    }

    [Theory]
    [InlineData("run", "remove the call of Run or Start")]
    [InlineData("kestrel", "do not call UseKestrel")]
    [InlineData("options", "move that call to the module's ConfigureServices")]
    [InlineData("null", "returned null")]
    [InlineData("stop", "has stopped itself")]
    public async Task A_mistake_in_the_application_is_explained(string mistake, string advice)
    {
        await using var host = await FakeModuleHost.StartAsync<Failing>(setup => setup.Options["mistake"] = mistake);

        await host.UntilAsync(static host => host.ServeEnded);

        Assert.Contains(advice, host.ServeError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_application_has_the_services_options_folder_and_log_of_the_module()
    {
        await using var host = await FakeModuleHost.StartAsync<Integrated>(static setup => setup.Options["max_pools"] = "3");

        Assert.Equal("3 3", await host.TextAsync("/options"));
        await host.SetOptionAsync("max_pools", "4");
        Assert.Equal("4 4", await host.TextAsync("/options"));
        Assert.Equal($"Production {AppContext.BaseDirectory} watchers: 0 NoLifetime", await host.TextAsync("/environment"));
        Assert.Equal("True", await host.TextAsync("/module"));
        Assert.Equal("module_under_test", await host.TextAsync("/protected"));
        Assert.Single(Directory.GetFiles(Path.Combine(host.Module.Host.Identity.DataDirectory, "data-protection-keys")));
        Assert.Equal(["from the application"], host.Log.Select(static line => line.Message));
    }

    private static async Task RequireTryAgainAsync(FakeModuleHost<Service> host)
    {
        var error = await Assert.ThrowsAsync<ModuleCallException>(
            () => host.SendRouteAsync(MountCalls.Request("/"), MessageBody.Empty, Token));
        Assert.Equal((-ErrorCode.TryAgain, null), (error.Errno, error.Traceback));
    }

    internal sealed class Declaring : MgrModule
    {
        [Authorize]
        [ModuleMount("/")]
        public static WebApplication Root(WebApplicationBuilder builder) => builder.Build();

        [ModuleMount(
            "/app", Description = "Items", ReadPermission = "rw", WritePermission = "admin", MaxBodyBytes = 9,
            BodyHeaders = ["Content-Range"], OpenApi = "/v1.json")]
        public static ValueTask<WebApplication> ItemsAsync(WebApplicationBuilder builder) => new(builder.Build());
    }

    internal sealed class Mistaken : MgrModule
    {
        [ModuleMount("/other")]
        public static void Map(WebApplication app) => app.MapGet("/", static () => "");

        [ModuleMount("/app")]
        public static WebApplication First(WebApplicationBuilder builder) => builder.Build();

        [ModuleMount("/app")]
        public static WebApplication Second(WebApplicationBuilder builder) => builder.Build();
    }

    internal sealed class Service : MgrModule, IHostedService
    {
        public ConcurrentQueue<string> Events { get; } = [];

        public TaskCompletionSource Starting { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource MayStart { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        [ModuleMount("/app")]
        public async Task<WebApplication> MountAsync(WebApplicationBuilder builder)
        {
            await Task.Yield();
            Events.Enqueue("created");
            builder.Services.AddSingleton<IHostedService>(this);
            var app = builder.Build();
            app.MapGet("/", () => Events.Enqueue("request"));
            app.MapGet("/forever", static async (HttpResponse response, CancellationToken aborted) =>
            {
                await response.Body.FlushAsync(aborted);
                await Task.Delay(Timeout.Infinite, aborted);
            });
            return app;
        }

        public async Task StartAsync(CancellationToken cancellationToken)
        {
            Starting.SetResult();
            await MayStart.Task.WaitAsync(cancellationToken);
            Events.Enqueue("started");
        }

        public async Task StopAsync(CancellationToken cancellationToken)
        {
            await Task.Yield();
            Events.Enqueue("stopped");
        }

        protected override Task ShutdownAsync(CancellationToken cancellationToken)
        {
            Events.Enqueue("module stopped");
            return Task.CompletedTask;
        }
    }

    internal sealed class Failing : MgrModule
    {
        [ModuleOption]
        public string Mistake { get; set; } = "";

        [ModuleMount("/app")]
        public WebApplication Mount(WebApplicationBuilder builder)
        {
            if (Mistake == "kestrel")
            {
                builder.WebHost.UseKestrel().UseUrls("http://127.0.0.1:0");
            }
            else if (Mistake == "options")
            {
                builder.Services.AddModuleOptions<Limits>();
            }

            var app = builder.Build();
            app.Lifetime.ApplicationStarted.Register(app.Lifetime.StopApplication);
            if (Mistake == "run")
            {
                app.Run();
            }

            return Mistake == "null" ? null! : app;
        }
    }

    internal sealed class Limits
    {
        [ModuleOption]
        public int MaxPools { get; set; } = 10;
    }

    internal sealed class Integrated : MgrModule
    {
        public static void ConfigureServices(IServiceCollection services) => services.AddModuleOptions<Limits>();

        [ModuleMount("/app")]
        public WebApplication Mount(WebApplicationBuilder builder)
        {
            builder.Services.AddDataProtection();
            var watchers = builder.Configuration.Sources.OfType<FileConfigurationSource>().Count(static file => file.ReloadOnChange);
            var app = builder.Build();
            app.Logger.LogInformation("from the application");
            app.MapGet("/options", static (IOptionsMonitor<Limits> monitor, IOptionsSnapshot<Limits> snapshot) =>
                $"{monitor.CurrentValue.MaxPools} {snapshot.Value.MaxPools}");
            app.MapGet("/environment", (IHostEnvironment environment, IHostLifetime lifetime) =>
                $"{environment.EnvironmentName} {environment.ContentRootPath} watchers: {watchers} {lifetime.GetType().Name}");
            app.MapGet("/module", (Integrated module, ModuleHost host) => $"{module == this && host == Host}");
            app.MapGet("/protected", static (IOptions<DataProtectionOptions> options) => options.Value.ApplicationDiscriminator);
            return app;
        }
    }
}
