using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Legacy;

/// <summary>What the first <c>MAuth</c> of messenger v1 holds.</summary>
public sealed record LegacyLogin(IReadOnlyList<uint> Methods, MonitorLogin Login)
{
    public static LegacyLogin Read(byte[] payload)
    {
        var reader = new WireReader(payload);
        reader.ReadByte(); // Its version.
        return new LegacyLogin(reader.ReadList(Codecs.UInt32), new MonitorLogin(reader.Read<EntityName>(), reader.ReadUInt64()));
    }
}
