using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages;

/// <summary>
/// The header of Ceph's <c>PaxosServiceMessage</c>, which starts most requests to the monitors: the map version that the sender
/// has, and two obsolete fields.
/// </summary>
internal static class PaxosField
{
    private const short NoMonitor = -1;

    public static ulong Read(ref WireReader reader)
    {
        var version = reader.ReadUInt64();
        reader.ReadInt16();
        reader.ReadUInt64();
        return version;
    }

    public static void Write(WireWriter writer, ulong version)
    {
        writer.WriteUInt64(version);
        writer.WriteInt16(NoMonitor);
        writer.WriteUInt64(0);
    }
}
