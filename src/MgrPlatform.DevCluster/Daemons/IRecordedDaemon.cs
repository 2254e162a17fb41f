namespace MgrPlatform.DevCluster.Daemons;

/// <summary>A recorded daemon that is connected to real monitors. Disposing stops it as SIGTERM stops a Ceph daemon.</summary>
public interface IRecordedDaemon : IAsyncDisposable
{
    /// <summary>Completes with the reason when the daemon has exited.</summary>
    Task<string> Completion { get; }

    /// <summary>Completes when the cluster map lists the daemon.</summary>
    Task WhenUpAsync(CancellationToken cancellationToken);
}
