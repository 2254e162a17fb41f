using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// A group that no OSD has reported yet, as of one epoch. The OSD that is to make it wants to know who may have made it, and written to it,
/// before: <see cref="PgHistory"/> and <see cref="PastIntervals"/> are what an OSD itself would have noted down. Pure.
/// </summary>
internal sealed record CreatingPg(PgCreation Order, PgPlacement Placement, PgHistory History, PastIntervals PastIntervals)
    : IWireType<CreatingPg>
{
    private const byte Version = 1;

    public static int MinimumSize => 6;

    public static CreatingPg Begin(PgCreation order, PgPlacement placement) =>
        new(order, placement, PgHistory.OfNew(order.Epoch, order.Stamp), PastIntervals.None);

    /// <summary>The group in the epoch after <paramref name="last"/>.</summary>
    /// <param name="placement">Where it lies then.</param>
    public CreatingPg Follow(PgId group, OsdMap last, OsdMap next, PgPlacement placement)
    {
        if (!last.Client.Pools.TryGetValue(group.Pool, out var before) || !next.Client.Pools.TryGetValue(group.Pool, out var after)
            || !IsNewInterval(before, after, last.Client.Flags ^ next.Client.Flags, placement))
        {
            return this;
        }

        var first = History.SameIntervalSince;
        var epoch = next.Epoch;
        var mayHaveWritten = MayHaveWritten(last, first, Math.Max(before.MinSize, after.MinSize));
        return this with
        {
            Placement = placement,
            PastIntervals = PastIntervals.Add(first, epoch - 1, Placement.Acting, before.Type == PoolType.Erasure, mayHaveWritten),
            History = History with
            {
                SameIntervalSince = epoch,
                SameUpSince = Placement.Up.SequenceEqual(placement.Up) ? History.SameUpSince : epoch,
                SamePrimarySince = Placement.ActingPrimary == placement.ActingPrimary ? History.SamePrimarySince : epoch,
                LastEpochSplit = after.PgCount > before.PgCount ? epoch : History.LastEpochSplit,
            },
        };
    }

    public static CreatingPg Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var order = reader.Read<PgCreation>();
        var placement = new PgPlacement(
            reader.ReadList(Codecs.Int32), reader.ReadInt32(), reader.ReadList(Codecs.Int32), reader.ReadInt32());
        var history = reader.Read<PgHistory>();
        var pastIntervals = reader.Read<PastIntervals>();
        reader.EndStruct(scope);
        return new CreatingPg(order, placement, history, pastIntervals);
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, Version);
        writer.Write(Order);
        writer.WriteList(Placement.Up, Codecs.Int32);
        writer.WriteInt32(Placement.UpPrimary);
        writer.WriteList(Placement.Acting, Codecs.Int32);
        writer.WriteInt32(Placement.ActingPrimary);
        writer.Write(History);
        writer.Write(PastIntervals);
        writer.EndStruct(scope);
    }

    // PGs that split or merge also start a new interval. There is no need to find out which: an extra interval is harmless.
    private bool IsNewInterval(PgPool before, PgPool after, OsdMapFlags changedFlags, PgPlacement placement) =>
        Placement.ActingPrimary != placement.ActingPrimary || Placement.UpPrimary != placement.UpPrimary
        || !Placement.Acting.SequenceEqual(placement.Acting) || !Placement.Up.SequenceEqual(placement.Up)
        || before.Size != after.Size || before.MinSize != after.MinSize
        || before.PgCount != after.PgCount || before.PgCountPending != after.PgCountPending
        || before.PeeringCrush != after.PeeringCrush
        || (changedFlags & (OsdMapFlags.SortBitwise | OsdMapFlags.RecoveryDeletes)) != OsdMapFlags.None;

    // Only a primary that the map knew to be alive in that interval can have served it.
    private bool MayHaveWritten(OsdMap last, uint first, int minSize)
    {
        var primary = Placement.ActingPrimary;
        return primary >= 0 && primary < last.Daemons.Infos.Count
            && Placement.Acting.Count(static osd => osd != CrushMapper.NoDevice) >= minSize
            && last.Daemons.Infos[primary].UpThru >= first && last.Daemons.Infos[primary].UpFrom <= first;
    }
}
