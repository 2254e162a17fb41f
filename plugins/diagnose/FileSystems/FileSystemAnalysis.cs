namespace MgrPlatform.Plugins.Diagnose.FileSystems;

/// <summary>Finds why the clients of a file system wait. It runs after the analyses that find blocked pools and slow OSDs.</summary>
internal sealed class FileSystemAnalysis : IAnalysis
{
    public string Id => "cephfs";

    public async Task RunAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var map = await cluster.GetAsync("fs_map");
        var standbys = map.Items("standbys").Count(static standby => standby.Text("laggy_since").Length == 0);
        var systems = FileSystem.AllIn(map).ToList();
        var reports = new MdsReports(diagnosis);
        diagnosis.Findings.AddRange(systems.SelectMany(system => Ranks.Find(system, standbys, reports)));
        var loops = await RestartLoops.FindAsync(cluster, map);
        foreach (var system in systems)
        {
            diagnosis.Findings.AddRange(RestartLoops.Describe(system, loops));
            foreach (var mds in system.Daemons.Where(static mds => mds.LaggySince is null))
            {
                if (await PoolWaits.FindAsync(cluster, diagnosis, system, mds, reports) is { } victim)
                {
                    diagnosis.Findings.Add(victim);
                }
                else if (!mds.IsRecovering)
                {
                    diagnosis.Findings.AddRange(BlockingClients.Find(system, mds, reports));
                }
                else if (!MdsRecovery.WaitsForOtherRank(system, mds))
                {
                    var isLoop = loops.ContainsKey(system.RoleOf(mds.Rank));
                    diagnosis.Findings.Add(await MdsRecovery.DescribeAsync(cluster, system, mds, reports, isLoop));
                }
            }
        }

        diagnosis.Unexplained.AddRange(reports.FindUnexplained());
    }
}
