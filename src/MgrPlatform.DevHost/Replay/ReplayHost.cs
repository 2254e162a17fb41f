namespace MgrPlatform.DevHost.Replay;

/// <summary>What handles the reads that a recording does not.</summary>
public enum ReplayHost
{
    /// <summary>The file itself, which never changes.</summary>
    File,

    /// <summary>A simulated cluster that only its test and its modules change.</summary>
    TestCluster,

    /// <summary>A simulated cluster that any client can change. It counts as changed from the start.</summary>
    DevCluster,
}
