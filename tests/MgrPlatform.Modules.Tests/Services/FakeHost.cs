using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Metrics;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Features.Schedules;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Tests.Lifecycle;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Modules.Tests.Services;

/// <summary>Agents with scripted runs over a cluster in memory and a clock that stands: no child is started.</summary>
internal sealed class FakeHost : IRuntime, IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-calls-").FullName;
    private readonly ServiceProvider _services;
    private readonly Dictionary<string, Action<FakeRunner.Call>> _scripts = new(StringComparer.Ordinal);

    public FakeHost(RadosLogin? rados = null)
    {
        var options = new ModuleHostOptions
        {
            StateDirectory = Path.Combine(_folder, "state"),
            SdkDirectory = _folder,
            Rados = rados,
            InlineDocumentBytes = 100
        };
        _services = TestModuleHost.Services(options, Backend, Time).AddSingleton<Func<RunnerStart, IRuntime>>(_ => _ => this)
            .BuildServiceProvider();
        _ = Get<Hosting.ModuleHost>(); // It registers the features. Its loop is not started.
    }

    public MemoryBackend Backend { get; } = new();

    public ManualTimeProvider Time { get; } = new();

    /// <summary>Called before each run is started, on the agent's loop; may throw.</summary>
    public Action? Starting { get; set; }

    public string? MissingRuntime { get; set; }

    /// <summary>Whether the runners that start from now on use frames.</summary>
    public bool HasFrames { get; set; }

    public static ModuleDeclarations Declare(JsonElement json) =>
        DeclarationReader.Read(json, [ScheduleDeclaration.Section, MetricDeclaration.Section, RouteDeclaration.Section]);

    public T Get<T>()
        where T : notnull => _services.GetRequiredService<T>();

    public ModuleAgent Add(string name, PluginCapabilities? capabilities = null, string directory = "/nowhere")
    {
        var manifest = new PluginManifest(
            name, "1", "", PluginLanguage.Python, null, null, false, false, capabilities ?? new PluginCapabilities(), new PluginLimits());
        var agent = Get<AgentFactory>().Create(name, new Plugin(name, $"{directory}/{name}", manifest, null, 1));
        Get<ModuleDirectory>().Add(agent);
        return agent;
    }

    /// <summary>A module that runs; the script answers what is sent to it after <c>initialize</c> and <c>start</c>.</summary>
    public async Task<ModuleAgent> RunAsync(
        string name, string declarations, Action<FakeRunner.Call> script, PluginCapabilities? capabilities = null)
    {
        var agent = Add(name, capabilities);
        _scripts[name] = call =>
        {
            switch (call.Method)
            {
                case "initialize":
                    call.Reply(declarations);
                    break;
                case "start" or "shutdown" or "ping":
                    call.Reply("{}");
                    break;
                default:
                    script(call);
                    break;
            }
        };
        agent.Post(new ModuleInput.Enabled());

        // The state 'running' begins earlier, while calls are still held. A test could then change its script before its call arrives.
        await Eventually.SeeAsync(() => agent.Current?.Phase, static phase => phase == RunPhase.Serving, "serving", CancellationToken.None);
        return agent;
    }

    public async Task UntilAsync(ModuleAgent agent, ModuleState state)
    {
        using var limit = new CancellationTokenSource(WaitTimeout);
        await Get<HostSignals>().WhenAsync(() => agent.State == state, limit.Token);
    }

    /// <summary>A call of the module to the host, and the result as it goes over the wire.</summary>
    public async Task<JsonNode> CallAsync(ModuleAgent caller, string method, string parameters, int run = 1)
    {
        var calls = new ModuleCalls(Get<FeatureRegistry>(), caller, caller.Plugin!, run);
        var reply = await calls.CallAsync(method, JsonElement.Parse(parameters), CancellationToken.None);
        calls.OnResponseSent(method, JsonElement.Parse(parameters));
        using var buffer = new MemoryStream();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            reply.WriteTo(writer);
        }

        return JsonNode.Parse(buffer.ToArray())!;
    }

    public string? FindObstacle(RunnerStart start) => MissingRuntime;

    public Task<IRunner> StartAsync(RunnerStart start, CancellationToken cancellationToken)
    {
        Starting?.Invoke();
        return Task.FromResult<IRunner>(new FakeRunner { Script = _scripts[start.Plugin.Name], TakesStreams = HasFrames });
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var agent in Get<ModuleDirectory>().All)
        {
            agent.Current?.Runner.Kill("the test is over");
            await agent.DisposeAsync();
            Get<ModuleDirectory>().Remove(agent);
        }

        await _services.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
