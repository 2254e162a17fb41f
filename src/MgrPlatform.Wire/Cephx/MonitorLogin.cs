using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Cephx;

/// <summary>The payload of the first AUTH_REQUEST to a monitor, for the methods none and cephx alike.</summary>
/// <param name="GlobalId">Zero on the first connection. A reconnecting client sends its previous global ID.</param>
public sealed record MonitorLogin(EntityName Name, ulong GlobalId) : IWireType<MonitorLogin>
{
    /// <summary>The first byte of the payload. Ceph uses 10 to 19 for authentication to a monitor, and 1 to 9 for authorizers.</summary>
    public const byte Mode = 10;

    public static int MinimumSize => 17;

    public static MonitorLogin Decode(ref WireReader reader)
    {
        var mode = reader.ReadByte();
        if (mode != Mode)
        {
            throw new WireFormatException($"unsupported auth mode {mode}; expected {Mode}", reader.Position);
        }

        var name = reader.Read<EntityName>();
        var globalId = reader.ReadUInt64();
        return new MonitorLogin(name, globalId);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteByte(Mode);
        writer.Write(Name);
        writer.WriteUInt64(GlobalId);
    }
}
