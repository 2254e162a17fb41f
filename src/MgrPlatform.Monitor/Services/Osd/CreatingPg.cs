using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The peering history, as of one epoch, of a PG that no OSD has reported as created. The primary that creates the PG must know
/// which OSDs may already have created it and accepted writes. <see cref="PgHistory"/> and <see cref="PastIntervals"/> therefore
/// hold what an OSD would have recorded itself. Pure.
/// </summary>
internal sealed record CreatingPg(PgCreation Order, PgPlacement Placement, PgHistory History, PastIntervals PastIntervals)
    : IWireType<CreatingPg>
{
    private const byte Version = 1;

    public static int MinimumSize => 6;

    public static CreatingPg Begin(PgCreation order, PgPlacement placement) =>
        new(order, placement, PgHistory.OfNew(order.Epoch, order.Stamp), PastIntervals.None);

    /// <summary>Returns the PG's state in <paramref name="next"/>, the map that follows <paramref name="last"/>.</summary>
    /// <param name="placement">The PG's mapping in <paramref name="next"/>.</param>
    public CreatingPg Follow(PgId pg, OsdMap last, OsdMap next, PgPlacement placement)
    {
        if (!last.Client.Pools.TryGetValue(pg.Pool, out var before) || !next.Client.Pools.TryGetValue(pg.Pool, out var after)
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

    // A split or merge starts a new interval. Any change of pg_num counts for all PGs of the pool, because an extra interval is
    // harmless.
    private bool IsNewInterval(PgPool before, PgPool after, OsdMapFlags changedFlags, PgPlacement placement) =>
        Placement.ActingPrimary != placement.ActingPrimary || Placement.UpPrimary != placement.UpPrimary
        || !Placement.Acting.SequenceEqual(placement.Acting) || !Placement.Up.SequenceEqual(placement.Up)
        || before.Size != after.Size || before.MinSize != after.MinSize
        || before.PgCount != after.PgCount || before.PgCountPending != after.PgCountPending
        || before.PeeringCrush != after.PeeringCrush
        || (changedFlags & (OsdMapFlags.SortBitwise | OsdMapFlags.RecoveryDeletes)) != OsdMapFlags.None;

    // Ceph's maybe_went_rw: an interval can have accepted writes only if it had min_size OSDs and the primary's up_thru reached
    // it.
    private bool MayHaveWritten(OsdMap last, uint first, int minSize)
    {
        var primary = Placement.ActingPrimary;
        return primary >= 0 && primary < last.Daemons.Infos.Count
            && Placement.Acting.Count(static osd => osd != CrushMapper.NoDevice) >= minSize
            && last.Daemons.Infos[primary].UpThru >= first && last.Daemons.Infos[primary].UpFrom <= first;
    }
}
