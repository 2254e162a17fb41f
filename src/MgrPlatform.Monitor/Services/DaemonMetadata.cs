using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Monitor.Services;

/// <summary>Formats daemon metadata for commands such as <c>mon metadata</c> and <c>versions</c>.</summary>
public static class DaemonMetadata
{
    public const string Version = "ceph_version";
    private const string Unknown = "unknown";

    /// <summary>Writes one daemon as an object: its name, and then its metadata sorted by key.</summary>
    /// <param name="label">
    /// The JSON key for the daemon's name. It is null if the client asked for one daemon, because the output then omits the name.
    /// </param>
    public static void Write(Utf8JsonWriter json, string? label, string name, IReadOnlyDictionary<string, string> values)
    {
        json.WriteStartObject();
        if (label is not null)
        {
            json.WriteString(label, name);
        }

        WriteValues(json, values.SortedByKey());
        json.WriteEndObject();
    }

    internal static void WriteValues(Utf8JsonWriter json, IReadOnlyDictionary<string, string> values)
    {
        if (values is EncodedTextDictionary encoded)
        {
            encoded.WriteMembers(json);
            return;
        }

        foreach (var (key, value) in values)
        {
            json.WriteString(key, value);
        }
    }

    /// <summary>Counts the daemons for each value of a property.</summary>
    public static SortedDictionary<string, int> Counts(IEnumerable<IReadOnlyDictionary<string, string>> daemons, string property)
    {
        var counts = new SortedDictionary<string, int>(StringComparer.Ordinal);
        foreach (var values in daemons)
        {
            var value = values.GetValueOrDefault(property, Unknown);
            counts[value] = counts.GetValueOrDefault(value) + 1;
        }

        return counts;
    }

    /// <summary>Implements the <c>… count-metadata</c> and <c>… versions</c> commands.</summary>
    public static CommandResult Count(CommandCall call, PaxosService service, string property) => call.Json(
        json => WriteCounts(json, Counts(service.DaemonMetadata.Select(static daemon => daemon.Value), property)), prettyByDefault: true);

    public static void WriteCounts(Utf8JsonWriter json, IReadOnlyDictionary<string, int> counts)
    {
        json.WriteStartObject();
        foreach (var (value, count) in counts)
        {
            json.WriteNumber(value, count);
        }

        json.WriteEndObject();
    }
}
