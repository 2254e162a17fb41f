using System.Collections.Concurrent;
using System.Globalization;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>Resolves the effective options of OSDs, monitors and managers. Thread-safe.</summary>
/// <param name="entries">The monitors' configuration database; null if it is unknown.</param>
/// <param name="own">This program's options, which include the <c>global</c> section of its ceph.conf.</param>
public sealed class OsdSettings(IEnumerable<SnapshotOption>? entries, ConfigSnapshot own, Func<EntityName, DaemonFacts>? describe = null)
{
    private const string PgLimit = "mon_max_pg_per_osd";
    private const string HardRatio = "osd_max_pg_per_osd_hard_ratio";
    private const int DefaultLevel = 0;
    private const int DatabaseLevel = 1;

    private readonly bool _hasDatabase = entries is not null;
    private readonly ILookup<(string Name, string Section), ConfigEntry> _entries = (entries ?? []).ToLookup(
        static entry => (entry.Name, entry.Section), static entry => new ConfigEntry(entry.Section, entry.Mask, entry.Name, entry.Value));

    private readonly ConcurrentDictionary<(Release Release, string Name), string?> _defaults = new();

    public static OsdSettings Defaults { get; } = new([], new ConfigSnapshot(ManagerKeys.All));

    /// <summary>The name of the monitor that executes commands.</summary>
    public string Leader { get; init; } = "";

    /// <summary>The reports of some OSDs. A local value that all of them have is assumed for the OSDs without a report.</summary>
    public IReadOnlyList<DaemonConfig> OsdSample { get; init; } = [];

    /// <summary>The number of PGs at which an OSD refuses to create another.</summary>
    public int MaxPgs(OsdMap map, int osd) => int.CreateSaturating(Number(map, osd, PgLimit) * Number(map, osd, HardRatio));

    /// <summary>Recovery and backfill need a reservation on each OSD. The mClock scheduler can ignore the option.</summary>
    public int[] FindOsdsWithoutRecovery(OsdMap map)
    {
        var up = Enumerable.Range(0, map.Client.OsdStates.Count).Where(map.IsUp).ToList();
        var limits = Resolve(map, up.Select(NameOf), "osd_max_backfills");
        return [.. up.Zip(limits).Where(static osd => ParseNumber(osd.Second.Value) == 0).Select(static osd => osd.First)];
    }

    /// <summary>The settings after <c>config set</c>, or with a null value after <c>config rm</c>.</summary>
    public OsdSettings With(string section, string mask, string name, string? value)
    {
        var others = _entries.SelectMany(static named => named)
            .Where(entry => (entry.Section, entry.Mask, entry.Name) != (section, mask, name))
            .Select(static entry => new SnapshotOption(entry.Section, entry.Mask, entry.Name, entry.Value));
        var changed = value is null ? others : others.Append(new SnapshotOption(section, mask, name, value));
        return new OsdSettings(changed, own, describe) { Leader = Leader, OsdSample = OsdSample };
    }

    /// <summary>The options of the <see cref="Leader"/> that are set, or whose defaults are not in the built-in tables.</summary>
    public IEnumerable<KeyValuePair<string, string>> OfMonitors(OsdMap map)
    {
        var leader = new EntityName(EntityType.Monitor, Leader);
        var facts = Describe(leader);
        var changed = ReleaseDefaults.ChangedIn(facts.Release ?? map.Daemons.RequireOsdRelease);
        var names = _entries.Select(static named => named.Key.Name)
            .Concat(own.Settings.Select(static setting => setting.Name))
            .Concat(facts.Reported?.Values.Keys ?? [])
            .Concat(changed.Keys);
        foreach (var name in names.Distinct())
        {
            if ((FindSet(leader, facts, name, FindStored(map, leader, facts, name))?.Value ?? changed.GetValueOrDefault(name)) is { } value)
            {
                yield return KeyValuePair.Create(name, value);
            }
        }
    }

    /// <summary>The mark has the OSD's UUID, because a replacement gets the same ID.</summary>
    public bool IsDrained(OsdMap map, int osd) => _entries[(SnapshotOption.DrainedMark, $"osd.{osd}")].Any(entry =>
        Guid.TryParse(entry.Value, out var uuid) && uuid == map.Daemons.Uuids.ElementAtOrDefault(osd));

    /// <summary>Returns an option's value for each of the daemons, in their order.</summary>
    public IEnumerable<EffectiveOption> Resolve(OsdMap map, IEnumerable<EntityName> daemons, string name)
    {
        // cephadm sets options with one mask per host. Matching all masks for each OSD would be slow in a large cluster.
        var crush = CrushIndex.Of(map.Client.Crush);
        Dictionary<(int? Bucket, string? Class, string? Hostname), ConfigEntry?> byPlace = [];
        foreach (var daemon in daemons)
        {
            var facts = Describe(daemon);
            yield return FindSet(daemon, facts, name, FindShared(daemon, facts)) ?? Unset(map, facts, name);
        }

        ConfigEntry? FindShared(EntityName daemon, DaemonFacts facts)
        {
            if (daemon.Type != EntityType.Osd || _entries.Contains((name, daemon.ToString())))
            {
                return FindStored(map, daemon, facts, name);
            }

            var osd = int.Parse(daemon.Id, CultureInfo.InvariantCulture);
            var place = (crush.ParentOf(osd)?.Id, crush.ClassOf(osd), facts.Hostname);
            return byPlace.TryGetValue(place, out var entry) ? entry : byPlace[place] = FindStored(map, daemon, facts, name);
        }
    }

    /// <summary>Returns null for an option that no known release has.</summary>
    public string? FindDefault(Release release, string name) => _defaults.GetOrAdd((release, name), key =>
    {
        // A manager learns the options of a newer release from its monitors.
        var schema = key.Release > Release.Tentacle ? own.Schema : OptionSchema.Of(key.Release);
        return ReleaseDefaults.ChangedIn(key.Release).GetValueOrDefault(key.Name)
            ?? ReleaseDefaults.Balancer.GetValueOrDefault(key.Name)
            ?? (schema.FindHereOrInOtherReleases(key.Name) is { } option ? OptionSchema.NormalDefault(option, option.Default) : null);
    });

    private static EntityName NameOf(int osd) => new(EntityType.Osd, osd.ToString(CultureInfo.InvariantCulture));

    private static double? ParseNumber(string? text) => double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static string? FindLocal(DaemonConfig? reported, string name) =>
        reported?.Values.GetValueOrDefault(name) is { Count: > 0 } levels && levels.Keys.Max() is > DatabaseLevel and var top
            ? levels[top]
            : null;

    private static string? FindReported(DaemonFacts facts, string name, int level) =>
        facts.Reported?.Values.GetValueOrDefault(name)?.GetValueOrDefault(level);

    private DaemonFacts Describe(EntityName daemon) => describe?.Invoke(daemon) ?? default;

    /// <summary>The database takes precedence over a daemon's report of it, which lags behind <c>ceph config set</c>.</summary>
    private EffectiveOption? FindSet(EntityName daemon, DaemonFacts facts, string name, ConfigEntry? stored)
    {
        if (FindLocal(facts.Reported, name) is { } local)
        {
            return new EffectiveOption(local, EffectiveOption.Local);
        }

        var isSampled = facts.Reported is null && daemon.Type == EntityType.Osd && OsdSample.Count > 0;
        if (isSampled && FindLocal(OsdSample[0], name) is { } common && OsdSample.All(osd => FindLocal(osd, name) == common))
        {
            return new EffectiveOption(common, EffectiveOption.Assumed);
        }

        if ((_hasDatabase ? stored?.Value : FindReported(facts, name, DatabaseLevel)) is { } value)
        {
            return new EffectiveOption(value, EffectiveOption.Database, stored?.Who);
        }

        // Without the database, the values that the monitors sent to this program are the best evidence of its global section.
        var level = own.FindSetting(name)?.Level;
        var isShared = level == ConfigLevel.File || (level == ConfigLevel.Monitor && !_hasDatabase);
        return isShared && facts.Reported is null && !isSampled ? new EffectiveOption(own.FindSet(name), EffectiveOption.Assumed) : null;
    }

    private ConfigEntry? FindStored(OsdMap map, EntityName daemon, DaemonFacts facts, string name)
    {
        // The sections of mgr.host.abc are global, mgr, mgr.host and its own.
        var parts = daemon.ToString().Split('.');
        var sections = Enumerable.Range(1, parts.Length).Select(count => string.Join('.', parts, 0, count)).Append(ConfigEntry.Global);
        var candidates = sections.SelectMany(section => _entries[(name, section)]).ToList();
        return candidates.Count == 0
            ? null
            : ConfigEntry.Resolve(candidates, daemon, map.Client.Crush, facts.Hostname ?? "").GetValueOrDefault(name);
    }

    private EffectiveOption Unset(OsdMap map, DaemonFacts facts, string name) =>
        (_hasDatabase || facts.Reported is not null) && DefaultOf(map, facts, name) is { } value
            ? new EffectiveOption(value, EffectiveOption.Default)
            : new EffectiveOption(null, EffectiveOption.Unknown);

    private string? DefaultOf(OsdMap map, DaemonFacts facts, string name) => FindReported(facts, name, DefaultLevel)
        ?? facts.Defaults?.GetValueOrDefault(name)
        ?? FindDefault(facts.Release ?? map.Daemons.RequireOsdRelease, name);

    private double Number(OsdMap map, int osd, string name)
    {
        var daemon = NameOf(osd);
        var facts = Describe(daemon);
        var option = FindSet(daemon, facts, name, FindStored(map, daemon, facts, name));
        return ParseNumber(option?.Value) ?? ParseNumber(DefaultOf(map, facts, name)) ?? double.PositiveInfinity;
    }
}
