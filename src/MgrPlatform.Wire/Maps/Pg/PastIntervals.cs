using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>
/// A PG's earlier acting sets, which peering needs to find every acknowledged write. They must extend to the epoch before
/// <see cref="PgHistory.SameIntervalSince"/>; otherwise the OSD that receives them aborts.
/// </summary>
/// <param name="Participants">All OSDs that were in one of the acting sets, with their shards, sorted.</param>
/// <param name="Writeable">The intervals in which there may have been writes.</param>
public sealed record PastIntervals(uint First, uint Last, IReadOnlyList<PgShard> Participants, IReadOnlyList<PastInterval> Writeable)
    : IWireType<PastIntervals>
{
    public static readonly PastIntervals None = new(0, 0, [], []);

    private const byte Version = 1;
    private const byte Nothing = 0;
    private const byte Compact = 2;

    public static int MinimumSize => 7;

    public bool IsEmpty => Last == 0;

    /// <summary>Returns a copy with another interval, which must follow the last one.</summary>
    /// <param name="acting">The acting set. A position without an OSD is <see cref="CrushMapper.NoDevice"/>.</param>
    /// <param name="isErasure">Whether the pool is erasure-coded, so that a position in the acting set is a shard ID.</param>
    public PastIntervals Add(uint first, uint last, IReadOnlyList<int> acting, bool isErasure, bool mayHaveWritten)
    {
        if (last <= Last || first > last)
        {
            throw new ArgumentException($"an interval from {first} to {last} does not follow one that ends in {Last}", nameof(last));
        }

        PgShard[] shards =
        [
            .. acting.Select((osd, place) => new PgShard(osd, isErasure ? (sbyte)place : PgShard.NoShard))
                .Where(static shard => shard.Osd != CrushMapper.NoDevice).Distinct().Order(Comparer<PgShard>.Create(Compare)),
        ];
        return new PastIntervals(
            IsEmpty ? first : First,
            last,
            [.. Participants.Union(shards).Order(Comparer<PgShard>.Create(Compare))],
            mayHaveWritten
                ? [.. Writeable.Where(older => !shards.All(older.Acting.Contains)), new PastInterval(first, last, shards)]
                : Writeable);
    }

    public static PastIntervals Decode(ref WireReader reader)
    {
        var outer = reader.BeginStruct(Version);
        var kind = reader.ReadByte();
        var intervals = kind switch
        {
            Nothing => None,
            Compact => DecodeCompact(ref reader),
            _ => throw new WireFormatException($"unknown past intervals type {kind}; expected {Compact}", reader.Position),
        };
        reader.EndStruct(outer);
        return intervals;
    }

    public void Encode(WireWriter writer)
    {
        var outer = writer.BeginStruct(Version, Version);
        writer.WriteByte(Compact);
        var scope = writer.BeginStruct(Version, Version);
        writer.WriteUInt32(First);
        writer.WriteUInt32(Last);
        writer.WriteList(Participants);
        writer.WriteList(Writeable);
        writer.EndStruct(scope);
        writer.EndStruct(outer);
    }

    private static PastIntervals DecodeCompact(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var first = reader.ReadUInt32();
        var last = reader.ReadUInt32();
        var participants = reader.ReadList<PgShard>();
        var writeable = reader.ReadList<PastInterval>();
        reader.EndStruct(scope);
        return new PastIntervals(first, last, participants, writeable);
    }

    private static int Compare(PgShard left, PgShard right) =>
        left.Osd != right.Osd ? left.Osd.CompareTo(right.Osd) : left.Shard.CompareTo(right.Shard);
}
