using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>Applies the allowlists of <see cref="SecretFilter"/> to the reply of a command.</summary>
/// <param name="maskSecrets">Replaces the secrets that the module is known to have.</param>
public sealed partial class ReplyFilter(CapturedCluster cluster, Func<string, string> maskSecrets)
{
    private const string Removed = "(removed)";

    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>A client can add any other key with its option <c>client_metadata</c>.</summary>
    private static readonly HashSet<string> ClientKeys =
    [
        "client_features", "metric_spec", "ceph_sha1", "ceph_version", "kernel_version", "entity_id", "hostname", "mount_point", "pid",
        "root", "timeout",
    ];

    /// <summary>A backtrace or an assertion can quote a module's error.</summary>
    private static readonly HashSet<string> CrashKeys =
        ["crash_id", "timestamp", "archived", "entity_name", "process_name", "ceph_version", "utsname_hostname", "stack_sig", "mgr_module"];

    private readonly OptionFilter _options = new(cluster, []);

    /// <param name="isRecordable">Whether the reply of this command may be kept. Its argument is whether the reply is JSON.</param>
    /// <returns>Null if the command or its reply could hold a secret that cannot be removed.</returns>
    public RecordedReply? Apply(RecordedReply reply, Func<bool, bool> isRecordable)
    {
        var prefix = $"{reply.Command["prefix"]}";
        if (reply.Command.Any(argument => HasSecret(prefix, argument.Key, argument.Value)))
        {
            return null;
        }

        reply = reply with { Status = Mask(reply.Status) };
        if (reply.Daemon.Length == 0 && prefix is "config get" or "config show")
        {
            return IsAllowedOption($"{reply.Command["key"]}", reply.Output.Trim().Trim('"')) ? reply : null;
        }

        // XML, YAML and invalid JSON have the same members as JSON, but cannot be filtered.
        var isJson = reply.Output.AsSpan().TrimStart() is ['{' or '[', ..];
        var isUnfiltered = !isJson && $"{reply.Command["format"]}" is not ("" or "plain" or "json" or "json-pretty");
        if (isUnfiltered || !isRecordable(isJson || reply.Output.Length == 0))
        {
            return null;
        }

        try
        {
            return reply with { Output = isJson ? FilterJson(prefix, reply.Output) : Mask(reply.Output) };
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>A cephx key, a URL, which often contains a token, or a private key.</summary>
    [GeneratedRegex(@"A[Qg][A-Za-z0-9+/]{36,58}={1,2}|[a-z0-9+]{1,16}://\S+|-----BEGIN[\s\S]*")]
    private static partial Regex SecretText();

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

    private static JsonNode? FilterMember(string name, JsonNode? value) => (name, value) switch
    {
        ("client_metadata", _) => Keep(value, static (key, _) => ClientKeys.Contains(key)),
        ("services" or "progress_events", JsonObject) => new JsonObject(),
        ("events", JsonArray and [JsonValue, ..]) => new JsonArray(), // The orchestrator's errors, and not the stages of an operation.
        ("health", JsonObject health) => HealthFilter.RemoveFreeText(health),
        ("application_metadata", JsonObject applications) => KeepInEach(applications, SecretFilter.NamesFileSystem),
        ("erasure_code_profiles", JsonObject profiles) => KeepInEach(profiles, static (_, key) => SecretFilter.ProfileKeys.Contains(key)),
        _ when value?.GetValueKind() == JsonValueKind.String && SecretClassifier.IsSecret(name) => Removed,
        _ => value,
    };

    private string FilterJson(string prefix, string output)
    {
        var json = Copy(JsonElement.Parse(output));
        var filtered = prefix.Split(' ') switch
        {
            ["health"] => HealthFilter.RemoveFreeText(json as JsonObject),
            ["config", _] => Keep(json, (name, value) => IsAllowedOption(name, $"{value}")),
            ["crash", _] => Keep(json, static (key, _) => CrashKeys.Contains(key)),
            [_, "metadata"] => Keep(json, static (key, _) => key is "id" or "name" || MetadataFilter.IsKnown(key)),
            [_, "erasure-code-profile", "get"] => Keep(json, static (key, _) => SecretFilter.ProfileKeys.Contains(key)),
            _ => json,
        };
        return filtered?.ToJsonString(Unescaped) ?? "";
    }

    private JsonNode? Copy(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => CopyObject(element),
        JsonValueKind.Array => new JsonArray([.. element.EnumerateArray().Select(Copy)]),
        JsonValueKind.String => Mask(element.GetString()!),
        _ => JsonValue.Create(element),
    };

    /// <summary>Ceph's JSON can repeat a key. The last value is kept, as Python and JavaScript do.</summary>
    private JsonObject CopyObject(JsonElement element)
    {
        var copy = new JsonObject();
        foreach (var member in element.EnumerateObject())
        {
            copy[Mask(member.Name)] = FilterMember(member.Name, Copy(member.Value));
        }

        return copy;
    }

    private bool HasSecret(string prefix, string name, JsonNode? value) => value switch
    {
        JsonObject => true,
        JsonArray list => list.Any(item => HasSecret(prefix, name, item)),
        _ when (prefix, name) is not ("config get" or "config show", "key") && SecretClassifier.IsSecret(name) => true,
        _ => Mask($"{name} {value}") != $"{name} {value}",
    };

    private bool IsAllowedOption(string name, string value) => _options.IsAllowed(new SnapshotOption("", "", name, value));

    private string Mask(string text) => SecretText().Replace(maskSecrets(text), Removed);
}
