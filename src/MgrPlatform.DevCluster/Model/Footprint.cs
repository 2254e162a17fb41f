using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.DevCluster.Model;

/// <summary>The space that some data takes in an OSD's object store, in bytes.</summary>
internal readonly record struct Footprint(
    long Allocated, long Stored, long Compressed, long CompressedAllocated, long CompressedOriginal, long Omap)
{
    public long Used => Allocated + Omap;

    public static Footprint Of(StoreStatfs statfs) => new(
        statfs.Allocated,
        statfs.DataStored,
        statfs.DataCompressed,
        statfs.DataCompressedAllocated,
        statfs.DataCompressedOriginal,
        statfs.OmapAllocated);

    /// <summary>Data without compression or allocation overhead.</summary>
    public static Footprint Plain(long bytes, long omap = 0) => new(bytes, bytes, 0, 0, 0, omap);

    public static Footprint operator +(Footprint left, Footprint right) => left.Combine(right, static (a, b) => a + b);

    public static Footprint operator -(Footprint left, Footprint right) => left.Combine(right, static (a, b) => a - b);

    public Footprint Times(double factor) => factor == 1 ? this : Times(factor, factor);

    public Footprint Times(double dataFactor, double omapFactor) => new(
        (long)(Allocated * dataFactor),
        (long)(Stored * dataFactor),
        (long)(Compressed * dataFactor),
        (long)(CompressedAllocated * dataFactor),
        (long)(CompressedOriginal * dataFactor),
        (long)(Omap * omapFactor));

    /// <summary>
    /// Moves this measured footprint along with an estimate of it. It grows by what the estimate grows, and shrinks in proportion, so
    /// that it is exact at the start and zero when all data has left.
    /// </summary>
    public Footprint Follow(Footprint estimateThen, Footprint estimateNow) => new(
        Follow(Allocated, estimateThen.Allocated, estimateNow.Allocated),
        Follow(Stored, estimateThen.Stored, estimateNow.Stored),
        Follow(Compressed, estimateThen.Compressed, estimateNow.Compressed),
        Follow(CompressedAllocated, estimateThen.CompressedAllocated, estimateNow.CompressedAllocated),
        Follow(CompressedOriginal, estimateThen.CompressedOriginal, estimateNow.CompressedOriginal),
        Follow(Omap, estimateThen.Omap, estimateNow.Omap));

    public Footprint Combine(Footprint other, Func<long, long, long> combine) => new(
        combine(Allocated, other.Allocated),
        combine(Stored, other.Stored),
        combine(Compressed, other.Compressed),
        combine(CompressedAllocated, other.CompressedAllocated),
        combine(CompressedOriginal, other.CompressedOriginal),
        combine(Omap, other.Omap));

    /// <summary>Replaces the data fields of a statfs.</summary>
    public StoreStatfs WriteTo(StoreStatfs statfs) => statfs with
    {
        Allocated = Math.Max(0, Allocated),
        DataStored = Math.Max(0, Stored),
        DataCompressed = Math.Max(0, Compressed),
        DataCompressedAllocated = Math.Max(0, CompressedAllocated),
        DataCompressedOriginal = Math.Max(0, CompressedOriginal),
        OmapAllocated = Math.Max(0, Omap),
    };

    private static long Follow(long measured, long then, long now) =>
        now >= then ? measured + (now - then) : (long)(measured * ((double)now / then));
}
