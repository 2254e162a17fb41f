using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>More of an OSD's history.</summary>
/// <param name="LaggyProbability">
/// A fraction of 2^32. Ceph's daemons keep it as a number of 32 bits with a fraction, of which 24 count: see <see cref="Keep"/>.
/// </param>
/// <param name="OldWeight">What it weighed before it was marked out by itself.</param>
public sealed record OsdExtraInfo(
    UTime DownStamp,
    uint LaggyProbability,
    uint LaggyInterval,
    Features Features,
    uint OldWeight,
    UTime LastPurgedSnapsScrub,
    uint DeadEpoch) : IWireType<OsdExtraInfo>
{
    private const float Whole = 4294967296f;
    private const uint MaxLaggy = 0xffffff00;
    private const byte NautilusVersion = 3;
    private const byte Version = 4;
    private const byte OldestReader = 1;

    public static readonly OsdExtraInfo None = new(UTime.Zero, 0, 0, Features.None, 0, UTime.Zero, 0);

    public static int MinimumSize => 6;

    /// <summary>How often this OSD was only slow when it was marked down, from 0 to 1.</summary>
    public float LaggyShare() => LaggyProbability / Whole;

    /// <inheritdoc cref="LaggyShare"/>
    public OsdExtraInfo WithLaggyShare(float share) => this with { LaggyProbability = (uint)Math.Clamp(share * Whole, 0, MaxLaggy) };

    public static OsdExtraInfo Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(NautilusVersion, Version);
        var downStamp = reader.Read<UTime>();
        var laggyProbability = Keep(reader.ReadUInt32());
        var laggyInterval = reader.ReadUInt32();
        var features = (Features)reader.ReadUInt64();
        var oldWeight = reader.ReadUInt32();
        var lastPurgedSnapsScrub = scope.Version >= Version ? reader.Read<UTime>() : UTime.Zero;
        var deadEpoch = scope.Version >= Version ? reader.ReadUInt32() : 0;
        reader.EndStruct(scope);
        return new OsdExtraInfo(downStamp, laggyProbability, laggyInterval, features, oldWeight, lastPurgedSnapsScrub, deadEpoch);
    }

    public void Encode(WireWriter writer)
    {
        // Monitors encode a map for require_osd_release, and its checksum depends on the version.
        var version = writer.Features.HasFlag(Features.ServerOctopus) ? Version : NautilusVersion;
        var scope = writer.BeginStruct(version, OldestReader);
        writer.Write(DownStamp);
        writer.WriteUInt32(LaggyProbability);
        writer.WriteUInt32(LaggyInterval);
        writer.WriteUInt64((ulong)Features);
        writer.WriteUInt32(OldWeight);
        if (version >= Version)
        {
            writer.Write(LastPurgedSnapsScrub);
            writer.WriteUInt32(DeadEpoch);
        }

        writer.EndStruct(scope);
    }

    /// <summary>
    /// What an OSD writes again when it has read this fraction. Every daemon must write the same map, or its checksum is refused; maps that
    /// hold another number are of monitors that did not know. What rounds up to the whole comes out as nothing.
    /// </summary>
    private static uint Keep(uint fraction) => (float)fraction is var kept and < Whole ? (uint)kept : 0;
}
