using System.Security.Cryptography;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class FullDiskTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-mon-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_monitor_without_room_does_not_begin_to_disturb_the_others()
    {
        var now = UTime.From(DateTimeOffset.UnixEpoch);
        var directory = new MonitorDirectory(Path.Combine(_folder.FullName, "a"));
        var map = MonitorMkfs.Add(MonitorMkfs.NewMap(TestCluster.Fsid, KeyType.Aes, now), "a", TestCluster.Address(0), now);
        MonitorMkfs.Run(directory, new MkfsRequest("a", map, MonitorMkfs.NewKeyring(KeyType.Aes, now, RandomNumberGenerator.Fill)));
        var options = new MonitorDaemonOptions
        {
            Name = "a",
            Directory = directory,
            Monitor = new MonitorOptions { DataAvailableCritical = 100 },
        };

        var refused = await Assert.ThrowsAsync<MonitorStoreException>(() => MonitorDaemon.StartAsync(
            options, new MemoryTransport(), TimeProvider.System, NullLoggerFactory.Instance, TestContext.Current.CancellationToken));

        Assert.Contains("mon_data_avail_crit", refused.Message, StringComparison.Ordinal);
    }
}
