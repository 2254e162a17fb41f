using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>Decodes a <see cref="PgStat"/> into the caller's storage. It allocates only the lists that have changed.</summary>
internal static class PgStatDecoder
{
    /// <summary>Overwrites all of <paramref name="lasting"/> and <paramref name="counters"/>.</summary>
    /// <param name="known">From the PG's previous report. Its lists are reused if they are equal.</param>
    public static void Read(ref WireReader reader, LastingPart known, LastingPart lasting, ref PgCounters counters)
    {
        var scope = reader.BeginStruct(PgStat.PacificVersion, PgStat.TentacleVersion);
        lasting.StructVersion = Math.Min(scope.Version, PgStat.TentacleVersion);
        counters.Version = reader.Read<EVersion>();
        counters.ReportedSequence = reader.ReadUInt64();
        counters.ReportedEpoch = reader.ReadUInt32();
        ulong lowState = reader.ReadUInt32(); // The upper half comes below.
        counters.LogStart = reader.Read<EVersion>();
        counters.OndiskLogStart = reader.Read<EVersion>();
        lasting.Created = reader.ReadUInt32();
        lasting.LastEpochClean = reader.ReadUInt32();
        lasting.Parent = reader.Read<PgId>();
        lasting.ParentSplitBits = reader.ReadUInt32();
        lasting.LastScrub = reader.Read<EVersion>();
        lasting.LastScrubStamp = reader.Read<UTime>();
        ObjectStatSum.DecodeCollection(ref reader, counters);
        counters.LogSize = reader.ReadInt64();
        counters.OndiskLogSize = reader.ReadInt64();
        lasting.Up = ReadOsds(ref reader, known.Up);
        lasting.Acting = TrySkip(ref reader, lasting.Up, Codecs.Int32) ? lasting.Up : ReadOsds(ref reader, known.Acting);
        counters.LastFresh = reader.Read<UTime>();
        lasting.LastChange = reader.Read<UTime>();
        counters.LastActive = reader.Read<UTime>();
        counters.LastClean = reader.Read<UTime>();
        counters.LastUnstale = reader.Read<UTime>();
        lasting.MappingEpoch = reader.ReadUInt32();
        lasting.LastDeepScrub = reader.Read<EVersion>();
        lasting.LastDeepScrubStamp = reader.Read<UTime>();
        lasting.StatsInvalid = reader.ReadBool();
        lasting.LastCleanScrubStamp = reader.Read<UTime>();
        lasting.LastBecameActive = reader.Read<UTime>();
        lasting.DirtyStatsInvalid = reader.ReadBool();
        lasting.UpPrimary = reader.ReadInt32();
        lasting.ActingPrimary = reader.ReadInt32();
        lasting.OmapStatsInvalid = reader.ReadBool();
        lasting.HitsetStatsInvalid = reader.ReadBool();
        lasting.BlockedBy = ReadOsds(ref reader, known.BlockedBy);
        counters.LastUndegraded = reader.Read<UTime>();
        counters.LastFullsized = reader.Read<UTime>();
        lasting.HitsetBytesStatsInvalid = reader.ReadBool();
        counters.LastPeered = reader.Read<UTime>();
        lasting.LastBecamePeered = reader.Read<UTime>();
        lasting.PinStatsInvalid = reader.ReadBool();
        lasting.SnapTrimQueueLength = reader.ReadUInt32();
        lasting.State = (PgState)(lowState | ((ulong)reader.ReadUInt32() << 32));
        lasting.PurgedSnaps = ReadValues(ref reader, known.PurgedSnaps);
        lasting.ManifestStatsInvalid = reader.ReadBool();
        lasting.AvailableNoMissing = ReadValues(ref reader, known.AvailableNoMissing);
        lasting.ObjectLocations = ReadLocations(ref reader, known.ObjectLocations);
        ReadNewerFields(ref reader, lasting, ref counters);
        reader.EndStruct(scope);
    }

    private static void ReadNewerFields(ref WireReader reader, LastingPart lasting, ref PgCounters counters)
    {
        var hasSchedule = lasting.StructVersion >= PgStat.ScrubScheduleVersion;
        lasting.LastScrubDuration = hasSchedule ? reader.ReadInt32() : 0;
        lasting.Schedule = hasSchedule ? reader.Read<ScrubSchedule>() : ScrubSchedule.Unknown;
        lasting.ObjectsScrubbed = hasSchedule ? reader.ReadInt64() : 0;

        var hasSnapTrim = lasting.StructVersion >= PgStat.SnapTrimVersion;
        lasting.ScrubDuration = hasSnapTrim ? reader.ReadDouble() : 0;
        lasting.ObjectsTrimmed = hasSnapTrim ? reader.ReadInt64() : 0;
        lasting.SnapTrimDuration = hasSnapTrim ? reader.ReadDouble() : 0;

        counters.LogDupsSize = lasting.StructVersion >= PgStat.ReefVersion ? reader.ReadInt64() : 0;

        var hasReservations = lasting.StructVersion >= PgStat.TentacleVersion;
        lasting.OsdToRespond = hasReservations ? reader.ReadUInt16() : default;
        lasting.ReservationOrdinal = hasReservations ? reader.ReadByte() : default;
        lasting.ReservationCount = hasReservations ? reader.ReadByte() : default;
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
