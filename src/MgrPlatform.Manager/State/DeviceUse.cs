using System.Text.Json;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.State;

/// <summary>A device that daemons use, as their metadata names it.</summary>
/// <param name="Id">Its model and serial number.</param>
/// <param name="Locations">The host, device name and path of each attachment, sorted.</param>
/// <param name="Daemons">The daemons that use it, sorted.</param>
internal sealed record DeviceUse(
    string Id, IReadOnlyList<(string Host, string Name, string Path)> Locations, IReadOnlyList<DaemonKey> Daemons)
{
    public required DeviceRecord Record { get; init; }

    /// <param name="daemons">At least all that use these devices.</param>
    /// <param name="records">The records by full key. A device with a record stays listed when no daemon uses it.</param>
    public static IEnumerable<DeviceUse> Of(
        IEnumerable<string> ids, IEnumerable<DaemonState> daemons, IReadOnlyDictionary<string, string> records)
    {
        var uses = daemons.SelectMany(Devices).ToLookup(static use => use.Id, StringComparer.Ordinal);
        return ids.Where(id => uses.Contains(id) || records.ContainsKey(DeviceRecord.KeyPrefix + id))
            .Select(id => new DeviceUse(
                id,
                [.. uses[id].Select(static use => use.Location).Distinct().Order()],
                [.. uses[id].Select(static use => use.Daemon).Distinct().OrderBy(static key => key.ToString(), StringComparer.Ordinal)])
            {
                Record = DeviceRecord.Of(id, records),
            });
    }

    /// <summary>The devices of one daemon, sorted.</summary>
    public static IEnumerable<string> IdsOf(DaemonState daemon) =>
        Pairs(daemon.Metadata.GetValueOrDefault("device_ids", "")).Values.Distinct().Order(StringComparer.Ordinal);

    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("devid", Id);
        json.WriteStartArray("location");
        foreach (var (host, name, path) in Locations)
        {
            json.WriteStartObject();
            json.WriteString("host", host);
            json.WriteString("dev", name);
            json.WriteString("path", path);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartArray("daemons");
        foreach (var daemon in Daemons)
        {
            json.WriteStringValue(daemon.ToString());
        }

        json.WriteEndArray();
        Record.Write(json);
        json.WriteEndObject();
    }

    private static IEnumerable<(string Id, (string Host, string Name, string Path) Location, DaemonKey Daemon)> Devices(DaemonState daemon)
    {
        var paths = Pairs(daemon.Metadata.GetValueOrDefault("device_paths", ""));
        return Pairs(daemon.Metadata.GetValueOrDefault("device_ids", ""))
            .Select(pair => (pair.Value, (daemon.Hostname, pair.Key, paths.GetValueOrDefault(pair.Key, "")), daemon.Key));
    }

    // "sda=MODEL_SERIAL,sdb=…"
    private static Dictionary<string, string> Pairs(string text) =>
        text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(static pair => pair.Split('=', 2))
            .Where(static pair => pair is [_, not ""])
            .DistinctBy(static pair => pair[0]).ToDictionary(static pair => pair[0], static pair => pair[1], StringComparer.Ordinal);
}
