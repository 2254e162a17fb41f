using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>
/// Decodes a <see cref="PgStat"/> in two steps. The first reads the counters, which change in every report, and only collects the other
/// bytes. The second decodes those into a <see cref="PgInfo"/>, and can be skipped if they are the same as before.
/// </summary>
internal static class PgStatDecoder
{
    /// <summary>Enough for the info bytes of a healthy replicated PG.</summary>
    public const int UsualInfoLength = 384;

    private const int Epoch = sizeof(uint);
    private const int Osd = sizeof(int);
    private const int Flag = sizeof(bool);
    private const int Time = 8;
    private const int Version = 12;
    private const int Id = 17;

    // The lengths of consecutive fields that ReadInfo decodes.
    private const int CreatedToScrubStamp = (2 * Epoch) + Id + sizeof(uint) + Version + Time;
    private const int MappingEpochToHitsetFlag = Epoch + Version + (3 * Time) + (2 * Osd) + (4 * Flag);
    private const int BecamePeeredToState = Time + Flag + sizeof(uint) + sizeof(uint);

    /// <summary>Overwrites all of <paramref name="counters"/>.</summary>
    /// <param name="infoBytes">Receives all other fields, for <see cref="ReadInfo"/>.</param>
    public static void ReadCounters(ref WireReader reader, ref PgCounters counters, WireWriter infoBytes)
    {
        var scope = reader.BeginStruct(PgStat.PacificVersion, PgStat.TentacleVersion);
        infoBytes.WriteByte(scope.Version);
        counters.Version = reader.Read<EVersion>();
        counters.ReportedSequence = reader.ReadUInt64();
        counters.ReportedEpoch = reader.ReadUInt32();
        infoBytes.WriteUInt32(reader.ReadUInt32()); // The lower half of the state.
        counters.LogStart = reader.Read<EVersion>();
        counters.OndiskLogStart = reader.Read<EVersion>();
        infoBytes.WriteBytes(reader.ReadBytes(CreatedToScrubStamp));
        ObjectStatSum.DecodeCollection(ref reader, counters);
        counters.LogSize = reader.ReadInt64();
        counters.OndiskLogSize = reader.ReadInt64();

        var start = reader.Position;
        SkipList(ref reader, Osd); // Up.
        SkipList(ref reader, Osd); // Acting.
        infoBytes.WriteBytes(reader.BytesSince(start));
        counters.LastFresh = reader.Read<UTime>();
        infoBytes.WriteUInt64(reader.ReadUInt64()); // LastChange.
        counters.LastActive = reader.Read<UTime>();
        counters.LastClean = reader.Read<UTime>();
        counters.LastUnstale = reader.Read<UTime>();

        start = reader.Position;
        reader.Skip(MappingEpochToHitsetFlag);
        SkipList(ref reader, Osd); // BlockedBy.
        infoBytes.WriteBytes(reader.BytesSince(start));
        counters.LastUndegraded = reader.Read<UTime>();
        counters.LastFullsized = reader.Read<UTime>();
        infoBytes.WriteByte(reader.ReadByte()); // HitsetBytesStatsInvalid.
        counters.LastPeered = reader.Read<UTime>();

        counters.LogDupsSize = 0;
        if (scope.Version >= PgStat.ReefVersion)
        {
            start = reader.Position;
            SkipToLogDupsSize(ref reader);
            infoBytes.WriteBytes(reader.BytesSince(start));
            counters.LogDupsSize = reader.ReadInt64();
        }

        infoBytes.WriteBytes(reader.ReadBytes(reader.Remaining));
        reader.EndStruct(scope);
    }

    /// <param name="infoBytes">From <see cref="ReadCounters"/>.</param>
    /// <param name="known">From the PG's previous report. Its lists are reused if they are equal.</param>
    public static PgInfo ReadInfo(ReadOnlySpan<byte> infoBytes, PgInfo known)
    {
        var reader = new WireReader(infoBytes);
        var info = new PgInfo { StructVersion = Math.Min(reader.ReadByte(), PgStat.TentacleVersion) };
        ulong lowState = reader.ReadUInt32(); // The upper half comes below.
        info.Created = reader.ReadUInt32();
        info.LastEpochClean = reader.ReadUInt32();
        info.Parent = reader.Read<PgId>();
        info.ParentSplitBits = reader.ReadUInt32();
        info.LastScrub = reader.Read<EVersion>();
        info.LastScrubStamp = reader.Read<UTime>();
        info.Up = ReadOsds(ref reader, known.Up);
        info.Acting = TrySkip(ref reader, info.Up, Codecs.Int32) ? info.Up : ReadOsds(ref reader, known.Acting);
        info.LastChange = reader.Read<UTime>();
        info.MappingEpoch = reader.ReadUInt32();
        info.LastDeepScrub = reader.Read<EVersion>();
        info.LastDeepScrubStamp = reader.Read<UTime>();
        info.StatsInvalid = reader.ReadBool();
        info.LastCleanScrubStamp = reader.Read<UTime>();
        info.LastBecameActive = reader.Read<UTime>();
        info.DirtyStatsInvalid = reader.ReadBool();
        info.UpPrimary = reader.ReadInt32();
        info.ActingPrimary = reader.ReadInt32();
        info.OmapStatsInvalid = reader.ReadBool();
        info.HitsetStatsInvalid = reader.ReadBool();
        info.BlockedBy = ReadOsds(ref reader, known.BlockedBy);
        info.HitsetBytesStatsInvalid = reader.ReadBool();
        info.LastBecamePeered = reader.Read<UTime>();
        info.PinStatsInvalid = reader.ReadBool();
        info.SnapTrimQueueLength = reader.ReadUInt32();
        info.State = (PgState)(lowState | ((ulong)reader.ReadUInt32() << 32));
        info.PurgedSnaps = ReadValues(ref reader, known.PurgedSnaps);
        info.ManifestStatsInvalid = reader.ReadBool();
        info.AvailableNoMissing = ReadValues(ref reader, known.AvailableNoMissing);
        info.ObjectLocations = ReadLocations(ref reader, known.ObjectLocations);
        ReadNewerFields(ref reader, info);
        return info;
    }

    private static void SkipList(ref WireReader reader, int elementSize) => reader.Skip(reader.ReadCount(elementSize) * elementSize);

    private static void SkipToLogDupsSize(ref WireReader reader)
    {
        reader.Skip(BecamePeeredToState);
        SkipList(ref reader, SnapInterval.MinimumSize);
        reader.Skip(Flag);
        SkipShards(ref reader); // AvailableNoMissing.
        for (var left = reader.ReadCount(PgLocation.MinimumSize); left > 0; left--)
        {
            SkipShards(ref reader);
            reader.Skip(sizeof(int));
        }

        reader.Skip(sizeof(int) + ScrubSchedule.MinimumSize + sizeof(long)); // Added in ScrubScheduleVersion.
        reader.Skip(sizeof(double) + sizeof(long) + sizeof(double)); // Added in SnapTrimVersion.
    }

    private static void SkipShards(ref WireReader reader)
    {
        for (var left = reader.ReadCount(PgShard.MinimumSize); left > 0; left--)
        {
            PgShard.Decode(ref reader);
        }
    }

    private static void ReadNewerFields(ref WireReader reader, PgInfo info)
    {
        if (info.StructVersion >= PgStat.ScrubScheduleVersion)
        {
            info.LastScrubDuration = reader.ReadInt32();
            info.Schedule = reader.Read<ScrubSchedule>();
            info.ObjectsScrubbed = reader.ReadInt64();
        }

        if (info.StructVersion >= PgStat.SnapTrimVersion)
        {
            info.ScrubDuration = reader.ReadDouble();
            info.ObjectsTrimmed = reader.ReadInt64();
            info.SnapTrimDuration = reader.ReadDouble();
        }

        if (info.StructVersion >= PgStat.TentacleVersion)
        {
            info.OsdToRespond = reader.ReadUInt16();
            info.ReservationOrdinal = reader.ReadByte();
            info.ReservationCount = reader.ReadByte();
        }
    }

    private static IReadOnlyList<int> ReadOsds(ref WireReader reader, IReadOnlyList<int> known) =>
        TrySkip(ref reader, known, Codecs.Int32) ? known : reader.ReadList(Codecs.Int32);

    private static IReadOnlyList<T> ReadValues<T>(ref WireReader reader, IReadOnlyList<T> known)
        where T : struct, IWireType<T>, IEquatable<T> =>
        TrySkip(ref reader, known, Codecs.Of<T>()) ? known : reader.ReadList<T>();

    private static IReadOnlyList<PgLocation> ReadLocations(ref WireReader reader, IReadOnlyList<PgLocation> known)
    {
        var start = reader.Position;
        var count = reader.ReadInt32();
        var isEqual = count == known.Count;
        for (var i = 0; isEqual && i < count; i++)
        {
            isEqual = TrySkip(ref reader, known[i].Shards, Codecs.Of<PgShard>()) && reader.ReadInt32() == known[i].Objects;
        }

        if (isEqual)
        {
            return known;
        }

        reader.Rewind(start);
        return reader.ReadList<PgLocation>();
    }

    /// <summary>Consumes the next list only if it equals <paramref name="known"/>.</summary>
    private static bool TrySkip<T>(ref WireReader reader, IReadOnlyList<T> known, Codec<T> element)
        where T : struct, IEquatable<T>
    {
        var start = reader.Position;
        var count = reader.ReadInt32();
        var isEqual = count == known.Count;
        for (var i = 0; isEqual && i < count; i++)
        {
            isEqual = element.Read(ref reader).Equals(known[i]);
        }

        if (!isEqual)
        {
            reader.Rewind(start);
        }

        return isEqual;
    }
}
