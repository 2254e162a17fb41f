using System.IO.Hashing;
using System.Runtime.InteropServices;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>
/// Decodes one <see cref="MPGStats"/> after another into the same storage. A PG's <see cref="PgInfo"/> is decoded and allocated only if
/// it has changed. Nothing here refers to the message's bytes. Not thread-safe.
/// </summary>
public sealed class PgStatsBuffer
{
    private const int MaxRetainedEntries = 1024;
    private const int MaxRetainedInfoBytes = 64 * 1024;

    private readonly List<(PgId Id, int Primary, PgInfo Info, PgCounters Counters)> _pgs = [];
    private readonly List<(long Pool, StoreStatfs Statfs)> _pools = [];
    private readonly List<PgInfoCache.Entry> _entries = [];
    private WireWriter _infoBytes = new();

    public OsdStat OsdStat { get; private set; } = OsdStat.Zero;

    /// <summary><c>Primary</c> is a copy of <see cref="PgInfo.ActingPrimary"/>, whose object is rarely in the CPU's cache.</summary>
    public ReadOnlySpan<(PgId Id, int Primary, PgInfo Info, PgCounters Counters)> Pgs => CollectionsMarshal.AsSpan(_pgs);

    public ReadOnlySpan<(long Pool, StoreStatfs Statfs)> Pools => CollectionsMarshal.AsSpan(_pools);

    /// <summary>The number of PGs in the last report whose <see cref="PgInfo"/> had to be decoded.</summary>
    public int DecodedInfos { get; private set; }

    /// <param name="cache">The sender's. It is updated for the next report.</param>
    /// <exception cref="WireFormatException">The message is malformed, and the buffer's content must not be used.</exception>
    public void Read(ReadOnlySpan<byte> front, ushort version, PgInfoCache cache)
    {
        Reset(_pgs);
        Reset(_pools);
        Reset(_entries);
        DecodedInfos = 0;
        var reader = new WireReader(front);
        PaxosField.Read(ref reader);
        reader.ReadUuid();
        OsdStat = OsdStat.Decode(ref reader);
        ReadOnlySpan<PgInfoCache.Entry> previous = cache.Entries;
        for (var left = reader.ReadCount(PgId.MinimumSize + PgStat.MinimumSize); left > 0; left--)
        {
            ReadPg(ref reader, ref previous);
        }

        reader.Skip(sizeof(uint) + UTime.MinimumSize); // Epoch and HadMapFor.
        var pools = version >= MPGStats.PoolsVersion ? reader.ReadCount(sizeof(long) + StoreStatfs.MinimumSize) : 0;
        for (var i = 0; i < pools; i++)
        {
            _pools.Add((reader.ReadInt64(), StoreStatfs.Decode(ref reader)));
        }

        if (_entries.Count != cache.Entries.Length)
        {
            cache.Entries = [.. _entries];
        }
        else if (DecodedInfos > 0)
        {
            _entries.CopyTo(cache.Entries);
        }
    }

    private static void Reset<T>(List<T> entries)
    {
        entries.Clear();
        entries.Capacity = Math.Min(entries.Capacity, MaxRetainedEntries);
    }

    /// <summary>Returns the PG's entry, if it has one, and removes it and the entries of the PGs that sort before it.</summary>
    private static PgInfoCache.Entry? TakeEntry(ref ReadOnlySpan<PgInfoCache.Entry> previous, PgId id)
    {
        while (!previous.IsEmpty && previous[0].Id.CompareTo(id) <= 0)
        {
            var entry = previous[0];
            previous = previous[1..];
            if (entry.Id == id)
            {
                return entry;
            }
        }

        return null;
    }

    private void ReadPg(ref WireReader reader, ref ReadOnlySpan<PgInfoCache.Entry> previous)
    {
        CollectionsMarshal.SetCount(_pgs, _pgs.Count + 1);
        ref var pg = ref CollectionsMarshal.AsSpan(_pgs)[^1];
        pg.Id = PgId.Decode(ref reader);
        if (_infoBytes.Length > MaxRetainedInfoBytes)
        {
            _infoBytes = new WireWriter();
        }

        _infoBytes.Clear();
        PgStatDecoder.ReadCounters(ref reader, ref pg.Counters, _infoBytes);
        var hash = XxHash128.HashToUInt128(_infoBytes.Written);
        var entry = TakeEntry(ref previous, pg.Id);
        if (entry?.Hash != hash)
        {
            var info = PgStatDecoder.ReadInfo(_infoBytes.Written, entry?.Info ?? PgInfo.None);
            entry = new PgInfoCache.Entry(pg.Id, hash, info.ActingPrimary, info);
            DecodedInfos++;
        }

        pg.Primary = entry.Value.Primary;
        pg.Info = entry.Value.Info;
        if (_entries.Count < PgInfoCache.Capacity)
        {
            _entries.Add(entry.Value);
        }
    }
}
