using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Scale;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Quorum;

/// <summary>Three mgrp or Ceph monitors, to which mgrp's client writes with <c>config-key set</c>.</summary>
internal sealed class MonitorQuorum(RealCluster cluster) : IQuorum
{
    public RealCluster Cluster => cluster;

    public string Title => cluster.HasMgrpMonitors ? "ours" : "ceph-mon";

    public ProcessTree Processes => new(cluster.MonitorProcessIds);

    /// <param name="ceph">Null for mgrp monitors.</param>
    public static async Task<MonitorQuorum> StartAsync(CephInstallation? ceph) => new(await BenchCluster.StartAsync(ceph, IQuorum.Count));

    public Task<int> LeaderAsync() => cluster.FindLeaderAsync();

    public async Task<IWriter> ConnectAsync(int server) => new Writer(await cluster.ConnectAsync(RealCluster.MonitorName(server)));

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    private sealed class Writer(QuorumClient client) : IWriter
    {
        public Task PutAsync(string key, string value, CancellationToken cancellationToken) =>
            client.RunAsync(new { prefix = "config-key set", key, val = value }).WaitAsync(cancellationToken);

        public ValueTask DisposeAsync() => client.DisposeAsync();
    }
}
