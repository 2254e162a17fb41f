using System.Collections.Frozen;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Manager.Pg.Digest;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg.Documents;

/// <summary>The documents of <c>get(name)</c> that come from the PG map, in the shapes of ceph-mgr.</summary>
public static class PgDocuments
{
    private static readonly FrozenDictionary<string, Action<Utf8JsonWriter, PgMapSnapshot, PointRelease>> Writers =
        new Dictionary<string, Action<Utf8JsonWriter, PgMapSnapshot, PointRelease>>
        {
            ["pg_summary"] = static (json, map, _) => WriteSummary(json, map),
            ["pg_status"] = static (json, map, _) => InObject(json, () => PgStatusSummary.WriteMembers(json, map, withPools: true)),
            ["pg_dump"] = static (json, map, version) =>
                InObject(json, () => PgDump.WriteAll(json, map, version.Release, withPings: false)),
            ["pg_stats"] = static (json, map, version) => InObject(json, () => PgDump.WritePgs(json, map, version.Release)),
            ["pg_progress"] = static (json, map, _) => WriteProgress(json, map),
            ["pg_ready"] = static (json, map, _) => InObject(json, () => json.WriteBoolean("pg_ready", map.IsReady)),
            ["stats_status"] = static (json, map, _) => WriteStatsStatus(json, map),
            ["active_clean_pgs"] = static (json, map, _) => WriteActiveClean(json, map),
            ["pool_stats"] = static (json, map, _) => InObject(json, () => PgDump.WritePools(json, map)),
            ["osd_pool_stats"] = static (json, map, _) => WritePoolRates(json, map),
            ["osd_stats"] = static (json, map, version) =>
                InObject(json, () => PgDump.WriteOsds(json, map, version.Release, withPings: false)),
            ["osd_usage"] = static (json, map, _) => WriteUsage(json, map),
            ["osd_ping_times"] = static (json, map, _) => WritePings(json, map),
            ["io_rate"] = static (json, map, _) => InObject(json, () => PgDump.WriteDelta(json, map)),
            ["df"] = static (json, map, version) => SpaceReport.Write(json, map.OsdMap, DigestBuilder.Space(map), version, detail: true),
        }.ToFrozenDictionary();

    public static IEnumerable<string> Names => Writers.Keys;

    /// <summary>Writes the document of a name out of <see cref="Names"/>; false for any other.</summary>
    /// <param name="version">The Ceph version whose format is written.</param>
    public static bool TryWrite(string name, Utf8JsonWriter json, PgMapSnapshot map, PointRelease version)
    {
        if (!Writers.TryGetValue(name, out var write))
        {
            return false;
        }

        write(json, map, version);
        return true;
    }

    /// <summary>Writes <c>pg_stats</c> with only some fields of each PG.</summary>
    public static void WriteSelection(Utf8JsonWriter json, PgMapSnapshot map, PgField[] fields, Release release)
    {
        json.WriteStartObject();
        json.WriteStartArray("pg_stats");
        foreach (var (id, stat) in map.Pgs)
        {
            json.WriteStartObject();
            foreach (var field in fields)
            {
                field.WriteIfReported(json, id, stat, release);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void InObject(Utf8JsonWriter json, Action writeMembers)
    {
        json.WriteStartObject();
        writeMembers();
        json.WriteEndObject();
    }

    private static void WriteSummary(Utf8JsonWriter json, PgMapSnapshot map)
    {
        var byOsd = new Dictionary<int, Dictionary<PgState, int>>();
        foreach (var (_, stat) in map.PgInfos)
        {
            // As in Ceph, each missing shard of an erasure-coded PG is counted separately under the OSD "none".
            for (var at = 0; at < stat.Acting.Count; at++)
            {
                var osd = stat.Acting[at];
                if (!byOsd.TryGetValue(osd, out var counts))
                {
                    byOsd[osd] = counts = [];
                }

                CollectionsMarshal.GetValueRefOrAddDefault(counts, stat.State, out _)++;
            }
        }

        json.WriteStartObject();
        json.WriteStartObject("by_osd");
        foreach (var (osd, counts) in byOsd.OrderBy(static pair => pair.Key))
        {
            WriteCounts(json, Text(osd), counts);
        }

        json.WriteEndObject();
        json.WriteStartObject("by_pool");
        foreach (var pool in map.Pools)
        {
            WriteCounts(json, Text(pool.Id), pool.ByState);
        }

        json.WriteEndObject();
        WriteCounts(json, "all", map.PgsByState);
        json.WriteStartObject("pg_stats_sum");
        map.Sum.DumpMembers(json);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void WriteCounts(Utf8JsonWriter json, string name, IEnumerable<KeyValuePair<PgState, int>> counts)
    {
        json.WriteStartObject(name);
        foreach (var (state, count) in counts)
        {
            json.WriteNumber(state.ToName(), count);
        }

        json.WriteEndObject();
    }

    private static void WriteProgress(Utf8JsonWriter json, PgMapSnapshot map)
    {
        json.WriteStartObject();
        json.WriteStartObject("pgs");
        foreach (var (id, stat) in map.Pgs)
        {
            json.WriteStartObject(id.ToString());
            json.WriteNumber("num_bytes_recovered", stat.Stats[ObjectStat.BytesRecovered]);
            json.WriteNumber("num_bytes", stat.Stats[ObjectStat.Bytes]);
            json.WriteNumber("reported_epoch", stat.ReportedEpoch);
            json.WriteString("state", stat.State.ToName());
            json.WriteEndObject();
        }

        json.WriteEndObject();
        json.WriteBoolean("pg_ready", map.IsReady);
        json.WriteEndObject();
    }

    private static void WriteActiveClean(Utf8JsonWriter json, PgMapSnapshot map)
    {
        json.WriteStartObject();
        json.WriteStartArray("pg_stats");
        foreach (var (id, stat) in map.Pgs)
        {
            if (stat.State.Has(PgStateSet.ActiveClean))
            {
                // Only this document has the PG number in decimal instead of hexadecimal, and its readers depend on that.
                json.WriteStartObject();
                json.WriteString("pgid", $"{Text(id.Pool)}.{Text(id.Seed)}");
                json.WriteString("state", stat.State.ToName());
                json.WriteNumber("reported_epoch", stat.ReportedEpoch);
                json.WriteEndObject();
            }
        }

        json.WriteEndArray();
        json.WriteNumber("total_num_pgs", map.PgCount);
        json.WriteEndObject();
    }

    private static void WritePoolRates(Utf8JsonWriter json, PgMapSnapshot map)
    {
        json.WriteStartObject();
        json.WriteStartArray("pool_stats");
        foreach (var (id, _) in map.OsdMap.Client.Pools)
        {
            PoolRates.Write(json, map, id);
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    /// <summary>mgrp only: a twentieth of <c>osd_stats</c>, for modules that poll every OSD every few seconds.</summary>
    private static void WriteUsage(Utf8JsonWriter json, PgMapSnapshot map)
    {
        json.WriteStartArray();
        foreach (var (osd, stat) in map.Osds)
        {
            json.WriteStartArray();
            json.WriteNumberValue(osd);
            json.WriteNumberValue(stat.Statfs.Total);
            json.WriteNumberValue(stat.Statfs.Available);
            json.WriteNumberValue(stat.Performance.CommitNanoseconds / 1e6);
            json.WriteNumberValue(stat.Performance.ApplyNanoseconds / 1e6);
            json.WriteNumberValue(stat.PgCount);
            json.WriteEndArray();
        }

        json.WriteEndArray();
    }

    /// <summary>mgrp only. Ceph's <c>pg_ready</c> becomes true after a timeout even if no OSD has reported.</summary>
    private static void WriteStatsStatus(Utf8JsonWriter json, PgMapSnapshot map)
    {
        var missing = map.MissingOsds.ToList();
        json.WriteStartObject();
        json.WriteBoolean("complete", !map.IsCollecting && missing.Count == 0 && map.UnknownPgCount == 0);
        json.WriteBoolean("collecting", map.IsCollecting);
        json.WriteStartArray("missing_osds");
        missing.ForEach(json.WriteNumberValue);
        json.WriteEndArray();
        json.WriteNumber("unknown_pgs", map.UnknownPgCount);
        json.WriteEndObject();
    }

    private static void WritePings(Utf8JsonWriter json, PgMapSnapshot map)
    {
        json.WriteStartObject();
        json.WriteStartArray("osd_ping_times");
        foreach (var (osd, stat) in map.Osds)
        {
            json.WriteStartObject();
            json.WriteNumber("osd", osd);
            stat.DumpPings(json);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
