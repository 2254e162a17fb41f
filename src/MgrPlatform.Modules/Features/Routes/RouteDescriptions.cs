using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>
/// <c>module routes</c>, from which <c>rest</c> builds OpenAPI documents. A run describes its routes when it is first asked, and not in
/// its declarations, so that the work delays no reload and changes no stored format.
/// </summary>
internal sealed class RouteDescriptions(HostEnvironment env, ModuleDirectory modules) : IHostFeature
{
    private const int MaxLength = 2 << 20;
    private const int MaxDepth = 48; // The documents that contain it must stay within the 64 levels that JSON readers allow.

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly ConditionalWeakTable<ModuleRun, string> _described = [];

    public void Register(FeatureRegistry registry) => registry.AddCommands("module routes", ExecuteAsync);

    /// <param name="description">The result of <c>describe_routes</c>; undefined if the runner lacks that method.</param>
    /// <exception cref="FormatException">It could not be written to a document that all modules share.</exception>
    public static JsonObject Combine(IEnumerable<RouteDeclaration> declared, JsonElement description)
    {
        var details = description.ValueKind == JsonValueKind.Undefined ? [] : Read(description);
        JsonArray routes = [];
        foreach (var route in declared)
        {
            var json = route.ToJson().AsObject();
            foreach (var (name, value) in (details["routes"] as JsonObject)?[route.Name] as JsonObject ?? [])
            {
                if (name is "parameters" or "body" or "responses")
                {
                    json[name] = value?.DeepClone();
                }
            }

            routes.Add((JsonNode)json);
        }

        return new JsonObject { ["routes"] = routes, ["schemas"] = details["schemas"]?.DeepClone() ?? new JsonObject() };
    }

    private static JsonObject Read(JsonElement description)
    {
        var problem = $"it must be a JSON object of up to {MaxLength >> 20} MiB and {MaxDepth} levels";
        try
        {
            // Writing it finds invalid text, which reading leaves undecoded.
            var options = new JsonDocumentOptions { MaxDepth = MaxDepth, AllowDuplicateProperties = false };
            return description.GetRawText() is ['{', ..] and { Length: <= MaxLength } text
                ? JsonNode.Parse(JsonNode.Parse(text, documentOptions: options)!.ToJsonString())!.AsObject()
                : throw new FormatException(problem);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new FormatException($"{problem}: {error.Message}", error);
        }
    }

    private Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var agent = modules.NamedBy(request);
        return agent.Gate.CallAsync(
            static _ => true, run => DescribeAsync(agent, run, request, cancellationToken),
            () => CommandResult.Failure(Errno.TryAgain, agent.WhyUnavailable()), cancellationToken);
    }

    private async Task<CommandResult> DescribeAsync(
        ModuleAgent agent, ModuleRun run, CommandRequest request, CancellationToken cancellationToken)
    {
        try
        {
            if (!_described.TryGetValue(run, out var text))
            {
                var routes = run.Declarations.All<RouteDeclaration>().ToList();
                var hasOwnRoutes = routes.Exists(static route => route.Mount is null);
                var json = Combine(routes, hasOwnRoutes ? await AskAsync(run, cancellationToken) : default);
                json.Insert(0, "version", run.Plugin.Manifest?.Version ?? "");
                _described.AddOrUpdate(run, text = json.ToJsonString());
            }

            var format = StructuredOutput.IsStructured(request.Format) ? request.Format : "json-pretty";
            return new CommandResult(0, StructuredOutput.Render(JsonElement.Parse(text).WriteTo, format), "");
        }
        catch (Exception error) when (error is TimeoutException or RpcException)
        {
            return CommandResult.Failure(Errno.TryAgain, $"module '{agent.Name}' did not describe its routes; retry later");
        }
        catch (Exception error) when (error is ModuleCallException or FormatException)
        {
            agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"the description of its routes failed: {error.Message}");
            return CommandResult.Failure(
                Errno.InputOutput, $"module '{agent.Name}' cannot describe its routes; see 'ceph module logs {agent.Name}'");
        }
    }

    private async Task<JsonElement> AskAsync(ModuleRun run, CancellationToken cancellationToken)
    {
        try
        {
            return await run.Runner.Begin("describe_routes", static _ => { }).Reply.WaitAsync(Timeout, env.Time, cancellationToken);
        }
        catch (ModuleCallException error) when (error.Errno == -Errno.NotImplemented)
        {
            return default;
        }
    }
}
