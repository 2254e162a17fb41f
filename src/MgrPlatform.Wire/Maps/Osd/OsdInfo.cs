using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>Ceph's <c>osd_info_t</c>: the epochs in which an OSD was last clean, up, down and lost.</summary>
public readonly record struct OsdInfo(uint LastCleanBegin, uint LastCleanEnd, uint UpFrom, uint UpThru, uint DownAt, uint LostAt)
    : IWireType<OsdInfo>
{
    private const byte Version = 1;

    public static int MinimumSize => 25;

    public static OsdInfo Decode(ref WireReader reader)
    {
        var version = reader.ReadByte();
        if (version != Version)
        {
            throw new WireFormatException($"unsupported OSD info version {version}; expected {Version}", reader.Position);
        }

        var lastCleanBegin = reader.ReadUInt32();
        var lastCleanEnd = reader.ReadUInt32();
        var upFrom = reader.ReadUInt32();
        var upThru = reader.ReadUInt32();
        var downAt = reader.ReadUInt32();
        var lostAt = reader.ReadUInt32();
        return new OsdInfo(lastCleanBegin, lastCleanEnd, upFrom, upThru, downAt, lostAt);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteByte(Version);
        writer.WriteUInt32(LastCleanBegin);
        writer.WriteUInt32(LastCleanEnd);
        writer.WriteUInt32(UpFrom);
        writer.WriteUInt32(UpThru);
        writer.WriteUInt32(DownAt);
        writer.WriteUInt32(LostAt);
    }
}
