using System.Text.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Reads the host's answers; a member that is missing or of another type counts as absent, as the protocol asks.</summary>
internal static class Replies
{
    public static JsonElement? Member(JsonElement reply, string name) =>
        reply.ValueKind == JsonValueKind.Object && reply.TryGetProperty(name, out var value)
        && value.ValueKind is not (JsonValueKind.Null or JsonValueKind.Undefined)
            ? value
            : null;

    public static string? Text(JsonElement reply, string name) =>
        Member(reply, name) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;

    public static long Integer(JsonElement reply, string name) =>
        Member(reply, name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt64(out var number) ? number : 0;

    /// <summary>A time that is written as seconds since 1970.</summary>
    public static DateTimeOffset? Time(JsonElement reply, string name) => Member(reply, name) is { ValueKind: JsonValueKind.Number } value
        ? DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Round(value.GetDouble() * 1000))
        : null;

    /// <summary>The texts of an object; other values as their JSON.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Pairs(JsonElement reply, string name)
    {
        if (Member(reply, name) is not { ValueKind: JsonValueKind.Object } map)
        {
            yield break;
        }

        foreach (var pair in map.EnumerateObject())
        {
            var text = pair.Value.ValueKind == JsonValueKind.String ? pair.Value.GetString()! : pair.Value.GetRawText();
            yield return KeyValuePair.Create(pair.Name, text);
        }
    }

    public static IEnumerable<string> Texts(JsonElement reply, string name)
    {
        // A loop, because LINQ has no precompiled code for JsonElement, and every module calls this while it starts.
        List<string> texts = [];
        if (Member(reply, name) is { ValueKind: JsonValueKind.Array } list)
        {
            foreach (var item in list.EnumerateArray())
            {
                if (item.ValueKind == JsonValueKind.String)
                {
                    texts.Add(item.GetString()!);
                }
            }
        }

        return texts;
    }

    public static CommandReply Reply(JsonElement reply)
    {
        var output = Text(reply, "stdout");
        if (output is null && Text(reply, "stdout_base64") is { } encoded)
        {
            output = System.Text.Encoding.UTF8.GetString(Convert.FromBase64String(encoded));
        }

        return new CommandReply((int)Integer(reply, "retval"), output ?? "", Text(reply, "stderr") ?? "");
    }

    public static IReadOnlyList<ModuleCounterSample> Samples(JsonElement reply)
    {
        if (Member(reply, "samples") is not { ValueKind: JsonValueKind.Array } list)
        {
            return [];
        }

        var samples = new List<ModuleCounterSample>(list.GetArrayLength());
        foreach (var item in list.EnumerateArray())
        {
            if (item.ValueKind == JsonValueKind.Array && item.GetArrayLength() >= 2)
            {
                var time = DateTimeOffset.UnixEpoch.AddSeconds(item[0].GetDouble());
                samples.Add(new ModuleCounterSample(time, item[1].GetDouble(), item.GetArrayLength() > 2 ? item[2].GetUInt64() : 0));
            }
        }

        return samples;
    }

    /// <summary>A newer manager may send another reason. It counts as an exit, for which a module must undo nothing.</summary>
    public static ShutdownReason Reason(JsonElement shutdown) => Text(shutdown, "reason") switch
    {
        "reload" => ShutdownReason.Reload,
        "disable" => ShutdownReason.Disable,
        "failover" => ShutdownReason.Failover,
        _ => ShutdownReason.Exit,
    };

    public static string ClusterLevel(ClusterLogLevel level) => level switch
    {
        ClusterLogLevel.Debug => "debug",
        ClusterLogLevel.Info => "info",
        ClusterLogLevel.Sec => "sec",
        ClusterLogLevel.Warning => "warning",
        _ => "error",
    };
}
