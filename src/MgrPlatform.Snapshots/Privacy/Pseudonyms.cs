using System.Globalization;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>
/// Gives each name of one cluster a numbered replacement, the same wherever it occurs. Numbers are counted, not hashed, because a hash of a
/// guessable name reveals it. Names that Ceph itself chooses are kept, because modules look for them.
/// </summary>
internal sealed class Pseudonyms
{
    public static readonly string[] StandardTypes =
        ["osd", "host", "chassis", "rack", "row", "pdu", "pod", "room", "datacenter", "zone", "region", "root"];

    private static readonly HashSet<string> StandardModules =
    [
        "alerts", "balancer", "cephadm", "crash", "dashboard", "devicehealth", "diskprediction_local", "influx", "insights", "iostat",
        "k8sevents", "localpool", "mds_autoscaler", "mirroring", "nfs", "orchestrator", "osd_perf_query", "osd_support", "pg_autoscaler",
        "progress", "prometheus", "rbd_support", "restful", "rgw", "rook", "selftest", "smb", "snap_schedule", "stats", "status",
        "telegraf", "telemetry", "test_orchestrator", "volumes", "zabbix", "nvmeof", "fsstatus", "rest", "webhook",
        "checkup", "diagnose", "preview", "rebalance", "volume_usage",
    ];

    private readonly Dictionary<string, Dictionary<string, string>> _byKind = [];
    private readonly Dictionary<string, string> _buckets = [];
    private readonly Dictionary<Guid, Guid> _uuids = [];

    public Pseudonyms(CrushMap crush)
    {
        foreach (var bucket in crush.Buckets.OfType<CrushBucket>())
        {
            if (crush.ItemNames.TryGetValue(bucket.Id, out var name) && !name.Contains('~', StringComparison.Ordinal))
            {
                var type = BucketType(crush.TypeNames.GetValueOrDefault(bucket.Type, "root"));
                _buckets[name] = name == "default" ? name : Numbered(type, name);
            }
        }
    }

    public AddressPseudonyms Addresses { get; } = new();

    public Guid Uuid(Guid uuid)
    {
        if (uuid != Guid.Empty && !_uuids.ContainsKey(uuid))
        {
            _uuids[uuid] = Guid.NewGuid();
        }

        return _uuids.GetValueOrDefault(uuid);
    }

    /// <summary>Also takes the name of a device class's shadow bucket, <c>NAME~CLASS</c>.</summary>
    public string Bucket(string name) => name.Split('~', 2) is [var bucket, var deviceClass]
        ? $"{Bucket(bucket)}~{DeviceClass(deviceClass)}"
        : _buckets.GetValueOrDefault(name) ?? Numbered("bucket", name);

    /// <summary>A daemon may report the full name of a host that CRUSH knows by its short name.</summary>
    public string Host(string name) =>
        _buckets.GetValueOrDefault(name) ?? _buckets.GetValueOrDefault(name.Split('.')[0]) ?? Numbered("host", name);

    /// <summary>The bucket in a CRUSH location or an option's mask. A host there need not be in CRUSH.</summary>
    public string Location(string type, string name) => type == "host" ? Host(name) : Bucket(name);

    public string BucketType(string name) => StandardTypes.Contains(name) ? name : Numbered("type", name);

    public string DeviceClass(string name) => name is "hdd" or "ssd" or "nvme" ? name : Numbered("class", name);

    public string Rule(string name) => name is "replicated_rule" or "erasure-code" ? name : Numbered("rule", name);

    public string Profile(string name) => name is "default" ? name : Numbered("profile", name);

    public static string Pool(long id, string name) => name is ".mgr" or "device_health_metrics" or ".rgw.root" or ".nfs"
        ? name
        : string.Create(CultureInfo.InvariantCulture, $"pool-{id}");

    public string Application(string name) =>
        name is "rbd" or "rgw" or "cephfs" or "nfs" or "mgr" or "mgr_devicehealth" ? name : Numbered("application", name);

    public string FileSystem(string name) => Numbered("fs", name);

    public string Module(string name) => StandardModules.Contains(name) ? name : Numbered("module", name).Replace('-', '_');

    public string HealthCheck(string code) => Numbered("CHECK", code).Replace('-', '_');

    public string Device(string id) => Numbered("device", id);

    /// <summary>The ID of a daemon or client, without its type.</summary>
    public string DaemonId(string type, string id) => type == "osd" && id.All(char.IsAsciiDigit) ? id : Numbered(type, id);

    /// <summary>A daemon's full name, or a section of the configuration: <c>mds.a</c>, <c>osd</c>, <c>global</c>.</summary>
    public string Daemon(string name) => name.Split('.', 2) switch
    {
        ["global" or "mon" or "mgr" or "osd" or "mds" or "client"] => name,
        [("mon" or "mgr" or "osd" or "mds" or "client") and var type, var id] => $"{type}.{DaemonId(type, id)}",
        _ => Other(name),
    };

    /// <summary>A name that nothing else refers to, such as that of a pool snapshot.</summary>
    public string Other(string name) => Numbered("name", name);

    private string Numbered(string kind, string name)
    {
        if (name.Length == 0)
        {
            return "";
        }

        if (!_byKind.TryGetValue(kind, out var names))
        {
            _byKind[kind] = names = [];
        }

        names.TryAdd(name, string.Create(CultureInfo.InvariantCulture, $"{kind}-{names.Count + 1}"));
        return names[name];
    }
}
