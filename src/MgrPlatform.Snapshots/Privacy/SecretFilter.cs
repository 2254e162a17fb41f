using System.Collections.ObjectModel;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>
/// Removes all free text, because a user or a module may have stored a secret in it. Every rule is an allowlist, so a value that a later
/// Ceph release adds is removed too.
/// </summary>
public static class SecretFilter
{
    private const int MaxNamedOptions = 150;

    internal static readonly HashSet<string> ProfileKeys =
    [
        "plugin", "technique", "k", "m", "l", "c", "d", "w", "packetsize", "stripe_unit", "scalar_mds", "mapping", "layers",
        "jerasure-per-chunk-alignment", "crush-root", "crush-device-class", "crush-failure-domain", "crush-locality", "crush-steps",
        "crush-num-failure-domains", "crush-osds-per-failure-domain",
    ];

    /// <param name="modules">The modules whose options are kept unless they look like secrets.</param>
    /// <param name="hideCustomNames">Name only Ceph's own options among those that are left out.</param>
    public static CapturedCluster Apply(CapturedCluster cluster, IReadOnlyCollection<string> modules, bool hideCustomNames)
    {
        var result = FilterSettings(cluster, modules, hideCustomNames);
        var source = result.Snapshot;
        var filtered = source with
        {
            OsdMap = Filter(source.OsdMap),
            Metadata = source.Metadata.Convert(static name => name, MetadataFilter.RemoveUnknown),
        };
        result = result with { Snapshot = filtered, Health = HealthFilter.RemoveFreeText(cluster.Health) };
        if (CountFreeValues(source.OsdMap) - CountFreeValues(filtered.OsdMap) is > 0 and var values)
        {
            result = result.WithOmission($"Custom values in pools and erasure code profiles were left out: {values}.");
        }

        return result;
    }

    /// <summary>The part of <see cref="Apply"/> that filters the options and the manager map.</summary>
    internal static CapturedCluster FilterSettings(CapturedCluster cluster, IReadOnlyCollection<string> modules, bool hideCustomNames)
    {
        var isAllowed = cluster.Snapshot.Options.ToLookup(new OptionFilter(cluster, modules).IsAllowed);
        var result = cluster with { Snapshot = cluster.Snapshot with { Options = [.. isAllowed[true]] }, MgrMap = Filter(cluster.MgrMap) };
        return isAllowed.Contains(false)
            ? result.WithOmission($"Options that could hold a secret were left out: {NamesOf(isAllowed[false], hideCustomNames)}.")
            : result;
    }

    /// <summary>Whether a key in a pool's application metadata names the file system that uses the pool.</summary>
    internal static bool NamesFileSystem(string application, string key) => application == "cephfs" && key is "data" or "metadata";

    private static string NamesOf(IEnumerable<SnapshotOption> options, bool hideCustomNames)
    {
        var names = options.Select(static option => SnapshotFormat.Printable(option.Name)).Distinct().ToList();
        var shown = names.Where(name => !hideCustomNames || OptionSchema.FindInAnyRelease(name) is not null).Take(MaxNamedOptions).ToList();
        return string.Join(", ", shown.Count < names.Count ? shown.Append($"{names.Count - shown.Count} not named here") : shown);
    }

    private static int CountFreeValues(OsdMap map) =>
        map.Client.ErasureCodeProfiles.Values.Sum(static profile => profile.Count)
        + map.Client.Pools.Values.Sum(static pool => pool.Properties.Count + pool.Applications.Values.Sum(static values => values.Count));

    private static OsdMap Filter(OsdMap map) => map with
    {
        Client = map.Client with
        {
            Pools = map.Client.Pools.ConvertValues(Filter),
            ErasureCodeProfiles = map.Client.ErasureCodeProfiles.ConvertValues(
                static profile => new OrderedDictionary<string, string>(profile.Where(static pair => ProfileKeys.Contains(pair.Key)))),
        },
    };

    private static PgPool Filter(PgPool pool)
    {
        var applications = new OrderedDictionary<string, OrderedDictionary<string, string>>();
        foreach (var (name, values) in pool.Applications)
        {
            applications[name] = new(values.Where(pair => NamesFileSystem(name, pair.Key)));
        }

        return pool with { Applications = applications, Properties = ReadOnlyDictionary<string, string>.Empty };
    }

    /// <summary>A module writes its service URL, its error text and the defaults of its options.</summary>
    private static MgrMap Filter(MgrMap map) => map with
    {
        Services = ReadOnlyDictionary<string, string>.Empty,
        AvailableModules = Filter(map.AvailableModules),
        Standbys = map.Standbys.ConvertValues(static standby => standby with { AvailableModules = Filter(standby.AvailableModules) }),
    };

    private static MgrModule[] Filter(IEnumerable<MgrModule> modules) =>
        [.. modules.Select(static module => module with { ErrorText = "", Options = ReadOnlyDictionary<string, MgrModuleOption>.Empty })];
}
