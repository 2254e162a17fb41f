using System.IO.Compression;
using MgrPlatform.Monitor.Migration;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Migration;

/// <summary>Stores of real ceph-mon processes, recorded by <c>tests/assets/stores/record-ceph-mon.sh</c>.</summary>
internal static class CephSample
{
    public static readonly MigrationProgress Silent = new(TextWriter.Null, TimeProvider.System);

    public static StoreContents Load(string release = "pacific")
    {
        using var file = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "stores", $"ceph-mon-{release}.dump.gz"));
        using var text = new StreamReader(new GZipStream(file, CompressionMode.Decompress));
        var store = new MemoryMonitorStore();
        foreach (var entry in CephStoreDump.Parse(text))
        {
            store.Apply(new MonitorTransaction().Put(entry.Prefix, entry.Key, entry.Value));
        }

        return new StoreContents(store, StoreKind.Ceph);
    }

    public static StoreContents Convert(StoreContents source, MigrationReport? report = null)
    {
        var store = new MemoryMonitorStore();
        var monMap = StoreConversion.NextMonMap(source, UTime.Zero);
        new StoreConversion(source, StoreWriter.To(store), Silent, report ?? new MigrationReport()).Run(monMap);
        return new StoreContents(store, source.Kind == StoreKind.Ceph ? StoreKind.Mgrp : StoreKind.Ceph);
    }

    public static void Verify(StoreContents source, StoreContents result) => new StoreVerification(source, result, Silent).Run();

    /// <summary>Starts an mgrp monitor on a copy of the store.</summary>
    public static TestQuorum Start(IMonitorStore stored)
    {
        var cluster = new TestQuorum(1);
        var map = StoredMonMap.Read(stored);
        var store = cluster.Add("a", map, map.Monitors["a"].Addresses).Store;
        store.Apply(new MonitorTransaction().EraseRange("mkfs", "", ""));
        foreach (var prefix in stored.Prefixes())
        {
            foreach (var (key, value) in stored.Read(prefix))
            {
                store.Apply(new MonitorTransaction().Put(prefix, key, value));
            }
        }

        return cluster.Start();
    }
}
