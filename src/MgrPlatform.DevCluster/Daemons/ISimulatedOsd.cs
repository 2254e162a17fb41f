namespace MgrPlatform.DevCluster.Daemons;

/// <summary>A simulated OSD whose reports can be changed. The changes last until it stops.</summary>
public interface ISimulatedOsd : IRecordedDaemon
{
    /// <summary>Sets the time that it reports for commits and operations.</summary>
    void SetLatency(uint milliseconds);

    /// <returns>False if it has no such counter.</returns>
    bool TrySetCounter(string path, long value);

    /// <summary>Makes it report to the manager without waiting for its next period.</summary>
    void RequestReport();
}
