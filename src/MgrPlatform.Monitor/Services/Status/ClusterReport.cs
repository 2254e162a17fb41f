using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Status;

/// <summary><c>ceph report</c>: all maps and sums in one document, for whoever is asked for help. It holds no keys.</summary>
internal static class ClusterReport
{
    public static CommandResult Answer(MonitorContext monitor, CommandCall call)
    {
        var report = call.Json(json => Write(json, monitor, string.Join(' ', call.Arguments.Strings("tags"))), prettyByDefault: true);
        return report with { Status = $"report {Crc32C.Append(6789, report.Output.Span)}" };
    }

    private static void Write(Utf8JsonWriter json, MonitorContext monitor, string tag)
    {
        var (osds, auth, statistics) =
            (monitor.Service<OsdMapService>(), monitor.Service<AuthService>(), monitor.Service<MgrStatService>());
        Utf8JsonWriter Member(string name)
        {
            json.WritePropertyName(name);
            return json;
        }

        json.WriteStartObject();
        json.WriteString("cluster_fingerprint", Fingerprint(monitor.MonMap));
        json.WriteString("version", MonitorMetadata.VersionNumber);
        json.WriteString("commit", MonitorMetadata.Commit);
        json.WriteString("timestamp", $"{monitor.Now}");
        json.WriteString("tag", tag);
        HealthText.Write(Member("health"), monitor.Service<HealthService>(), withDetail: true);
        foreach (var service in monitor.PaxosServices.Where(static service => service.Name is "monmap" or "osdmap" or "mdsmap"))
        {
            json.WriteNumber($"{service.Name}_first_committed", service.FirstCommitted);
            json.WriteNumber($"{service.Name}_last_committed", service.LastCommitted);
        }

        monitor.MonMap.Dump(Member("monmap"), Release.Pacific);
        new JsonArray([.. monitor.Quorum]).WriteTo(Member("quorum"));
        osds.Map.Dump(Member("osdmap"), monitor.Release);
        WriteList(json, "osd_metadata", osds.DaemonMetadata, osd =>
        {
            json.WriteNumber("id", OsdArguments.Id(osd.Key));
            osd.Value.ToList().ForEach(said => json.WriteString(said.Key, said.Value));
        });
        WriteCleanEpochs(json, osds.CleanEpochs());
        osds.Map.Client.Crush?.Dump(Member("crushmap"), Release.Pacific);
        monitor.Service<FsMapService>().Map.Dump(Member("fsmap"), Release.Pacific);
        json.WriteStartObject("auth");
        json.WriteNumber("first_committed", auth.FirstCommitted);
        json.WriteNumber("last_committed", auth.LastCommitted);
        json.WriteNumber("num_secrets", auth.Keys.Entities.Count);
        json.WriteEndObject();
        if (statistics.Digest is { } digest)
        {
            WriteDigest(json, digest);
        }

        statistics.Services.Dump(Member("servicemap"));
        json.WriteStartObject("paxos");
        foreach (var key in (string[])[StoreKeys.FirstCommitted, StoreKeys.LastCommitted, StoreKeys.LastPn, StoreKeys.AcceptedPn])
        {
            json.WriteNumber(key, monitor.Store.GetNumber(StoreKeys.Paxos, key));
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    // Identifies the cluster without revealing its fsid. Ceph stores a random one; this needs no stored state.
    private static Guid Fingerprint(MonMap map) => new(SHA256.HashData(map.Fsid.ToByteArray()).AsSpan(0, 16));

    private static void WriteCleanEpochs(Utf8JsonWriter json, CleanEpochs epochs)
    {
        json.WriteStartObject("osdmap_clean_epochs");
        json.WriteNumber("min_last_epoch_clean", epochs.OldestNeeded);
        json.WriteStartObject("last_epoch_clean");
        WriteList(json, "per_pool", epochs.ByPool, pool =>
        {
            json.WriteNumber("poolid", pool.Key);
            json.WriteNumber("floor", pool.Value);
        });
        json.WriteEndObject();
        WriteList(json, "osd_epochs", epochs.ByOsd, osd =>
        {
            json.WriteNumber("id", osd.Key);
            json.WriteNumber("epoch", osd.Value);
        });
        json.WriteEndObject();
    }

    private static void WriteDigest(Utf8JsonWriter json, PgMapDigest digest)
    {
        json.WriteNumber("num_pg", digest.PgCount);
        json.WriteNumber("num_pg_active", digest.ActivePgCount);
        json.WriteNumber("num_pg_unknown", digest.UnknownPgCount);
        json.WriteNumber("num_osd", digest.OsdCount);
        json.WriteStartObject("pool_sum");
        digest.PoolSum.DumpMembers(json);
        json.WriteEndObject();
        json.WriteStartObject("osd_sum");
        digest.OsdSum.DumpMembers(json, Release.Pacific);
        json.WriteEndObject();
        json.WriteStartObject("osd_sum_by_class");
        foreach (var (deviceClass, sum) in digest.OsdSumByClass)
        {
            json.WriteStartObject(deviceClass);
            sum.DumpMembers(json, Release.Pacific);
            json.WriteEndObject();
        }

        json.WriteEndObject();
        WriteList(json, "pool_stats", digest.Pools, pool =>
        {
            json.WriteNumber("poolid", pool.Key);
            json.WriteNumber("num_pg", digest.PgsByPool.GetValueOrDefault(pool.Key));
            pool.Value.DumpMembers(json);
        });
        WriteList(json, "osd_stats", digest.OsdLastSequence.Index(), osd =>
        {
            json.WriteNumber("osd", osd.Index);
            json.WriteNumber("seq", osd.Item);
        });
        WriteList(json, "num_pg_by_state", digest.PgsByState, groups =>
        {
            json.WriteString("state", ((PgState)groups.Key).ToName());
            json.WriteNumber("num", groups.Value);
        });
    }

    private static void WriteList<T>(Utf8JsonWriter json, string name, IEnumerable<T> items, Action<T> writeMembers)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStartObject();
            writeMembers(item);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
