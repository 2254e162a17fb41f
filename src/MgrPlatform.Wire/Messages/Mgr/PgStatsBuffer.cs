using System.Runtime.InteropServices;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>
/// Decodes one <see cref="MPGStats"/> after another into the same storage. A PG allocates nothing unless its <see cref="PgInfo"/> has
/// changed. Nothing here refers to the message's bytes. Not thread-safe.
/// </summary>
/// <param name="findKnown">Returns the stored part of a PG, or null.</param>
public sealed class PgStatsBuffer(Func<PgId, PgInfo?> findKnown)
{
    private const int MaxRetainedEntries = 4096;

    private readonly List<(PgId Id, PgInfo Info, PgCounters Counters)> _pgs = [];
    private readonly List<(long Pool, StoreStatfs Statfs)> _pools = [];
    private readonly PgInfo _scratch = new();

    public OsdStat OsdStat { get; private set; } = OsdStat.Zero;

    public ReadOnlySpan<(PgId Id, PgInfo Info, PgCounters Counters)> Pgs => CollectionsMarshal.AsSpan(_pgs);

    public ReadOnlySpan<(long Pool, StoreStatfs Statfs)> Pools => CollectionsMarshal.AsSpan(_pools);

    /// <exception cref="WireFormatException">The message is malformed, and the buffer's content must not be used.</exception>
    public void Read(ReadOnlySpan<byte> front, ushort version)
    {
        Reset(_pgs);
        Reset(_pools);
        var reader = new WireReader(front);
        PaxosField.Read(ref reader);
        reader.ReadUuid();
        OsdStat = OsdStat.Decode(ref reader);
        for (var left = reader.ReadCount(PgId.MinimumSize + PgStat.MinimumSize); left > 0; left--)
        {
            ReadPg(ref reader);
        }

        reader.Skip(sizeof(uint) + UTime.MinimumSize); // Epoch and HadMapFor.
        var pools = version >= MPGStats.PoolsVersion ? reader.ReadCount(sizeof(long) + StoreStatfs.MinimumSize) : 0;
        for (var i = 0; i < pools; i++)
        {
            _pools.Add((reader.ReadInt64(), StoreStatfs.Decode(ref reader)));
        }
    }

    private static void Reset<T>(List<T> entries)
    {
        entries.Clear();
        entries.Capacity = Math.Min(entries.Capacity, MaxRetainedEntries);
    }

    private void ReadPg(ref WireReader reader)
    {
        CollectionsMarshal.SetCount(_pgs, _pgs.Count + 1);
        ref var pg = ref CollectionsMarshal.AsSpan(_pgs)[^1];
        pg.Id = PgId.Decode(ref reader);
        var known = findKnown(pg.Id) ?? PgInfo.None;
        PgStatDecoder.Read(ref reader, known, _scratch, ref pg.Counters);
        pg.Info = _scratch == known ? known : _scratch with { };
    }
}
