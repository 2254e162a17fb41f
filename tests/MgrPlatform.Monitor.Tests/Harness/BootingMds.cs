using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Tests.Harness;

internal static class BootingMds
{
    /// <summary>Sends the first beacon of an MDS, and waits until the map has it.</summary>
    public static void BootMds(this TestQuorum cluster, string name, ulong gid, string version = "16.2.15")
    {
        var service = cluster.Leader.Service<FsMapService>();
        cluster.Connect("a", $"mds.{name}", "profile mds", gid).Send(new MMDSBeacon
        {
            PaxosVersion = service.Map.Epoch,
            Fsid = TestQuorum.Fsid,
            GlobalId = gid,
            Name = name,
            State = MdsState.Boot,
            Sequence = 1,
            Compat = MdsCompat.Default,
            Features = (ulong)Features.Default,
            Metadata = new Dictionary<string, string> { ["ceph_version"] = $"ceph version {version} (0) name (stable)" },
        });
        cluster.Until(() => PendingFsMap.Find(service.Map, gid) is not null);
    }
}
