namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>A latency that depends only on the OSD that reports it. That of client operations includes the wait for other OSDs.</summary>
/// <param name="Key">Its name in the store.</param>
/// <param name="Resolution">In milliseconds. Smaller differences have no meaning.</param>
internal sealed record Signal(string Key, string Title, double Resolution)
{
    /// <summary>Ceph rounds it down to whole milliseconds.</summary>
    public static readonly Signal Commit = new("commit", "commit latency", 1);

    /// <summary>It also includes the time in the OSD's queues. Only a manager has this counter.</summary>
    public static readonly Signal ReplicaWrite = new("replica_write", "replica write latency", 0.05);

    public static readonly IReadOnlyList<Signal> All = [Commit, ReplicaWrite];

    public string Describe(double latency, double typical) =>
        $"a {Title} of {Format(latency)}, and its peers have {(typical <= Resolution ? "at most " : "")}{Format(typical)}";

    public static string Format(double milliseconds) => milliseconds >= 10 ? $"{milliseconds:N0} ms" : $"{milliseconds:0.##} ms";
}
