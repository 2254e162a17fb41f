using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>Removes possible secrets from a reply or document. One that has none stays the same, byte for byte.</summary>
/// <param name="maskSecrets">Replaces the secrets that the module is known to have.</param>
/// <param name="isChosen">The user asked to keep this reply, so only keys and the module's own secrets are removed.</param>
public sealed partial class ReplyFilter(CapturedCluster cluster, Func<string, string> maskSecrets, bool isChosen)
{
    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Ceph prints two lists in a row or <c>inf</c> for these. They have no member that must be removed.</summary>
    private static readonly string[] HarmlessInvalidJson = ["osd blocklist ls", "osd blacklist ls", "dump_blocklist", "dump loads"];

    private readonly JsonAllowlists _allowlists = new(cluster);

    /// <param name="isRecordable">Whether the reply of this command may be kept. Its argument is whether the reply is JSON.</param>
    /// <returns>Null if the command or its reply could hold a secret that cannot be removed.</returns>
    public RecordedReply? Apply(RecordedReply reply, Func<bool, bool> isRecordable)
    {
        var prefix = $"{reply.Command["prefix"]}";
        var isJson = reply.Output.AsSpan().TrimStart() is ['{' or '[', ..];
        if (reply.Command.Any(argument => HasSecret(prefix, argument.Key, argument.Value)) || !(isChosen || IsAllowed()))
        {
            return null;
        }

        var output = isJson ? FilterJson(prefix, reply.Output) : Mask(reply.Output);
        output ??= isChosen || HarmlessInvalidJson.Contains(prefix) ? Mask(reply.Output) : null;
        return output is null ? null : reply with { Output = output, Status = Mask(reply.Status) };

        bool IsAllowed() => prefix.Split(' ') switch
        {
            ["config", "get" or "show"] when reply.Daemon.Length == 0 && (!isJson || reply.Command["key"] is not null) =>
                _allowlists.IsAllowedOption($"{reply.Command["key"]}", reply.Output.Trim().Trim('"')),
            [_, "count-metadata"] => MetadataFilter.IsKnown($"{reply.Command["property"]}"),

            // XML and YAML have the same members as JSON, but cannot be filtered.
            _ when !isJson && $"{reply.Command["format"]}" is not ("" or "plain" or "json" or "json-pretty") => false,
            _ => isRecordable(isJson || reply.Output.Length == 0),
        };
    }

    /// <returns>Null if the document could hold a secret that cannot be removed.</returns>
    public RecordedDocument? Apply(RecordedDocument document)
    {
        var (name, json) = (document.Name.Split(' ')[0], document.Output);
        var output = name switch
        {
            _ when Mask(document.Name) != document.Name => null,
            _ when document.Code != 0 => Mask(json),

            // These are large, and have only statistics or Ceph's own descriptions.
            "pg_dump" or "pg_stats" or "pg_progress" or "active_clean_pgs" or "osd_stats" or "osd_ping_times" or "config_options" => json,
            "health" or "mon_status" => FilterWrapped(name, json),
            "daemon_options" when !isChosen && !HasOnlyAllowedOptions(json) => null,

            // A module must not take an option that was removed for one that is not set.
            "data_source" => WithMember(json, "known_options", "some"),
            _ => FilterJson(name, json),
        };
        return output is null ? null : document with { Output = output };
    }

    /// <summary>A cephx key or a private key.</summary>
    [GeneratedRegex(@"A[Qg][A-Za-z0-9+/]{36,58}={1,2}|-----BEGIN[\s\S]*")]
    private static partial Regex Key();

    /// <summary>A URL often contains a token. Ceph's own output links to its manual.</summary>
    [GeneratedRegex(@"[a-z0-9+]{1,16}://(?!docs\.ceph\.com/)\S+")]
    private static partial Regex Url();

    private static string WithMember(string json, string name, string value)
    {
        var root = JsonNode.Parse(json)!;
        root[name] = value;
        return root.ToJsonString(Unescaped);
    }

    private bool HasOnlyAllowedOptions(string json) => JsonNode.Parse(json)?["options"] is JsonObject options
        && options.All(option => _allowlists.HasOnlyAllowedValues(option.Key.Split(':')[^1], option.Value));

    /// <summary>Filters a document that has JSON in the string <c>json</c>.</summary>
    private string? FilterWrapped(string name, string json)
    {
        var text = $"{JsonNode.Parse(json)?["json"]}";
        return FilterJson(name, text) switch
        {
            null => null,
            var filtered => filtered == text ? json : WithMember(json, "json", filtered),
        };
    }

    /// <returns>Null if the JSON is invalid or has an unexpected structure.</returns>
    private string? FilterJson(string name, string json)
    {
        try
        {
            var original = JsonElement.Parse(json);
            var filtered = isChosen ? Copy(original) : _allowlists.FilterRoot(name, Copy(original));
            return IsWhole(original, filtered) ? json : filtered?.ToJsonString(Unescaped);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Whether the filters have removed nothing.</summary>
    private bool IsWhole(JsonElement original, JsonNode? filtered) => original.ValueKind switch
    {
        JsonValueKind.Object => filtered is JsonObject members
            && original.EnumerateObject().GroupBy(static member => member.Name).All(repeated =>
                members.TryGetPropertyValue(repeated.Key, out var value) && IsWhole(repeated.Last().Value, value)
                && repeated.SkipLast(1).All(member => IsWhole(member.Value, CopyMember(member)))),
        JsonValueKind.Array => filtered is JsonArray items && items.Count == original.GetArrayLength()
            && original.EnumerateArray().Zip(items).All(pair => IsWhole(pair.First, pair.Second)),
        JsonValueKind.String => original.ValueEquals($"{filtered}"),
        _ => true,
    };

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
            copy[Mask(member.Name)] = CopyMember(member);
        }

        return copy;
    }

    private JsonNode? CopyMember(JsonProperty member) =>
        isChosen ? Copy(member.Value) : JsonAllowlists.FilterMember(member.Name, Copy(member.Value));

    private bool HasSecret(string prefix, string name, JsonNode? value) => value switch
    {
        JsonObject => true,
        JsonArray list => list.Any(item => HasSecret(prefix, name, item)),
        _ when SecretClassifier.IsSecret(name) && !(name == "key" && (isChosen || prefix is "config get" or "config show")) => true,
        _ => Mask($"{name} {value}") != $"{name} {value}",
    };

    private string Mask(string text)
    {
        var masked = Key().Replace(maskSecrets(text), JsonAllowlists.Removed);
        return isChosen ? masked : Url().Replace(masked, JsonAllowlists.Removed);
    }
}
