using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// A stretch pool's peering constraints: how many sites must be in a PG's acting set before the PG can become active.
/// </summary>
/// <param name="MandatoryMember">The CRUSH ID of a site that must be in the acting set; <c>int.MaxValue</c> for none.</param>
public readonly record struct PeeringCrush(uint BucketCount, uint BucketTarget, uint BucketBarrier, int MandatoryMember)
    : IWireType<PeeringCrush>
{
    public static readonly PeeringCrush None = new(0, 0, 0, int.MaxValue);

    public static int MinimumSize => 16;

    public static PeeringCrush Decode(ref WireReader reader)
    {
        var bucketCount = reader.ReadUInt32();
        var bucketTarget = reader.ReadUInt32();
        var bucketBarrier = reader.ReadUInt32();
        var mandatoryMember = reader.ReadInt32();
        return new PeeringCrush(bucketCount, bucketTarget, bucketBarrier, mandatoryMember);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteUInt32(BucketCount);
        writer.WriteUInt32(BucketTarget);
        writer.WriteUInt32(BucketBarrier);
        writer.WriteInt32(MandatoryMember);
    }
}
