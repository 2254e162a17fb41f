using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Features.Documents;

/// <summary>Results of a per-daemon call for all daemons of a type, by daemon ID (plugin-sdk/protocol, "Reads for all daemons").</summary>
internal static class DaemonBatches
{
    public static ReadOnlyMemory<byte> Texts(
        IEnumerable<DaemonState> daemons, Func<DaemonState, IReadOnlyDictionary<string, string>> textsOf) => JsonBytes.Write(json =>
    {
        json.WriteStartObject();
        foreach (var daemon in daemons)
        {
            json.WritePropertyName(daemon.Key.Id);
            WriteTexts(json, textsOf(daemon));
        }

        json.WriteEndObject();
    });

    /// <summary>Daemons share much of their metadata, so a daemon with the keys of an earlier one lists only what differs.</summary>
    public static ReadOnlyMemory<byte> CompactMetadata(IEnumerable<DaemonState> daemons) => JsonBytes.Write(json =>
    {
        // OSDs with a DB device have more keys than others, and each kind needs its own base.
        Dictionary<int, (string Id, KeyValuePair<string, string>[] Texts)> basesByCount = [];
        json.WriteStartObject();
        foreach (var daemon in daemons)
        {
            var metadata = daemon.Metadata;
            json.WritePropertyName(daemon.Key.Id);
            if (basesByCount.TryGetValue(metadata.Count, out var known) && FindDifferences(known.Texts, metadata) is { } differences)
            {
                json.WriteStartArray();
                json.WriteStringValue(known.Id);
                WriteTexts(json, differences);
                json.WriteEndArray();
            }
            else
            {
                basesByCount[metadata.Count] = (daemon.Key.Id, [.. metadata]);
                WriteTexts(json, metadata);
            }
        }

        json.WriteEndObject();
    });

    /// <summary>The samples are binary, because formatting and parsing their timestamps would cost more than all the rest.</summary>
    public static ReadOnlyMemory<byte> Samples(IEnumerable<DaemonState> daemons, string path) => JsonBytes.Write(json =>
    {
        json.WriteStartObject();
        foreach (var daemon in daemons)
        {
            var counter = daemon.Counters.GetValueOrDefault(path);
            WriteSamples(json, daemon.Key.Id, counter?.Samples() ?? [], counter is { Schema.IsAverage: true });
        }

        json.WriteEndObject();
    });

    /// <returns>Null unless both have the same keys in the same order.</returns>
    private static List<KeyValuePair<string, string>>? FindDifferences(
        KeyValuePair<string, string>[] known, IReadOnlyDictionary<string, string> texts)
    {
        List<KeyValuePair<string, string>> differences = [];
        var index = 0;
        foreach (var text in texts)
        {
            var (key, value) = known[index++];
            if (text.Key != key)
            {
                return null;
            }

            if (text.Value != value)
            {
                differences.Add(text);
            }
        }

        return differences;
    }

    private static void WriteTexts(Utf8JsonWriter json, IEnumerable<KeyValuePair<string, string>> texts)
    {
        json.WriteStartObject();
        foreach (var (key, value) in texts)
        {
            json.WriteString(key, value);
        }

        json.WriteEndObject();
    }

    private static void WriteSamples(Utf8JsonWriter json, string id, CounterSample[] samples, bool isAverage)
    {
        const int Number = sizeof(ulong);
        var numbers = isAverage ? 3 : 2;
        var bytes = new byte[1 + (samples.Length * numbers * Number)];
        bytes[0] = (byte)numbers;
        for (var i = 0; i < samples.Length; i++)
        {
            var sample = bytes.AsSpan(1 + (i * numbers * Number));
            MemoryMarshal.Write(sample, samples[i].Time);
            MemoryMarshal.Write(sample[Number..], samples[i].Value);
            if (isAverage)
            {
                MemoryMarshal.Write(sample[(2 * Number)..], samples[i].Count);
            }
        }

        json.WriteBase64String(id, bytes);
    }
}
