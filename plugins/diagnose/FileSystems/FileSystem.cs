using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.FileSystems;

/// <summary>An MDS that holds a rank.</summary>
/// <param name="State">Such as <c>up:replay</c>.</param>
internal sealed record Mds(string Id, int Rank, string State, DateTimeOffset? LaggySince, string Gid)
{
    public string Name => $"mds.{Id}";

    public bool IsRecovering => LaggySince is null && State is not ("up:active" or "up:stopping");
}

/// <summary>One <c>mdsmap</c> of the document <c>fs_map</c>.</summary>
internal sealed class FileSystem(JsonElement map)
{
    public const string Troubleshooting = "https://docs.ceph.com/en/latest/cephfs/troubleshooting/";
    public const string DisasterRecovery = "https://docs.ceph.com/en/latest/cephfs/disaster-recovery/";

    private const long NotJoinableFlag = 1;

    public string Name => map.Text("fs_name");

    public bool IsJoinable => ((long)map.Number("flags") & NotJoinableFlag) == 0;

    /// <summary>It is 0 after <c>fs set NAME down true</c>.</summary>
    public int MaxMds => (int)map.Number("max_mds");

    /// <summary>No MDS has changed its state since then.</summary>
    public DateTimeOffset? Modified => CephTime.Parse(map.Text("modified"));

    public List<int> Failed { get; } = [.. map.Items("failed").Select(static rank => rank.GetInt32())];

    public List<int> Damaged { get; } = [.. map.Items("damaged").Select(static rank => rank.GetInt32())];

    public List<Mds> Daemons { get; } =
    [
        .. from entry in map.At("info").Members()
           let info = entry.Value
           where info.Text("state") != "up:standby-replay"
           let laggySince = CephTime.Parse(info.Text("laggy_since"))
           select new Mds(info.Text("name"), (int)info.Number("rank"), info.Text("state"), laggySince, entry.Name),
    ];

    /// <summary>The standbys that it wants in addition to its standby-replay daemons.</summary>
    public int StandbysWanted => (int)map.Number("standby_count_wanted") - (map.At("info").Members().Count() - Daemons.Count);

    public long MetadataPool => (long)map.Number("metadata_pool");

    public IEnumerable<long> Pools => map.Items("data_pools").Select(static pool => pool.GetInt64()).Prepend(MetadataPool);

    public bool LacksMds => Failed.Count > 0 || (Daemons.Count == 0 && Damaged.Count == 0);

    public string ClientsWait => $"Clients of file system {Name} wait.";

    public static IEnumerable<FileSystem> AllIn(JsonElement fsMap) =>
        fsMap.Items("filesystems").Select(static entry => new FileSystem(entry.At("mdsmap")));

    /// <summary>Such as <c>fs:0</c>.</summary>
    public string RoleOf(int rank) => $"{Name}:{rank}";
}
