using System.Globalization;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>The options of each OSD that matter for placement.</summary>
/// <param name="entries">The monitors' configuration database.</param>
/// <param name="own">This program's options, which include the <c>global</c> section of its ceph.conf.</param>
/// <param name="reported">The options that an OSD has reported to the manager, which include its own ceph.conf.</param>
public sealed class OsdSettings(IEnumerable<StoredOption> entries, ConfigSnapshot own, Func<int, DaemonConfig?>? reported = null)
{
    private const string PgLimit = "mon_max_pg_per_osd";
    private const string HardRatio = "osd_max_pg_per_osd_hard_ratio";

    private readonly ILookup<string, ConfigEntry> _entries = entries.ToLookup(
        static entry => entry.Name, static entry => new ConfigEntry(entry.Section, entry.Mask, entry.Name, entry.Value));

    public static OsdSettings Defaults { get; } = new([], new ConfigSnapshot(ManagerKeys.All));

    /// <summary>The number of PGs at which an OSD refuses to create another.</summary>
    public int MaxPgs(OsdMap map, int osd) => int.CreateSaturating(Number(map, osd, PgLimit) * Number(map, osd, HardRatio));

    /// <summary>The monitors' options. This program's own count where the database has none, because ceph.conf is usually shared.</summary>
    public IEnumerable<KeyValuePair<string, string>> OfMonitors(OsdMap map)
    {
        var stored = ConfigEntry.Resolve(_entries.SelectMany(static named => named), new EntityName(EntityType.Monitor, ""), crush: null);
        var local = own.Settings.Where(static setting => setting.Level == ConfigLevel.File && setting.Error is null);
        return stored.Select(static entry => KeyValuePair.Create(entry.Key, entry.Value.Value))
            .Concat(local.Select(static setting => KeyValuePair.Create(setting.Name, setting.Value)))
            .Concat(ChangedDefaults(map))
            .DistinctBy(static option => option.Key);
    }

    /// <summary>The mark has the OSD's UUID, because a replacement gets the same ID.</summary>
    public bool IsDrained(OsdMap map, int osd) => _entries[SnapshotOption.DrainedMark].Any(entry =>
        entry.Section == $"osd.{osd}" && Guid.TryParse(entry.Value, out var uuid) && uuid == map.Daemons.Uuids.ElementAtOrDefault(osd));

    /// <summary>A sidecar does not learn the cluster's defaults, and the built-in option tables end with 20.2.</summary>
    private static Dictionary<string, string> ChangedDefaults(OsdMap map) =>
        map.Daemons.RequireOsdRelease >= Release.Umbrella ? new() { [PgLimit] = "500" } : [];

    private double Number(OsdMap map, int osd, string name)
    {
        var entity = new EntityName(EntityType.Osd, osd.ToString(CultureInfo.InvariantCulture));
        string?[] texts =
        [
            reported?.Invoke(osd)?.Values.GetValueOrDefault(name) is { Count: > 0 } levels ? levels[levels.Keys.Max()] : null,
            _entries.Contains(name) ? ConfigEntry.Resolve(_entries[name], entity, map.Client.Crush).GetValueOrDefault(name)?.Value : null,
            own.FindSet(name),
            ChangedDefaults(map).GetValueOrDefault(name),
            own.Find(name),
        ];
        return texts.Select(Parse).FirstOrDefault(static number => number is not null) ?? double.PositiveInfinity;

        static double? Parse(string? text) => double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
