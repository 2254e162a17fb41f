using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>Denies the calls that the manager would deny with this plugin.json.</summary>
internal sealed class ManifestRules
{
    private const int MaxStoredBytes = 64 * 1024; // The default of mon_config_key_max_entry_size.
    private const int FileTooLarge = 27;

    private readonly JsonElement _capabilities;
    private readonly bool _keepsPorts;

    private ManifestRules(JsonElement manifest, string path)
    {
        Name = Replies.Text(manifest, "name") ?? throw new InvalidDataException($"{path} has no \"name\"");
        _capabilities = Replies.Member(manifest, "capabilities") ?? default;
        _keepsPorts = Replies.Member(manifest, "keep_ports") is { ValueKind: JsonValueKind.True };
        var limits = Replies.Member(manifest, "limits") ?? default;
        MetricSeries = Replies.Member(limits, "metric_series") switch
        {
            null => null,
            { ValueKind: JsonValueKind.Number } series when double.IsInteger(series.GetDouble()) => (long)series.GetDouble(),
            _ => throw new InvalidDataException($"{path}: limits.metric_series must be a whole number, without quotes"),
        };
        PageCommands = Replies.Member(manifest, "pages") is { ValueKind: JsonValueKind.Array } pages
            ? [.. pages.EnumerateArray().Where(IsSingleTable).Select(static page => Replies.Text(page, "command") ?? "")]
            : [];
    }

    public string Name { get; }

    public long? MetricSeries { get; }

    public IReadOnlyList<string> PageCommands { get; }

    public static ManifestRules Load(string file)
    {
        var path = TestFiles.Find(file);
        try
        {
            var options = new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };
            return new ManifestRules(JsonElement.Parse(File.ReadAllText(path), options), path);
        }
        catch (JsonException error)
        {
            throw new InvalidDataException($"{path} is not valid JSON: {error.Message}", error);
        }
    }

    /// <exception cref="ModuleCallException">The manifest does not allow the call.</exception>
    public void Check(string method, JsonObject parameters)
    {
        if (method == "listen" && !_keepsPorts)
        {
            throw new ModuleCallException(-ErrorCode.AccessDenied, "'listen' needs \"keep_ports\": true in the module's plugin.json");
        }

        var module = (string?)parameters["module"];
        switch (method)
        {
            case "get":
                RequireDocument((string)parameters["name"]!);
                break;
            case "get_counters" or "get_counter_table" or "get_counter" or "get_perf_schema":
                RequireDocument("counters");
                break;
            case "get_server":
                RequireDocument("servers");
                break;
            case "get_metadata" or "get_daemon_status":
                RequireDocument("metadata");
                break;
            case "get_placement" or "get_upmaps":
                RequireDocument("osd_map");
                break;
            case "perf_query_add":
                RequireDocument("perf_queries");
                break;
            case "get_module_option" or "set_module_option" when module != Name:
                RequireEntry("options", module!, $"use options of module '{module}'", static _ => false);
                break;
            case "set_store":
                RequireStoreKey((string)parameters["key"]!);
                RequireStorable(parameters);
                break;
            case "send_command":
                var prefix = (string?)parameters["cmd"]!["prefix"] ?? "";
                RequireEntry("commands", prefix, $"send '{prefix}'", listed => prefix.StartsWith(listed + " ", StringComparison.Ordinal));
                break;
            case "remote":
                var target = $"{module}.{(string?)parameters["method"]}";
                RequireEntry("remote", target, $"call {target}", listed => listed == $"{module}.*");
                break;
            case "set_health_checks":
                RequireFlag("health", "raise health checks");
                break;
            case "progress_update" or "progress_complete" or "progress_clear":
                RequireFlag("progress", "report progress");
                break;
            case "cluster_log":
                RequireFlag("cluster_log", "write to the cluster log");
                break;
            case "get_rados" or "register_client" or "unregister_client":
                RequireFlag("rados", "connect to the cluster with librados");
                break;
            case "call_route":
                RequireFlag("call_routes", "call the routes of modules");
                break;
            default:
                break;
        }
    }

    private static void RequireStorable(JsonObject write)
    {
        if (Encoding.UTF8.GetByteCount((string?)write["value"] ?? "") > MaxStoredBytes)
        {
            throw new ModuleCallException(
                -FileTooLarge, $"the value of '{write["key"]}' is larger than the {MaxStoredBytes} bytes that the monitors accept");
        }
    }

    private void RequireDocument(string name) => RequireEntry(
        "documents", name.StartsWith("pg_stats ", StringComparison.Ordinal) ? "pg_stats" : name, $"read '{name}'",
        listed => listed is "device" or "daemon_options" && name.StartsWith($"{listed} ", StringComparison.Ordinal));

    private void RequireStoreKey(string key)
    {
        // A key for one manager begins with that manager's name, which a manifest cannot know.
        var own = $"{TestHostSetup.ManagerId}/";
        var named = key.StartsWith(own, StringComparison.Ordinal) ? key[own.Length..] : key;
        RequireEntry("store", named, $"write the key '{key}'", listed => named.StartsWith(listed, StringComparison.Ordinal));
    }

    private static bool IsSingleTable(JsonElement page) =>
        Replies.Member(page, "sections") is null && Replies.Member(page, "inputs") is null;

    private void RequireEntry(string capability, string entry, string action, Func<string, bool> covers)
    {
        if (!Replies.Texts(_capabilities, capability).Any(listed => listed == "*" || listed == entry || covers(listed)))
        {
            throw Deny(action, $"\"{capability}\": [\"{entry}\"]");
        }
    }

    private void RequireFlag(string capability, string action)
    {
        if (Replies.Member(_capabilities, capability) is not { ValueKind: JsonValueKind.True })
        {
            throw Deny(action, $"\"{capability}\": true");
        }
    }

    private ModuleCallException Deny(string action, string entry) =>
        new(-ErrorCode.AccessDenied, $"module '{Name}' may not {action}; add {entry} to \"capabilities\" in its plugin.json");
}
