using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Legacy;

/// <summary>The payload of the first <c>MAuth</c> in msgr v1.</summary>
public sealed record LegacyLogin(IReadOnlyList<uint> Methods, MonitorLogin Login)
{
    public static LegacyLogin Read(byte[] payload)
    {
        var reader = new WireReader(payload);
        reader.ReadByte(); // The struct version.
        return new LegacyLogin(reader.ReadList(Codecs.UInt32), new MonitorLogin(reader.Read<EntityName>(), reader.ReadUInt64()));
    }
}
