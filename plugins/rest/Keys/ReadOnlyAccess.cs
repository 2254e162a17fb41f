using System.Collections.Frozen;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Plugins.Rest.Commands;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>What a read-only key may use. Everything that is not listed here requires a full key.</summary>
internal static partial class ReadOnlyAccess
{
    private const string Hidden = "***";

    private static readonly FrozenSet<string> Commands = ReadCommands();

    private static readonly FrozenSet<string> Routes =
    [
        "/session", "/openapi.json", "/events", "/command", "/command/{**words}", "/request", "/request/{request_id}",
        "/module", "/module/{name}", "/module/{name}/history", "/module/{name}/log", "/module/{name}/option",
        "/module/{name}/metric", "/module/{name}/schedule", "/module/{name}/openapi.json",
        "/module_host", "/page", "/cluster/io_history", "/cluster/full_ratios",
        "/cluster/command", "/cluster/status", "/cluster/osd_usage", "/cluster/pool_growth", "/cluster/pg_history",
        "/cluster/request", "/cluster/request/{request_id}", "/cluster/crush_rule", "/cluster/crush_rule_set",
        "/cluster/mon", "/cluster/mon/{name}", "/cluster/server", "/cluster/server/{fqdn}", "/cluster/pool", "/cluster/pool/{id:int}",
        "/cluster/osd", "/cluster/osd/command", "/cluster/osd/{id:int}", "/cluster/osd/{id:int}/command",
        "/cluster/osd/{id:int}/command/{command}", "/cluster/osd_config", "/cluster/sync_object", "/cluster/sync_object/{type}",
    ];

    private static readonly FrozenSet<string> Documents =
    [
        "fs_map", "osd_map", "mon_map", "mon_status", "pg_summary", "health", "df", "osd_stats", "mgr_map", "osd_map_tree", "osd_map_crush",
    ];

    private static readonly FrozenSet<string> Events =
    [
        NotifyType.MonMap, NotifyType.MonStatus, NotifyType.OsdMap, NotifyType.FsMap, NotifyType.ServiceMap, NotifyType.PgSummary,
        NotifyType.Health, NotifyType.Command,
    ];

    /// <summary>A module declares the permission of each of its routes, and the manager enforces it.</summary>
    public static bool Allows(RestRoute route) =>
        route.Path == RouteProxy.Pattern || (route.Method == "GET" && Routes.Contains(route.Path[RouteScope.Root.Length..]));

    /// <summary>
    /// Ceph declares as <c>r</c> commands that make changes (<c>fs clone cancel</c>) or print passwords (<c>insights</c>), so its
    /// declarations are not trusted. A module with a manifest opts in by declaring <c>r</c>, unless the command's name suggests a secret.
    /// </summary>
    public static bool Allows(CommandDescription command) =>
        command.IsReadOnly && !command.Arguments.Any(static argument => argument.IsSecret)
        && (Commands.Contains(command.Prefix) || (command.HasManifest && !SuggestsSecret(command.Prefix)));

    public static bool AllowsDocument(string name) => Documents.Contains(name);

    public static bool AllowsEvent(string type) => Events.Contains(type);

    /// <summary>Masks value and default of free-text options, in the output of <c>module options</c> or in the MgrMap.</summary>
    public static void HideTextOptions(JsonNode? node)
    {
        if (node is JsonObject option && IsFreeText(option))
        {
            foreach (var field in ((string[])["value", "default", "default_value"]).Where(field => $"{option[field]}".Length > 0))
            {
                option[field] = Hidden;
            }
        }
        else if (node is JsonObject or JsonArray)
        {
            foreach (var child in node as JsonArray ?? node.AsObject().Select(static member => member.Value))
            {
                HideTextOptions(child);
            }
        }
    }

    private static bool IsFreeText(JsonObject option) =>
        option["type"] is JsonValue type && $"{type}" == "str"
        && $"{option["allowed"]}".Length == 0 && option["enum_allowed"] is not JsonArray { Count: > 0 };

    private static FrozenSet<string> ReadCommands()
    {
        using var reader = new StreamReader(typeof(ReadOnlyAccess).Assembly.GetManifestResourceStream("read-only-commands.txt")!);
        return [.. reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(static line => line[0] != '#')];
    }

    private static bool SuggestsSecret(string prefix) => SecretClassifier.MayBeSecret(prefix) || PrintsConfiguration().IsMatch(prefix);

    [GeneratedRegex("config|export|spec")]
    private static partial Regex PrintsConfiguration();
}
