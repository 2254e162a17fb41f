using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>Ceph's <c>osd_xinfo_t</c>: an OSD's laggy history, features and other details that only daemons use.</summary>
/// <param name="LaggyProbability">
/// The probability in units of 2^-32. Ceph holds it in a float, so only 24 bits are significant; see <see cref="RoundThroughFloat"/>.
/// </param>
/// <param name="OldWeight">The reweight that the OSD had before it was marked out. It is restored when the OSD is marked in.</param>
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

    /// <summary>The probability, from 0 to 1, that this OSD is only slow when it appears to have failed.</summary>
    public float LaggyShare() => LaggyProbability / Whole;

    /// <inheritdoc cref="LaggyShare"/>
    public OsdExtraInfo WithLaggyShare(float share) => this with { LaggyProbability = (uint)Math.Clamp(share * Whole, 0, MaxLaggy) };

    public static OsdExtraInfo Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(NautilusVersion, Version);
        var downStamp = reader.Read<UTime>();
        var laggyProbability = RoundThroughFloat(reader.ReadUInt32());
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
        // Monitors encode a map with the features of require_osd_release, and the map's CRC depends on this version.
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
    /// Returns the value that an OSD encodes after it has decoded this one into a float. All daemons must encode the same bytes,
    /// or the map's CRC does not match. Earlier monitors stored values that do not survive this round trip. A value that rounds
    /// up to 2^32 becomes 0.
    /// </summary>
    private static uint RoundThroughFloat(uint fraction) => (float)fraction is var kept and < Whole ? (uint)kept : 0;
}
