using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>
/// Replaces everything that identifies a cluster. It works on the decoded maps, and the file's encodings and documents are made from its
/// result, so they agree with each other.
/// </summary>
public sealed class Anonymizer
{
    private readonly Pseudonyms _names;

    private Anonymizer(Pseudonyms names) => _names = names;

    /// <param name="cluster">The result of <see cref="SecretFilter"/>.</param>
    public static CapturedCluster Apply(CapturedCluster cluster)
    {
        var names = new Pseudonyms(cluster.Snapshot.OsdMap.Client.Crush ?? new CrushMap());
        var anonymizer = new Anonymizer(names);
        return new CapturedCluster(
            anonymizer.Replace(cluster.Snapshot), anonymizer.Replace(cluster.MgrMap), HealthFilter.Anonymize(cluster.Health, names));
    }

    /// <summary>The text of a store's alert can name a device.</summary>
    private static OsdStat RemoveAlertTexts(OsdStat stat) =>
        stat with { Alerts = stat.Alerts.ConvertValues(static alerts => alerts.ConvertValues(static _ => "")) };

    private ClusterSnapshot Replace(ClusterSnapshot snapshot) => snapshot with
    {
        IsAnonymized = true,
        OsdMap = new OsdMapAnonymizer(_names).Apply(snapshot.OsdMap),
        PgMap = snapshot.PgMap with { Osds = snapshot.PgMap.Osds.ConvertValues(RemoveAlertTexts) },
        FsMap = Replace(snapshot.FsMap),
        MonMap = Replace(snapshot.MonMap),
        Metadata = snapshot.Metadata.Convert(_names.Daemon, metadata => MetadataFilter.Anonymize(metadata, _names)),
        Options = [.. snapshot.Options.Select(Replace)],
        Modules = Modules(snapshot.Modules),
    };

    private SnapshotOption Replace(SnapshotOption option) => option with
    {
        Section = _names.Daemon(option.Section),
        Mask = Mask(option.Mask),
        Value = option.Name switch
        {
            OptionFilter.DefaultProfile => Profile(option.Value),
            SnapshotOption.DrainedMark when Guid.TryParse(option.Value, out var uuid) => _names.Uuid(uuid).ToString(),
            var name when OptionFilter.IsCrushType(name) => _names.BucketType(option.Value),
            _ => option.Value,
        },
    };

    private string Profile(string profile)
    {
        var values = new OsdMapAnonymizer(_names);
        return string.Join(' ', OptionFilter.ProfileSettings(profile).Select(pair => $"{pair[0]}={values.ProfileValue(pair[0], pair[1])}"));
    }

    private string Mask(string mask) => string.Join('/', mask.Split('/').Select(part => part.Split(':', 2) switch
    {
        ["class", var name] => $"class:{_names.DeviceClass(name)}",
        [var type, var name] => $"{_names.BucketType(type)}:{_names.Location(type, name)}",
        _ => _names.Other(part),
    }));

    private FsMap Replace(FsMap map) => map with
    {
        Filesystems = [.. map.Filesystems.Select(Replace)],
        Standbys = map.Standbys.ConvertValues(Replace),
    };

    private Filesystem Replace(Filesystem filesystem) => filesystem with
    {
        MdsMap = filesystem.MdsMap with
        {
            FsName = _names.FileSystem(filesystem.MdsMap.FsName),
            Balancer = _names.Other(filesystem.MdsMap.Balancer),
            Daemons = filesystem.MdsMap.Daemons.ConvertValues(Replace),
        },
        MirrorInfo = filesystem.MirrorInfo with { Peers = [.. filesystem.MirrorInfo.Peers.Select(Replace)] },
    };

    private MirrorPeer Replace(MirrorPeer peer) =>
        new(Guid.NewGuid().ToString(), _names.Daemon(peer.ClientName), _names.Other(peer.ClusterName), _names.FileSystem(peer.FsName));

    private MdsInfo Replace(MdsInfo daemon) => daemon with
    {
        Name = _names.DaemonId("mds", daemon.Name),
        StandbyForName = _names.DaemonId("mds", daemon.StandbyForName),
        Addresses = _names.Addresses.Replace(daemon.Addresses),
    };

    private MonMap Replace(MonMap map) => map with
    {
        Fsid = _names.Uuid(map.Fsid),
        Ranks = [.. map.Ranks.Select(Monitor)],
        Monitors = map.Monitors.Convert(Monitor, Replace),
        DisallowedLeaders = [.. map.DisallowedLeaders.Select(Monitor)],
        StretchMarkedDown = [.. map.StretchMarkedDown.Select(Monitor)],
        Tiebreaker = Monitor(map.Tiebreaker),
    };

    private MonInfo Replace(MonInfo monitor) => monitor with
    {
        Name = Monitor(monitor.Name),
        Addresses = _names.Addresses.Replace(monitor.Addresses),
        CrushLocation = monitor.CrushLocation.ConvertValues(_names.Location).Convert(_names.BucketType, static bucket => bucket),
    };

    private string Monitor(string name) => _names.DaemonId("mon", name);

    private MgrMap Replace(MgrMap map) => map with
    {
        ActiveName = _names.DaemonId("mgr", map.ActiveName),
        ActiveAddresses = _names.Addresses.Replace(map.ActiveAddresses),
        Standbys = map.Standbys.ConvertValues(Replace),
        Modules = Modules(map.Modules),
        AvailableModules = Modules(map.AvailableModules),
        AlwaysOnModules = map.AlwaysOnModules.ConvertValues(modules => Modules(modules)),
        ForceDisabledModules = Modules(map.ForceDisabledModules),
        ClientAddresses = [.. map.ClientAddresses.Select(_names.Addresses.Replace)],
        ClientNames = Modules(map.ClientNames),
    };

    private MgrStandby Replace(MgrStandby standby) => standby with
    {
        Name = _names.DaemonId("mgr", standby.Name),
        ModuleNames = Modules(standby.ModuleNames),
        AvailableModules = Modules(standby.AvailableModules),
    };

    private string[] Modules(IEnumerable<string> modules) => [.. modules.Select(_names.Module)];

    private MgrModule[] Modules(IEnumerable<MgrModule> modules) =>
        [.. modules.Select(module => module with { Name = _names.Module(module.Name) })];
}
