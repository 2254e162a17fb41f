using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>Applies the allowlists of <see cref="SecretFilter"/> to the JSON of replies and documents. It changes the nodes.</summary>
internal sealed class JsonAllowlists(CapturedCluster cluster)
{
    public const string Removed = "(removed)";

    /// <summary>A client can add any other key with its option <c>client_metadata</c>.</summary>
    private static readonly HashSet<string> ClientKeys =
    [
        "client_features", "metric_spec", "ceph_sha1", "ceph_version", "kernel_version", "entity_id", "hostname", "mount_point", "pid",
        "root", "timeout",
    ];

    /// <summary>A backtrace or an assertion can quote a module's error.</summary>
    private static readonly HashSet<string> CrashKeys =
        ["crash_id", "timestamp", "archived", "entity_name", "process_name", "ceph_version", "utsname_hostname", "stack_sig", "mgr_module"];

    /// <summary>What the metadata in a reply has besides that in a snapshot.</summary>
    private static readonly HashSet<string> NameKeys =
        ["id", "name", "zone_id", "zone_name", "zonegroup_id", "zonegroup_name", "realm_id", "realm_name"];

    private readonly OptionFilter _options = new(cluster, []);

    /// <summary>The rules for a member at any depth.</summary>
    public static JsonNode? FilterMember(string name, JsonNode? value) => (name, value) switch
    {
        ("client_metadata", _) => Keep(value, static (key, _) => ClientKeys.Contains(key)),
        ("osd_metadata", _) => KeepMetadata(value),
        ("services", JsonObject services) => FilterServices(services),
        ("progress_events" or "module_options" or "task_status", JsonObject) => new JsonObject(),
        ("events", JsonArray and [JsonValue, ..]) => new JsonArray(), // The orchestrator's errors, and not the stages of an operation.
        ("health", JsonObject health) => FilterHealth(health),
        ("application_metadata", JsonObject applications) => KeepInEach(applications, SecretFilter.NamesFileSystem),
        ("erasure_code_profiles", JsonObject profiles) => KeepInEach(profiles, static (_, key) => SecretFilter.ProfileKeys.Contains(key)),
        _ when value?.GetValueKind() != JsonValueKind.String || $"{value}".Length == 0 => value,
        _ => name == "error_string" || SecretClassifier.IsSecret(name) ? Removed : value,
    };

    /// <summary>The rules for a whole reply or document.</summary>
    /// <param name="name">A command's prefix, or a document's name.</param>
    public JsonNode? FilterRoot(string name, JsonNode? json) => (name.Split(' '), json) switch
    {
        (["health"], _) => FilterHealth(json as JsonObject),
        (["config", "ls" or "help"], _) => json,
        (["config", _], JsonArray rows) => new JsonArray([.. rows.Where(IsAllowedRow).Select(static row => row!.DeepClone())]),
        (["config", ..], _) => Keep(json, HasOnlyAllowedValues),
        (["crash", not "json_report"], _) => Keep(json, static (key, _) => CrashKeys.Contains(key)),
        ([_, "metadata"], _) => KeepMetadata(json),
        (["osd_metadata" or "mds_metadata"], JsonObject daemons) => KeepInEach(daemons, static (_, key) => MetadataFilter.IsKnown(key)),
        ([_, "erasure-code-profile", "get"], _) => Keep(json, static (key, _) => SecretFilter.ProfileKeys.Contains(key)),
        ([_, "pool", "application", "get"], _) => FilterApplications("", json),
        _ => json,
    };

    public bool IsAllowedOption(string name, string value) =>
        value.Length == 0 || _options.IsAllowed(new SnapshotOption("", "", name, value));

    /// <param name="setting">A value, or an object with a <c>value</c> and with lists of such objects, such as overridden values.</param>
    public bool HasOnlyAllowedValues(string name, JsonNode? setting) => setting switch
    {
        JsonArray list => list.OfType<JsonObject>().All(item => HasOnlyAllowedValues(name, item)),
        JsonObject row => row
            .Where(static member => member.Key is "value" or "ignores" || member.Value is not JsonValue)
            .All(member => HasOnlyAllowedValues(name, member.Value)),
        _ => IsAllowedOption(name, $"{setting}"),
    };

    /// <summary>Removes the other members from an object, or from each object of a list.</summary>
    private static JsonNode? Keep(JsonNode? node, Func<string, JsonNode?, bool> isKept)
    {
        foreach (var owner in (node is JsonArray list ? [.. list] : new[] { node }).OfType<JsonObject>())
        {
            owner.Where(member => !isKept(member.Key, member.Value)).ToList().ForEach(member => owner.Remove(member.Key));
        }

        return node;
    }

    private static JsonObject KeepInEach(JsonObject owners, Func<string, string, bool> isKept)
    {
        foreach (var (owner, values) in owners)
        {
            Keep(values, (key, _) => isKept(owner, key));
        }

        return owners;
    }

    private static JsonNode? KeepMetadata(JsonNode? metadata) =>
        Keep(metadata, static (key, _) => NameKeys.Contains(key) || MetadataFilter.IsKnown(key));

    /// <summary>The reply of <c>health</c> without <c>detail</c> must not gain that member.</summary>
    private static JsonObject? FilterHealth(JsonObject? health) =>
        HealthFilter.RemoveFreeText(health) is { } filtered && filtered["checks"] is JsonObject checks
            ? (JsonObject)KeepInEach(checks, (code, key) => health!["checks"]![code]?[key] is not null).Parent!
            : null;

    /// <summary>The services of the manager map are URLs. Those of the service map have daemons, which choose their metadata.</summary>
    private static JsonObject FilterServices(JsonObject services)
    {
        Keep(services, static (_, service) => service is JsonObject);
        foreach (var (_, daemon) in services.SelectMany(static service => service.Value!["daemons"] as JsonObject ?? []))
        {
            KeepMetadata((daemon as JsonObject)?["metadata"]);
        }

        return services;
    }

    /// <summary>The arguments decide whether the reply begins with pools, applications or keys.</summary>
    private static JsonNode? FilterApplications(string owner, JsonNode? node)
    {
        foreach (var (key, value) in node as JsonObject ?? [])
        {
            FilterApplications(key, value);
        }

        return Keep(node, (key, value) => value is JsonObject || SecretFilter.NamesFileSystem(owner, key));
    }

    private bool IsAllowedRow(JsonNode? row) => row is JsonObject && HasOnlyAllowedValues($"{row["name"]}", row);
}
