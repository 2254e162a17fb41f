using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Service;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.State;

/// <summary>
/// The cluster state from the monitors, as typed maps and as the documents of <c>get(name)</c>. One loop writes, and any thread may read. A
/// document's version changes only with its content, and it is serialized on demand.
/// </summary>
public sealed class ClusterState
{
    private static readonly JsonNode NoId = JsonValue.Create("");
    private static readonly ImmutableSortedDictionary<string, string> NoTexts =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);
    private static readonly ReadOnlyMemory<byte> EmptyObject = "{}"u8.ToArray();

    private readonly RunningOptions _options;
    private TaskCompletionSource _nextOsdMap = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private uint _osdEpoch;
    private ConfigSnapshot? _published; // What the document "config" shows.
    private volatile DeviceIndex _devices = DeviceIndex.Empty;
    private ImmutableArray<Func<string, Document?>> _sources = [];

    public ClusterState(RunningOptions options)
    {
        _options = options;
        PublishConfig();
        Documents.Replace("have_local_config_map", static () => "{\"have_local_config_map\":true}"u8.ToArray());
        Documents.Replace("osdmap_crush_map_text", static () => "\"\""u8.ToArray()); // Ceph 16.2.15 gives nothing either.
        SetAddresses([]);
        SetDaemons([], []);
        DataSource.Cluster.PublishIn(this);
    }

    /// <summary>All documents that are not computed elsewhere.</summary>
    public DocumentSet Documents { get; } = new();

    public MonMap? MonMap { get; private set; }

    public OsdMap? OsdMap { get; private set; }

    /// <summary>The recent OSD maps, for modules that ask where PGs were mapped in an earlier epoch.</summary>
    internal OsdMapHistory OsdMaps { get; } = new();

    /// <summary>Reads the newest PG and OSD statistics. Their owner sets it before modules start.</summary>
    internal Func<PgMapSnapshot> Statistics { get; set; } = static () => PgMapSnapshot.Empty;

    /// <summary>Whether a sidecar has only the last known maps and statistics.</summary>
    public Func<bool> IsStale { get; set; } = static () => false;

    public FsMap? FsMap { get; private set; }

    public MgrMap? MgrMap { get; private set; }

    public ServiceMap? ServiceMap { get; private set; }

    /// <summary>The monitors' own health and status, as JSON; empty before the first digest.</summary>
    public string Health { get; private set; } = "";

    public string MonStatus { get; private set; } = "";

    public ConfigSnapshot Config => _options.Current;

    internal DeviceIndex Devices => _devices;

    /// <summary>The version that this manager reports. An upgrade begins with the managers, so it may exceed the monitors'.</summary>
    public CephBuild? Build { get; set; }

    /// <summary>The Ceph version whose format the documents have.</summary>
    public PointRelease Version => Build is { } build && build.Release >= MonitorRelease ? build.PointRelease : MonitorRelease;

    public Release Release => Version.Release;

    public Release MonitorRelease => MonMap?.MinMonRelease is { } release and > Release.Unknown ? release : Release.Pacific;

    /// <summary>Adds a fallback source for documents that another component computes.</summary>
    public void AddSource(Func<string, Document?> find) =>
        ImmutableInterlocked.Update(ref _sources, static (sources, find) => sources.Add(find), find);

    /// <summary>Completes when modules see this epoch, or a later one.</summary>
    public async Task WhenOsdMapAsync(ulong epoch)
    {
        while (Volatile.Read(ref _nextOsdMap).Task is var next && Volatile.Read(ref _osdEpoch) < epoch)
        {
            await next;
        }
    }

    public Document? FindDocument(string name)
    {
        if (Documents.Find(name) is { } document)
        {
            return document;
        }

        foreach (var source in _sources)
        {
            if (source(name) is { } found)
            {
                return found;
            }
        }

        // ceph-mgr matches only the prefix of the name, so any other name with this prefix gives an empty document, not an error.
        return DeviceList.IsOne(name)
            ? new Document(
                name, Documents.Find("devices")!.Version, () => JsonBytes.Write(json => DeviceList.WriteOne(_devices.ById, name, json)))
            : name.StartsWith("osd_map", StringComparison.Ordinal) ? new Document(name, 1, static () => EmptyObject)
            : null;
    }

    /// <summary>Applies a monitor event and collects the resulting notifications for modules.</summary>
    public void Apply(MonitorEvent monitorEvent, ICollection<BackendEvent> events)
    {
        switch (monitorEvent)
        {
            case MonitorEvent.MonMapChanged changed:
                MonMap = changed.Map;
                Publish("mon_map", json => changed.Map.Dump(json, Version), NotifyTypes.MonMap, events);
                break;
            case MonitorEvent.OsdMapChanged changed:
                Apply(changed.Map, events);
                break;
            case MonitorEvent.FsMapChanged changed:
                FsMap = changed.Map;
                Publish("fs_map", json => changed.Map.Dump(json, Release), NotifyTypes.FsMap, events);
                break;
            case MonitorEvent.ServiceMapChanged changed:
                ServiceMap = changed.Map;
                Publish("service_map", changed.Map.Dump, NotifyTypes.ServiceMap, events);
                break;
            case MonitorEvent.MgrMapChanged { Map.Epoch: > 0 } changed:
                MgrMap = changed.Map;
                Publish("mgr_map", json => changed.Map.Dump(json, Version), null, events);
                break;
            case MonitorEvent.ConfigChanged changed:
                _options.SetMonitors(changed.Options);
                PublishConfig();
                break;
            case MonitorEvent.KeysChanged { Keys.Prefix: DeviceRecord.KeyPrefix } changed:
                PublishDevices(_devices.WithRecords(Changed(_devices.Records, changed.Keys)));
                break;
            case MonitorEvent.DigestArrived digest:
                MonStatus = digest.MonStatus;
                Health = digest.Health;
                PublishText("mon_status", digest.MonStatus, NotifyTypes.MonStatus, events);
                PublishText("health", digest.Health, NotifyTypes.Health, events);
                break;
            case MonitorEvent.ClusterLogged logged:
                foreach (var entry in logged.Entries)
                {
                    events.Add(LogEntries.ToNotification(entry));
                }

                break;
            default:
                break;
        }
    }

    /// <summary>Shows modules the options as they are now.</summary>
    public void PublishConfig()
    {
        if (Config is var config && config != _published)
        {
            if (config.Schema != _published?.Schema)
            {
                Documents.Replace("config_options", () => config.Schema.Document);
            }

            _published = config;
            Documents.Replace("config", () => JsonBytes.Write(json => ConfigViews.Write(config, json)));
        }
    }

    /// <summary>Called when daemons were added or removed, or reported changes.</summary>
    /// <param name="modifiedOptions">The options that some daemon does not have at its default.</param>
    public void SetDaemons(IReadOnlyCollection<DaemonState> daemons, IReadOnlyCollection<string> modifiedOptions)
    {
        Documents.Replace("osd_metadata", () => Metadata(daemons, "osd"));
        Documents.Replace("mds_metadata", () => Metadata(daemons, "mds"));
        PublishDevices(_devices.WithDaemons(daemons));
        Documents.Publish("modified_config_options", JsonBytes.Write(json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("options");
            foreach (var name in modifiedOptions)
            {
                json.WriteStringValue(name);
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }));
    }

    /// <summary>Where this manager listens.</summary>
    public void SetAddresses(IReadOnlyCollection<string> addresses) => Documents.Publish("mgr_ips", JsonBytes.Write(json =>
    {
        json.WriteStartObject();
        json.WriteStartArray("ips");
        foreach (var address in addresses)
        {
            json.WriteStringValue(address);
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }));

    private static ReadOnlyMemory<byte> WriteDocument(Action<System.Text.Json.Utf8JsonWriter> write) =>
        OutputBuffer.Collect(output => DocumentJson.Write(output, write));

    private static ReadOnlyMemory<byte> Metadata(IReadOnlyCollection<DaemonState> daemons, string type) => JsonBytes.Write(json =>
    {
        json.WriteStartObject();
        foreach (var daemon in daemons.Where(daemon => daemon.Key.Type == type))
        {
            json.WriteStartObject(daemon.Key.Id);
            foreach (var (key, value) in daemon.Metadata)
            {
                json.WriteString(key, value);
            }

            json.WriteEndObject();
        }

        json.WriteEndObject();
    });

    private void Apply(OsdMap map, ICollection<BackendEvent> events)
    {
        var before = OsdMap;
        OsdMap = map;
        OsdMaps.Add(map);
        var release = Release;
        var document = Documents.Replace("osd_map", () => WriteDocument(json => map.Dump(json, release)));
        Documents.Replace("osd_map_tree", () => WriteDocument(json => new OsdTree(map, []).Write(json)));
        if (before is null || !ReferenceEquals(before.Client.Crush, map.Client.Crush))
        {
            Documents.Replace("osd_map_crush", () => JsonBytes.Write(json => (map.Client.Crush ?? new CrushMap()).Dump(json, release)));
        }

        Volatile.Write(ref _osdEpoch, map.Epoch);
        Interlocked.Exchange(ref _nextOsdMap, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        events.Add(new BackendEvent.Notified(NotifyTypes.OsdMap, NoId, document.Version));
    }

    private void PublishDevices(DeviceIndex devices)
    {
        _devices = devices;
        Documents.Replace("devices", () => JsonBytes.Write(json => DeviceList.Write(devices.ById.Values, json)));
    }

    private static ImmutableSortedDictionary<string, string> Changed(ImmutableSortedDictionary<string, string> before, MKVData keys)
    {
        var store = (keys.Incremental ? before : NoTexts).ToBuilder();
        foreach (var (key, value) in keys.Values)
        {
            if (value is null)
            {
                store.Remove(key);
            }
            else
            {
                store[key] = Encoding.UTF8.GetString(value);
            }
        }

        return store.ToImmutable();
    }

    private void Publish(string name, Action<System.Text.Json.Utf8JsonWriter> write, string? notify, ICollection<BackendEvent> events)
    {
        if (Documents.Publish(name, JsonBytes.Write(write)) && notify is not null)
        {
            events.Add(new BackendEvent.Notified(notify, NoId, Documents.Find(name)!.Version));
        }
    }

    /// <summary>As in ceph-mgr, the JSON is published as a string, which the module parses.</summary>
    private void PublishText(string name, string text, string notify, ICollection<BackendEvent> events) => Publish(
        name,
        json =>
        {
            json.WriteStartObject();
            json.WriteString("json", text);
            json.WriteEndObject();
        },
        notify,
        events);
}
