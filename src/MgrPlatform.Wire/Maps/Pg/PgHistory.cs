using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>The epochs in which a PG was created, remapped, activated and scrubbed (Ceph's <c>pg_history_t</c>).</summary>
public sealed record PgHistory : IWireType<PgHistory>
{
    private const byte Version = 10;
    private const byte OldestReader = 4;

    public static int MinimumSize => 6;

    public uint Created { get; init; }

    public uint LastEpochStarted { get; init; }

    public uint LastEpochClean { get; init; }

    public uint LastEpochSplit { get; init; }

    /// <summary>The first epoch of the current interval, in which the PG has had the same OSDs in the same order.</summary>
    public uint SameIntervalSince { get; init; }

    public uint SameUpSince { get; init; }

    public uint SamePrimarySince { get; init; }

    public EVersion LastScrub { get; init; }

    public UTime LastScrubStamp { get; init; }

    public EVersion LastDeepScrub { get; init; }

    public UTime LastDeepScrubStamp { get; init; }

    public UTime LastCleanScrubStamp { get; init; }

    public uint LastEpochMarkedFull { get; init; }

    public uint LastIntervalStarted { get; init; }

    public uint LastIntervalClean { get; init; }

    public uint PoolCreated { get; init; }

    /// <summary>The duration for which an earlier primary may still serve reads.</summary>
    public UTime PriorReadableFor { get; init; }

    /// <summary>
    /// The history of a PG that is created in this epoch. Its scrub stamps are the time of creation, because it was never scrubbed.
    /// </summary>
    public static PgHistory OfNew(uint epoch, UTime stamp) => new()
    {
        Created = epoch,
        PoolCreated = epoch,
        SameIntervalSince = epoch,
        SameUpSince = epoch,
        SamePrimarySince = epoch,
        LastScrubStamp = stamp,
        LastDeepScrubStamp = stamp,
        LastCleanScrubStamp = stamp,
    };

    public static PgHistory Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version, Version);
        var history = new PgHistory
        {
            Created = reader.ReadUInt32(),
            LastEpochStarted = reader.ReadUInt32(),
            LastEpochClean = reader.ReadUInt32(),
            LastEpochSplit = reader.ReadUInt32(),
            SameIntervalSince = reader.ReadUInt32(),
            SameUpSince = reader.ReadUInt32(),
            SamePrimarySince = reader.ReadUInt32(),
            LastScrub = reader.Read<EVersion>(),
            LastScrubStamp = reader.Read<UTime>(),
            LastDeepScrub = reader.Read<EVersion>(),
            LastDeepScrubStamp = reader.Read<UTime>(),
            LastCleanScrubStamp = reader.Read<UTime>(),
            LastEpochMarkedFull = reader.ReadUInt32(),
            LastIntervalStarted = reader.ReadUInt32(),
            LastIntervalClean = reader.ReadUInt32(),
            PoolCreated = reader.ReadUInt32(),
            PriorReadableFor = reader.Read<UTime>(),
        };
        reader.EndStruct(scope);
        return history;
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, OldestReader);
        writer.WriteUInt32(Created);
        writer.WriteUInt32(LastEpochStarted);
        writer.WriteUInt32(LastEpochClean);
        writer.WriteUInt32(LastEpochSplit);
        writer.WriteUInt32(SameIntervalSince);
        writer.WriteUInt32(SameUpSince);
        writer.WriteUInt32(SamePrimarySince);
        writer.Write(LastScrub);
        writer.Write(LastScrubStamp);
        writer.Write(LastDeepScrub);
        writer.Write(LastDeepScrubStamp);
        writer.Write(LastCleanScrubStamp);
        writer.WriteUInt32(LastEpochMarkedFull);
        writer.WriteUInt32(LastIntervalStarted);
        writer.WriteUInt32(LastIntervalClean);
        writer.WriteUInt32(PoolCreated);
        writer.Write(PriorReadableFor);
        writer.EndStruct(scope);
    }
}
