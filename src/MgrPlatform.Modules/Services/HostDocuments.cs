using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Metrics;

namespace MgrPlatform.Modules.Services;

/// <summary>The documents that describe the modules themselves. They are built when somebody reads them. Safe from any thread.</summary>
internal sealed class HostDocuments(HostContext context)
{
    private const string MetricsName = "module_metrics";
    private const string FeaturesName = "module_features";

    private readonly Lock _lock = new();
    private readonly DocumentSet _documents = new();
    private long[]? _metricVersions;

    /// <returns>Null for a document of the cluster.</returns>
    public Document? Find(string name) => name switch
    {
        MetricsName => Metrics(),
        FeaturesName => Features(),
        _ => null,
    };

    private IEnumerable<ModuleAgent> Modules => context.Modules().OrderBy(static agent => agent.Name, StringComparer.Ordinal);

    private Document? Metrics()
    {
        lock (_lock)
        {
            List<(string Module, RunMetrics Metrics)> sources = [];
            foreach (var agent in Modules)
            {
                if (agent.Current is { Declarations.Metrics.IsEmpty: false, Metrics: { } metrics })
                {
                    sources.Add((agent.Name, metrics));
                }
            }

            long[] versions = [.. sources.Select(static source => source.Metrics.Version)];
            if (_metricVersions is null || !versions.AsSpan().SequenceEqual(_metricVersions))
            {
                _documents.Publish(MetricsName, JsonBytes.Write(writer => WriteMetrics(writer, sources)));
                _metricVersions = versions;
            }

            return _documents.Find(MetricsName);
        }
    }

    private static void WriteMetrics(Utf8JsonWriter writer, List<(string Module, RunMetrics Metrics)> sources)
    {
        writer.WriteStartObject();
        foreach (var (module, metrics) in sources)
        {
            writer.WritePropertyName(module);
            metrics.Write(writer);
        }

        writer.WriteEndObject();
    }

    private Document? Features()
    {
        lock (_lock)
        {
            var features = new JsonObject(Modules.Select(agent => Member(agent.Name, FeaturesOf(agent))));
            _documents.Publish(FeaturesName, JsonBytes.Write(writer => features.WriteTo(writer)));
            return _documents.Find(FeaturesName);
        }
    }

    /// <summary>A disabled module has no routes or pages, but a client can still send its commands, secrets included.</summary>
    private JsonObject FeaturesOf(ModuleAgent agent)
    {
        var declarations = agent.Declarations;
        var manifest = (agent.Loaded?.Plugin ?? agent.Plugin)?.Manifest;
        var isEnabled = context.Backend.EnabledModules.Contains(agent.Name);
        var routes = declarations.Routes.Select(static JsonNode (route) => new JsonObject
        {
            ["method"] = route.Method, ["path"] = route.Path, ["desc"] = route.Description, ["perm"] = route.Permission,
        });
        var pages = (manifest?.Pages ?? []).Select(static JsonNode (page) => new JsonObject
        {
            ["title"] = page.Title, ["command"] = page.Command, ["refresh_s"] = page.RefreshSeconds,
        });
        var secrets = declarations.Commands.Where(static command => !command.SecretNames.IsEmpty)
            .DistinctBy(static command => command.Prefix)
            .Select(static command => Member(command.Prefix, List(command.SecretNames)));
        var health = context.Told.AdviceOf(agent.Name).Select(static check =>
            Member(check.Key, new JsonObject { ["explanation"] = check.Value.Explanation, ["remedy"] = check.Value.Remedy }));
        return new JsonObject
        {
            ["description"] = manifest?.Description ?? "",
            ["routes"] = isEnabled ? new JsonArray([.. routes]) : [],
            ["pages"] = isEnabled && agent.Loaded is not null ? new JsonArray([.. pages]) : [],
            ["secret_args"] = new JsonObject(secrets),
            ["health"] = new JsonObject(health),
        };
    }

    private static JsonArray List(IEnumerable<string> names) => new([.. names.Select(static name => (JsonNode)name)]);

    private static KeyValuePair<string, JsonNode?> Member(string name, JsonNode value) => new(name, value);
}
