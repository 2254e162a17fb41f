using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>Encodes a <see cref="PgStat"/> from its two stored parts, without allocating.</summary>
internal static class PgStatEncoder
{
    private const byte OldestReader = 22;

    // For each struct version, the length of a PG whose lists are all empty.
    private static readonly int[] FixedLengths = [.. Enumerable.Range(0, PgStat.TentacleVersion + 1).Select(MeasureFixedLength)];

    /// <summary>The number of bytes that <see cref="Write"/> produces.</summary>
    public static long LengthOf(PgInfo info)
    {
        long length = FixedLengths[Math.Min(info.StructVersion, PgStat.TentacleVersion)];
        length += (long)(info.Up.Count + info.Acting.Count + info.BlockedBy.Count) * sizeof(int);
        length += (long)info.PurgedSnaps.Count * SnapInterval.MinimumSize;
        length += (long)info.AvailableNoMissing.Count * PgShard.MinimumSize;
        for (var i = 0; i < info.ObjectLocations.Count; i++)
        {
            length += PgLocation.MinimumSize + ((long)info.ObjectLocations[i].Shards.Count * PgShard.MinimumSize);
        }

        return length;
    }

    public static void Write(WireWriter writer, PgInfo info, in PgCounters counters)
    {
        var scope = writer.BeginStruct(info.StructVersion, OldestReader);
        writer.Write(counters.Version);
        writer.WriteUInt64(counters.ReportedSequence);
        writer.WriteUInt32(counters.ReportedEpoch);
        writer.WriteUInt32((uint)info.State);
        writer.Write(counters.LogStart);
        writer.Write(counters.OndiskLogStart);
        writer.WriteUInt32(info.Created);
        writer.WriteUInt32(info.LastEpochClean);
        writer.Write(info.Parent);
        writer.WriteUInt32(info.ParentSplitBits);
        writer.Write(info.LastScrub);
        writer.Write(info.LastScrubStamp);
        ObjectStatSum.EncodeCollection(writer, counters);
        writer.WriteInt64(counters.LogSize);
        writer.WriteInt64(counters.OndiskLogSize);
        writer.WriteList(info.Up, Codecs.Int32);
        writer.WriteList(info.Acting, Codecs.Int32);
        writer.Write(counters.LastFresh);
        writer.Write(info.LastChange);
        writer.Write(counters.LastActive);
        writer.Write(counters.LastClean);
        writer.Write(counters.LastUnstale);
        writer.WriteUInt32(info.MappingEpoch);
        writer.Write(info.LastDeepScrub);
        writer.Write(info.LastDeepScrubStamp);
        writer.WriteBool(info.StatsInvalid);
        writer.Write(info.LastCleanScrubStamp);
        writer.Write(info.LastBecameActive);
        writer.WriteBool(info.DirtyStatsInvalid);
        writer.WriteInt32(info.UpPrimary);
        writer.WriteInt32(info.ActingPrimary);
        writer.WriteBool(info.OmapStatsInvalid);
        writer.WriteBool(info.HitsetStatsInvalid);
        writer.WriteList(info.BlockedBy, Codecs.Int32);
        writer.Write(counters.LastUndegraded);
        writer.Write(counters.LastFullsized);
        writer.WriteBool(info.HitsetBytesStatsInvalid);
        writer.Write(counters.LastPeered);
        writer.Write(info.LastBecamePeered);
        writer.WriteBool(info.PinStatsInvalid);
        writer.WriteUInt32(info.SnapTrimQueueLength);
        writer.WriteUInt32((uint)((ulong)info.State >> 32));
        writer.WriteList(info.PurgedSnaps);
        writer.WriteBool(info.ManifestStatsInvalid);
        writer.WriteList(info.AvailableNoMissing);
        writer.WriteList(info.ObjectLocations);
        WriteNewerFields(writer, info, counters.LogDupsSize);
        writer.EndStruct(scope);
    }

    private static int MeasureFixedLength(int version)
    {
        var writer = new WireWriter();
        Write(writer, new PgInfo { StructVersion = (byte)version }, default);
        return writer.Length;
    }

    private static void WriteNewerFields(WireWriter writer, PgInfo info, long logDupsSize)
    {
        if (info.StructVersion >= PgStat.ScrubScheduleVersion)
        {
            writer.WriteInt32(info.LastScrubDuration);
            writer.Write(info.Schedule);
            writer.WriteInt64(info.ObjectsScrubbed);
        }

        if (info.StructVersion >= PgStat.SnapTrimVersion)
        {
            writer.WriteDouble(info.ScrubDuration);
            writer.WriteInt64(info.ObjectsTrimmed);
            writer.WriteDouble(info.SnapTrimDuration);
        }

        if (info.StructVersion >= PgStat.ReefVersion)
        {
            writer.WriteInt64(logDupsSize);
        }

        if (info.StructVersion >= PgStat.TentacleVersion)
        {
            writer.WriteUInt16(info.OsdToRespond);
            writer.WriteByte(info.ReservationOrdinal);
            writer.WriteByte(info.ReservationCount);
        }
    }
}
