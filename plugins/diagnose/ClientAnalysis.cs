using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>Finds the settings in the OSD and file system maps that refuse clients, and that raise no health check.</summary>
internal sealed class ClientAnalysis : IAnalysis
{
    private const long AllowSnapshotsFlag = 1 << 1;
    private const long RefuseSessionsFlag = 1 << 6;

    private static readonly (string Name, long Default)[] SizeLimits = [("max_file_size", 1L << 40), ("max_xattr_size", 1 << 16)];

    public string Id => "clients";

    public async Task RunAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var osdMap = await cluster.GetAsync("osd_map");
        diagnosis.Findings.AddRange(FindInOsdMap(osdMap));
        var fsMap = await cluster.GetAsync("fs_map");
        var systems = fsMap.Items("filesystems").Select(static entry => entry.At("mdsmap")).ToList();
        var usage = systems.Count > 0 ? await cluster.FindAsync("df") : default;
        diagnosis.Findings.AddRange(systems.SelectMany(map => FindInFileSystem(map).Concat(FindMissingTags(new(map), osdMap, usage))));
        if (systems.Count > 0 && fsMap.Number("default_fscid") < 0)
        {
            diagnosis.Findings.Add(Limit("cluster", "There is no default file system, so a client that names none cannot mount."));
        }
    }

    private static IEnumerable<Finding> FindInOsdMap(JsonElement map)
    {
        // An entry with a port or a nonce blocks one process, as after every failover or eviction.
        var hosts = map.At("blocklist").Members().Where(static entry => entry.Name.EndsWith(":0/0", StringComparison.Ordinal));
        foreach (var entry in hosts.Concat(map.At("range_blocklist").Members()))
        {
            var address = entry.Name.Replace("cidr:", "", StringComparison.Ordinal);
            yield return new Finding("CLIENT_BLOCKLISTED", Harm.BlockedIo, address, $"The blocklist refuses every client at {address}.")
            {
                Evidence = [$"The entry expires at {CephTime.Parse($"{entry.Value}"):u}."],
                Advice = "A fenced host can corrupt volumes that are now in use elsewhere. Restart it first. Then lift the fence in the "
                    + "tool that set it, or remove the entry from the blocklist.",
            };
        }

        var failing = map.Items("pools").Where(static pool => pool.Text("flags_names").Split(',').Contains("eio"));
        foreach (var name in failing.Select(static pool => pool.Text("pool_name")))
        {
            yield return new Finding("POOL_EIO", Harm.BlockedIo, name, $"Pool {name} has the flag eio, so every request to it fails.")
            {
                Advice = "Unless the pool is about to be deleted, unset the flag.",
                Fix = Wording.Ceph("osd pool set", name, "eio", "false"),
            };
        }

        // Releases are named in alphabetical order. The default balancer already needs luminous.
        if (map.Text("min_compat_client") is var release && string.CompareOrdinal(release, "luminous") > 0)
        {
            yield return Limit("cluster", $"The OSD map uses pg-upmap-primary or MSR rules, so clients need the features of {release}.");
        }
    }

    private static IEnumerable<Finding> FindInFileSystem(JsonElement map)
    {
        var (name, flags) = (map.Text("fs_name"), (long)map.Number("flags"));
        if ((flags & RefuseSessionsFlag) != 0)
        {
            yield return new Finding("FS_REFUSES_CLIENTS", Harm.BlockedIo, name, $"File system {name} has refuse_client_session set.")
            {
                Affects = "Clients cannot mount it, or reconnect after a failover.",
                Advice = "If the recovery for which it was set is over, unset it.",
                Fix = Wording.Ceph("fs set", name, "refuse_client_session", "false"),
            };
        }

        if (map.At("required_client_features").Members().Select(static entry => $"{entry.Value}").ToList() is [_, ..] features)
        {
            yield return Limit(name, $"Clients of file system {name} need its required_client_features: {Wording.List(features)}.");
        }

        if ((flags & AllowSnapshotsFlag) == 0)
        {
            yield return Limit(name, $"File system {name} refuses new snapshots, because allow_new_snaps is false.");
        }

        foreach (var (field, _) in SizeLimits.Where(limit => map.Text(limit.Name).Length > 0 && map.Number(limit.Name) < limit.Default))
        {
            yield return Limit(name, $"File system {name} has a {field} of only {ByteSize.Format((long)map.Number(field))}.");
        }
    }

    /// <summary>The keys of <c>fs authorize</c> match the data tag. Only tools such as a CSI provisioner need the metadata tag.</summary>
    /// <remarks>The clients of a pool that has objects may have caps that name it, so nothing shows that one is refused.</remarks>
    private static IEnumerable<Finding> FindMissingTags(FileSystems.FileSystem system, JsonElement osdMap, JsonElement usage) =>
        from pool in osdMap.Items("pools")
        where system.Pools.Contains((long)pool.Number("pool"))
        let key = pool.Number("pool") == system.MetadataPool ? "metadata" : "data"
        let tags = pool.At("application_metadata").At("cephfs")
        where tags.Text(key) != system.Name
        let name = pool.Text("pool_name")
        let wasWritten = usage.Items("pools").Any(entry => entry.Text("name") == name && entry.At("stats").Number("objects") > 0)
        let harm = key == "data" && !wasWritten ? Harm.BlockedIo : Harm.None
        select new Finding("FS_POOL_TAG", harm, name, $"Pool {name} lacks the cephfs tag {key}={system.Name}.")
        {
            Affects = "Clients whose caps match the pool by this tag get EPERM.",
            Advice = "Set the tag, unless clients rely on another value. The pool must have the application cephfs.",
            Fix = tags.ValueKind == JsonValueKind.Object && tags.Text(key).Length == 0
                ? Wording.Ceph("osd pool application set", name, "cephfs", key, system.Name)
                : null,
        };

    /// <summary>Such a setting is usually intended, and the maps do not show whether it affects any client.</summary>
    private static Finding Limit(string subject, string status) => new("CLIENT_LIMIT", Harm.None, subject, status);
}
