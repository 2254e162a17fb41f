using System.Text.Json;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>A flag such as <c>noout</c>, at the level at which it is set.</summary>
/// <param name="Where">An OSD, a CRUSH bucket or a device class; null for the whole cluster.</param>
internal sealed record OsdFlag(string Name, string? Where)
{
    public string Unset => Where is null ? Wording.Ceph("osd unset", Name) : Wording.Ceph("osd unset-group", Name, Where);

    public override string ToString() => Where is null ? $"the flag {Name}" : $"the flag {Name} on {Where}";
}

/// <summary>What the OSD map has beyond the placement model.</summary>
internal sealed class OsdMapFacts(JsonElement map)
{
    private readonly HashSet<string> _flags = [.. map.Text("flags").Split(',')];
    private readonly Dictionary<int, JsonElement> _osds = ByOsd(map.Items("osds"));
    private readonly Dictionary<int, JsonElement> _histories = ByOsd(map.Items("osd_xinfo"));
    private readonly Dictionary<string, JsonElement> _bucketFlags = ByName(map.At("crush_node_flags"));
    private readonly Dictionary<string, JsonElement> _classFlags = ByName(map.At("device_class_flags"));
    private double? _lastUpChange;

    public DateTimeOffset? Modified => CephTime.Parse(map.Text("modified"));

    public DateTimeOffset? LastUpChange => CephTime.Parse(map.Text("last_up_change"));

    public IEnumerable<JsonElement> Pools => map.Items("pools");

    /// <summary>The IDs of the pools with deleted snapshots that the OSDs have yet to trim. Null if the map does not show them.</summary>
    public List<long>? UntrimmedPools => map.At("removed_snaps_queue") is { ValueKind: JsonValueKind.Array } queue
        ? [.. queue.Items().Where(static pool => pool.Items("snaps").Any()).Select(static pool => (long)pool.Number("pool"))]
        : null;

    /// <summary>Upmaps need luminous, and the names of releases are in alphabetical order.</summary>
    public bool AllowsUpmaps => map.Text("require_min_compat_client") is [>= 'l', ..] and not "unknown";

    /// <param name="level"><c>nearfull</c>, <c>backfillfull</c> or <c>full</c>.</param>
    public double Ratio(string level) => Math.Round(map.Number($"{level}_ratio"), 4);

    public bool HasFlag(string name) => _flags.Contains(name);

    /// <param name="state">Such as <c>full</c> or <c>destroyed</c>.</param>
    public bool HasState(int osd, string state) => Contains(_osds.GetValueOrDefault(osd).At("state"), state);

    /// <summary>The OSD's entry in <c>osd_xinfo</c>.</summary>
    public JsonElement HistoryOf(int osd) => _histories.GetValueOrDefault(osd);

    /// <summary>Whether its reweight was below 1 when it was marked out.</summary>
    public bool HadReweight(int osd) => HistoryOf(osd).Number("old_weight") is > 0 and < 0x10000;

    public long UpFrom(int osd) => (long)_osds.GetValueOrDefault(osd).Number("up_from");

    /// <summary>The last epoch in which it was marked down, or 0.</summary>
    public long DownAt(int osd) => (long)_osds.GetValueOrDefault(osd).Number("down_at");

    /// <summary>The last epoch in which it was known to serve no requests, or 0.</summary>
    public long DeadAt(int osd) => (long)HistoryOf(osd).Number("dead_epoch");

    /// <summary>Its IP address in the cluster network.</summary>
    public string AddressOf(int osd) => _osds.GetValueOrDefault(osd).Host("cluster_addr").Trim('[', ']');

    /// <summary>Null if the map does not show it.</summary>
    public DateTimeOffset? DownSince(int osd)
    {
        var epoch = DownAt(osd);
        _lastUpChange ??= _osds.Values.Max(static other => Math.Max(other.Number("down_at"), other.Number("up_from")));
        if (epoch == _lastUpChange)
        {
            return LastUpChange;
        }

        // When an OSD is marked down and dead in one epoch, as in an orderly shutdown, Ceph keeps the stamp of an earlier failure.
        return DeadAt(osd) >= epoch - 1 ? null : CephTime.Parse(HistoryOf(osd).Text("down_stamp"));
    }

    /// <summary>Every level at which a flag applies to the OSD.</summary>
    public IEnumerable<OsdFlag> FlagsOn(PlacementOsd osd, string name)
    {
        if (HasFlag(name))
        {
            yield return new OsdFlag(name, null);
        }

        if (osd.DeviceClass is { } deviceClass && Contains(_classFlags.GetValueOrDefault(deviceClass), name))
        {
            yield return new OsdFlag(name, deviceClass);
        }

        foreach (var bucket in osd.Location.Values.Where(bucket => Contains(_bucketFlags.GetValueOrDefault(bucket), name)))
        {
            yield return new OsdFlag(name, bucket);
        }

        if (HasState(osd.Id, name))
        {
            yield return new OsdFlag(name, $"osd.{osd.Id}");
        }
    }

    public List<OsdFlag> FlagsOn(IEnumerable<PlacementOsd> osds, string name) => [.. osds.SelectMany(osd => FlagsOn(osd, name)).Distinct()];

    private static bool Contains(JsonElement list, string text) => list.Items().Any(item => item.ValueEquals(text));

    private static Dictionary<int, JsonElement> ByOsd(IEnumerable<JsonElement> rows) =>
        rows.ToDictionary(static row => (int)row.Number("osd"));

    private static Dictionary<string, JsonElement> ByName(JsonElement members) =>
        members.Members().ToDictionary(static member => member.Name, static member => member.Value);
}
