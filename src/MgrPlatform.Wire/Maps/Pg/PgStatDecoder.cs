using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>Decodes a <see cref="PgStat"/> into the caller's storage. It allocates only the lists that have changed.</summary>
internal static class PgStatDecoder
{
    /// <summary>Overwrites all of <paramref name="info"/> and <paramref name="counters"/>.</summary>
    /// <param name="known">From the PG's previous report. Its lists are reused if they are equal.</param>
    public static void Read(ref WireReader reader, PgInfo known, PgInfo info, ref PgCounters counters)
    {
        var scope = reader.BeginStruct(PgStat.PacificVersion, PgStat.TentacleVersion);
        info.StructVersion = Math.Min(scope.Version, PgStat.TentacleVersion);
        counters.Version = reader.Read<EVersion>();
        counters.ReportedSequence = reader.ReadUInt64();
        counters.ReportedEpoch = reader.ReadUInt32();
        ulong lowState = reader.ReadUInt32(); // The upper half comes below.
        counters.LogStart = reader.Read<EVersion>();
        counters.OndiskLogStart = reader.Read<EVersion>();
        info.Created = reader.ReadUInt32();
        info.LastEpochClean = reader.ReadUInt32();
        info.Parent = reader.Read<PgId>();
        info.ParentSplitBits = reader.ReadUInt32();
        info.LastScrub = reader.Read<EVersion>();
        info.LastScrubStamp = reader.Read<UTime>();
        ObjectStatSum.DecodeCollection(ref reader, counters);
        counters.LogSize = reader.ReadInt64();
        counters.OndiskLogSize = reader.ReadInt64();
        info.Up = ReadOsds(ref reader, known.Up);
        info.Acting = TrySkip(ref reader, info.Up, Codecs.Int32) ? info.Up : ReadOsds(ref reader, known.Acting);
        counters.LastFresh = reader.Read<UTime>();
        info.LastChange = reader.Read<UTime>();
        counters.LastActive = reader.Read<UTime>();
        counters.LastClean = reader.Read<UTime>();
        counters.LastUnstale = reader.Read<UTime>();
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
        counters.LastUndegraded = reader.Read<UTime>();
        counters.LastFullsized = reader.Read<UTime>();
        info.HitsetBytesStatsInvalid = reader.ReadBool();
        counters.LastPeered = reader.Read<UTime>();
        info.LastBecamePeered = reader.Read<UTime>();
        info.PinStatsInvalid = reader.ReadBool();
        info.SnapTrimQueueLength = reader.ReadUInt32();
        info.State = (PgState)(lowState | ((ulong)reader.ReadUInt32() << 32));
        info.PurgedSnaps = ReadValues(ref reader, known.PurgedSnaps);
        info.ManifestStatsInvalid = reader.ReadBool();
        info.AvailableNoMissing = ReadValues(ref reader, known.AvailableNoMissing);
        info.ObjectLocations = ReadLocations(ref reader, known.ObjectLocations);
        ReadNewerFields(ref reader, info, ref counters);
        reader.EndStruct(scope);
    }

    private static void ReadNewerFields(ref WireReader reader, PgInfo info, ref PgCounters counters)
    {
        var hasSchedule = info.StructVersion >= PgStat.ScrubScheduleVersion;
        info.LastScrubDuration = hasSchedule ? reader.ReadInt32() : 0;
        info.Schedule = hasSchedule ? reader.Read<ScrubSchedule>() : ScrubSchedule.Unknown;
        info.ObjectsScrubbed = hasSchedule ? reader.ReadInt64() : 0;

        var hasSnapTrim = info.StructVersion >= PgStat.SnapTrimVersion;
        info.ScrubDuration = hasSnapTrim ? reader.ReadDouble() : 0;
        info.ObjectsTrimmed = hasSnapTrim ? reader.ReadInt64() : 0;
        info.SnapTrimDuration = hasSnapTrim ? reader.ReadDouble() : 0;

        counters.LogDupsSize = info.StructVersion >= PgStat.ReefVersion ? reader.ReadInt64() : 0;

        var hasReservations = info.StructVersion >= PgStat.TentacleVersion;
        info.OsdToRespond = hasReservations ? reader.ReadUInt16() : default;
        info.ReservationOrdinal = hasReservations ? reader.ReadByte() : default;
        info.ReservationCount = hasReservations ? reader.ReadByte() : default;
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
