using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Store;

/// <summary>A survivor is given another monmap.</summary>
public sealed class StoppedMonitorTests : IDisposable
{
    private static readonly UTime Now = UTime.From(new DateTimeOffset(2026, 12, 20, 3, 0, 0, TimeSpan.Zero));

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-store-");

    public StoppedMonitorTests() => File.Copy(Path.Combine(AppContext.BaseDirectory, "stores", "format-1.db"), Folder.Store);

    private MonitorDirectory Folder => new(_folder.FullName);

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void The_map_of_a_stopped_monitor_is_changed_and_changed_back()
    {
        string old;
        byte[] three;
        using (var monitor = StoppedMonitor.Open(Folder))
        {
            var map = MonitorMkfs.Add(MonitorMkfs.Add(monitor.Map, "b", TestQuorum.Address(1), Now), "c", TestQuorum.Address(2), Now);
            three = WireWriter.Encode(map);
            monitor.Replace(three, Now);
            Assert.Equal(["a", "b", "c"], monitor.Map.Ranks);
        }

        using (var monitor = StoppedMonitor.Open(Folder))
        {
            var error = Assert.Throws<MonitorStoreException>(() => monitor.Keep(["d"], Now));
            Assert.Contains("it has a, b, c", error.Message, StringComparison.Ordinal);
            old = monitor.Keep(["a", "c"], Now);
            Assert.Equal((3u, "a,c"), (monitor.Map.Epoch, string.Join(',', monitor.Map.Ranks)));
        }

        using (var monitor = StoppedMonitor.Open(Folder))
        {
            Assert.Equal(["a", "c"], monitor.Map.Ranks);
            monitor.Replace(File.ReadAllBytes(old), Now);
            Assert.Equal((4u, "a,b,c"), (monitor.Map.Epoch, string.Join(',', monitor.Map.Ranks)));
            Assert.Throws<MonitorStoreException>(() => monitor.Replace(WireWriter.Encode(monitor.Map with { Fsid = Guid.Empty }), Now));
            Assert.Throws<MonitorStoreException>(() => monitor.Replace([1, 2, 3], Now));
        }
    }

    /// <summary>What <c>mgrp mon map --keep a</c> leaves in the store of the last of three.</summary>
    [Fact]
    public void A_surviving_monitor_leads_alone_with_an_edited_monmap_and_commits_it()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors.Values.All(static monitor => monitor.Context.IsReadable));
        cluster.Connect("b").Run("config-key set", "key", "k", "val", "v");
        foreach (var name in new[] { "a", "b", "c" })
        {
            cluster.Kill(name);
        }

        var left = cluster.Monitors["c"];
        var map = MonMapEdit.Remove(MonMapEdit.Remove(left.Context.MonMap, "a"), "b");
        left.Store.Apply(new MonitorTransaction().Put(
            "mon_sync", "temp_newer_monmap", WireWriter.Encode(map with { Epoch = map.Epoch + 1 })));
        cluster.Restart("c");
        cluster.Until(() => cluster.Monitors["c"].Context.IsWriteable);
        cluster.Pass(TimeSpan.FromSeconds(2));

        var client = cluster.Connect("c");
        Assert.Equal("v", client.Run("config-key get", "key", "k").Output);
        Assert.Contains("e2: 1 mons at {c=", client.Run("mon stat").Output, StringComparison.Ordinal);
        client.Subscribe("monmap");
        Assert.Equal(["c"], client.All<Wire.Messages.Mon.MMonMap>()[^1].Map.Ranks);
    }
}
