using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;

namespace MgrPlatform.Modules.Documents;

/// <summary>Results of a per-daemon call for all daemons of a type, by daemon ID (plugin-sdk/protocol, "Reads for all daemons").</summary>
internal static class DaemonBatches
{
    public static ReadOnlyMemory<byte> Texts(
        IEnumerable<DaemonState> daemons, Func<DaemonState, IReadOnlyDictionary<string, string>> textsOf) => JsonBytes.Write(json =>
    {
        json.WriteStartObject();
        foreach (var daemon in daemons)
        {
            json.WriteStartObject(daemon.Key.Id);
            foreach (var (key, value) in textsOf(daemon))
            {
                json.WriteString(key, value);
            }

            json.WriteEndObject();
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
