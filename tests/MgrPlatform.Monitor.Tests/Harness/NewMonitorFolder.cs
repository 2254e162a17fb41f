using System.Security.Cryptography;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Harness;

/// <summary>The folder of a cluster's only monitor, <c>a</c>, as mkfs leaves it. Disposing deletes it.</summary>
internal sealed class NewMonitorFolder : IDisposable
{
    private readonly DirectoryInfo _folder = System.IO.Directory.CreateTempSubdirectory("mgrp-mon-");

    public NewMonitorFolder()
    {
        var now = UTime.From(DateTimeOffset.UnixEpoch);
        var map = MonitorMkfs.Add(MonitorMkfs.NewMap(TestQuorum.Fsid, KeyType.Aes, now), "a", TestQuorum.Address(0), now);
        MonitorMkfs.Run(Directory, new MkfsRequest("a", map, MonitorMkfs.NewKeyring(KeyType.Aes, now, RandomNumberGenerator.Fill)));
    }

    public MonitorDirectory Directory => new(Path.Combine(_folder.FullName, "a"));

    public void Dispose() => _folder.Delete(recursive: true);
}
