using System.Globalization;
using System.Text.Json;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>The heartbeat times from an OSD to one peer. It is a struct because every report has one for each peer.</summary>
/// <param name="LastUpdate">Seconds since 1970.</param>
/// <param name="Front">All zero if the cluster has only one network.</param>
public readonly record struct OsdPing(int Osd, uint LastUpdate, PingTimes Back, PingTimes Front) : IWireType<OsdPing>
{
    public static int MinimumSize => 8 + (2 * PingTimes.MinimumSize);

    /// <summary>In the format of C's <c>ctime</c>, as Ceph prints it.</summary>
    public string LastUpdateText
    {
        get
        {
            var time = DateTimeOffset.FromUnixTimeSeconds(LastUpdate);
            return string.Create(CultureInfo.InvariantCulture, $"{time:ddd MMM} {time.Day,2} {time:HH:mm:ss yyyy}");
        }
    }

    public static OsdPing Decode(ref WireReader reader)
    {
        var osd = reader.ReadInt32();
        var lastUpdate = reader.ReadUInt32();
        var back = reader.Read<PingTimes>();
        var front = reader.Read<PingTimes>();
        return new OsdPing(osd, lastUpdate, back, front);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteInt32(Osd);
        writer.WriteUInt32(LastUpdate);
        writer.Write(Back);
        writer.Write(Front);
    }

    internal void Dump(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteNumber("osd", Osd);
        json.WriteString("last update", LastUpdateText);
        json.WriteStartArray("interfaces");
        Back.Dump(json, "back");
        if (Front.Average[0] != 0)
        {
            Front.Dump(json, "front");
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}
