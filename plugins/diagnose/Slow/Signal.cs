namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>A latency that depends only on the OSD that reports it. That of client operations includes the wait for other OSDs.</summary>
/// <param name="Key">Its name in the store.</param>
internal sealed record Signal(string Key, string Title)
{
    public static readonly Signal Commit = new("commit", "commit latency");

    /// <summary>It includes the time in the OSD's queues. OSDs report it to a manager only if <c>mgr_stats_threshold</c> is 0.</summary>
    public static readonly Signal ReplicaWrite = new("replica_write", "replica write latency");

    public static readonly IReadOnlyList<Signal> All = [Commit, ReplicaWrite];

    public string Describe(double latency, double typical) =>
        $"a {Title} of {Format(latency)}, and its peers have {Format(typical)}{(typical <= 1 ? " or less" : "")}";

    public static string Format(double milliseconds) => milliseconds >= 10 ? $"{milliseconds:N0} ms" : $"{milliseconds:0.##} ms";
}
