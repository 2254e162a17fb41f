using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>A count of problems that a daemon reports, such as slow operations.</summary>
/// <param name="Value">
/// One 64-bit number or two 32-bit numbers. For slow operations, these are the count and the age of the oldest in seconds.
/// </param>
public readonly record struct DaemonHealthMetric(DaemonHealthMetricType Type, ulong Value) : IWireType<DaemonHealthMetric>
{
    private const byte Version = 1;

    public static int MinimumSize => 15;

    public uint Low => (uint)Value;

    public uint High => (uint)(Value >> 32);

    public static DaemonHealthMetric Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var type = (DaemonHealthMetricType)reader.ReadByte();
        var value = reader.ReadUInt64();
        reader.EndStruct(scope);
        return new DaemonHealthMetric(type, value);
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, Version);
        writer.WriteByte((byte)Type);
        writer.WriteUInt64(Value);
        writer.EndStruct(scope);
    }
}
