using MgrPlatform.Configuration;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.State;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>The manager's own state classes, which an <see cref="IClusterSource"/> fills in place of the daemons.</summary>
internal sealed class ClusterView
{
    public ClusterView(ConfigSnapshot config, TimeProvider time)
    {
        State = new ClusterState(new RunningOptions(config));
        Pgs = new PgDocumentSource(() => State.Release, time);
        State.Statistics = () => Pgs.Map;
        State.SetAddresses(["127.0.0.1"]);
    }

    public ClusterState State { get; }

    public PgDocumentSource Pgs { get; }

    public DaemonStateIndex Daemons { get; } = new(new ServiceRegistry());
}
