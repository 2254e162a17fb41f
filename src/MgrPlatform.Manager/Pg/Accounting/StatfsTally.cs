using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Accounting;

/// <summary>Sums store usage without allocating an object for each addition.</summary>
internal struct StatfsTally
{
    private ulong _total;
    private ulong _available;
    private ulong _internallyReserved;
    private long _allocated;
    private long _dataStored;
    private long _dataCompressed;
    private long _dataCompressedAllocated;
    private long _dataCompressedOriginal;
    private long _omapAllocated;
    private long _internalMetadata;

    /// <param name="sign">-1 to subtract.</param>
    public void Add(StoreStatfs statfs, long sign = 1)
    {
        unchecked
        {
            _total += (ulong)sign * statfs.Total;
            _available += (ulong)sign * statfs.Available;
            _internallyReserved += (ulong)sign * statfs.InternallyReserved;
            _allocated += sign * statfs.Allocated;
            _dataStored += sign * statfs.DataStored;
            _dataCompressed += sign * statfs.DataCompressed;
            _dataCompressedAllocated += sign * statfs.DataCompressedAllocated;
            _dataCompressedOriginal += sign * statfs.DataCompressedOriginal;
            _omapAllocated += sign * statfs.OmapAllocated;
            _internalMetadata += sign * statfs.InternalMetadata;
        }
    }

    public readonly StoreStatfs ToStatfs() => new(
        _total, _available, _internallyReserved, _allocated, _dataStored, _dataCompressed,
        _dataCompressedAllocated, _dataCompressedOriginal, _omapAllocated, _internalMetadata);
}
