using System.Text.Json;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd.Texts;

/// <summary>The OSD summary of <c>osd stat</c> and <c>status</c>: how many OSDs exist, are up and are in, and since when.</summary>
internal sealed class OsdSummary(OsdMap map, UTime now)
{
    private readonly OsdCounts _counts = OsdCounts.Of(map);

    // A PG counts as remapped if it has a pg_temp.
    private readonly int _remapped = map.Client.PgTemp.Count;

    public string ToLine(bool withEpoch)
    {
        var up = Since(map.Client.LastUpChange);
        var line = $"{_counts.Existing} osds: {_counts.Up} up{up}, {_counts.In} in{Since(map.Client.LastInChange)}";
        return line + (withEpoch ? $"; epoch: e{map.Epoch}" : "") + (_remapped > 0 ? $"; {_remapped} remapped pgs" : "");
    }

    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteNumber("epoch", map.Epoch);
        json.WriteNumber("num_osds", _counts.Existing);
        json.WriteNumber("num_up_osds", _counts.Up);
        json.WriteNumber("osd_up_since", map.Client.LastUpChange.Seconds);
        json.WriteNumber("num_in_osds", _counts.In);
        json.WriteNumber("osd_in_since", map.Client.LastInChange.Seconds);
        json.WriteNumber("num_remapped_pgs", _remapped);
        json.WriteEndObject();
    }

    private string Since(UTime time) => time.IsZero ? "" : $" (since {CephAge.Since(time, now)})";
}
