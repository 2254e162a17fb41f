using System.Globalization;
using System.Text;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Loads a RocksDB store of ceph-mon into a store that can be read by key. Ceph's tool writes to it, so pass a copy.</summary>
internal sealed class CephStoreReader(CephPrograms programs, string path, MigrationProgress progress)
{
    // These prefixes hold most of a store's bytes, and only their version counters are converted.
    private static readonly string[] CountersOnly = [StoreKeys.Paxos, StoreLayout.Log];

    private static readonly string[] FullyReadPrefixes =
    [
        .. StoreLayout.Counters.Except(CountersOnly), .. StoreLayout.Unchanged,
        StoreKeys.Monitor, StoreKeys.MonSync, StoreLayout.Creating, StoreLayout.Gateways, StoreLayout.OsdSnap,
    ];

    // These prefixes are not converted. MDS daemons resend their health with each beacon, and the others are left over from earlier
    // releases or from mkfs.
    private static readonly string[] Obsolete = ["mds_health", "mkfs", "pgmap", "pgmap_meta", "pgmap_osd", "pgmap_pg"];

    /// <summary>Loads only the monmap, the monitor's metadata and the Paxos counters.</summary>
    public void LoadIdentity(IMonitorStore target)
    {
        var writer = StoreWriter.To(target);
        var listed = List();
        LoadPrefixes([StoreKeys.Monitor, StoreKeys.MonMap, MonitorSeed.Prefix], listed, writer);
        LoadCounters(StoreKeys.Paxos, listed, writer);
        writer.Flush();
    }

    public void Load(IMonitorStore target, MigrationReport report)
    {
        var writer = StoreWriter.To(target);
        var listed = List();
        LoadPrefixes(FullyReadPrefixes, listed, writer);
        foreach (var prefix in CountersOnly)
        {
            LoadCounters(prefix, listed, writer);
        }

        writer.Flush();
        var accepted = target.GetNumber(StoreKeys.Paxos, StoreKeys.LastCommitted) + 1;
        if (listed.TryGetValue(StoreKeys.Paxos, out var paxos) && paxos.HighestVersion >= accepted)
        {
            writer.Put(StoreKeys.Paxos, accepted, Get(StoreKeys.Paxos, MonitorTransaction.Version(accepted)));
            writer.Flush();
        }

        var unknown = listed.Keys.Except([.. FullyReadPrefixes, .. CountersOnly, .. Obsolete]);
        report.WarnAny(unknown, "mgrp does not know these prefixes, and leaves them out");
    }

    private void LoadPrefixes(IEnumerable<string> prefixes, Dictionary<string, PrefixSummary> listed, StoreWriter writer)
    {
        foreach (var prefix in prefixes.Where(listed.ContainsKey))
        {
            var expected = listed[prefix];
            var dumped = Run(["dump", prefix], output => Dump(output, writer, expected.Count));
            if (dumped.Count != expected.Count || dumped.Checksum != expected.Checksum)
            {
                throw new MonitorStoreException($"the store is damaged: the entries of {prefix} do not match their checksums");
            }
        }
    }

    private PrefixSummary Dump(TextReader output, StoreWriter writer, ulong total)
    {
        var summary = new PrefixSummary();
        foreach (var entry in CephStoreDump.Parse(output))
        {
            writer.Put(entry.Prefix, entry.Key, entry.Value);
            var nameCrc = Crc32C.Append(0, Encoding.UTF8.GetBytes(entry.Prefix + entry.Key));
            summary.Add(entry.Key, Crc32C.Append(nameCrc, entry.Value));
            progress.Count(summary.Count, total, $"entries of {entry.Prefix}");
        }

        return summary;
    }

    private void LoadCounters(string prefix, Dictionary<string, PrefixSummary> listed, StoreWriter writer)
    {
        if (listed.GetValueOrDefault(prefix)?.HasCounters == true)
        {
            writer.Put(prefix, StoreKeys.LastCommitted, Get(prefix, StoreKeys.LastCommitted));
        }
    }

    private byte[] Get(string prefix, string key) => Run(["get", prefix, key], static output =>
        output.ReadLine() is null ? [] : CephStoreDump.ParseValue(output));

    /// <summary>Lists the tool's own checksum of each entry's prefix, key and value. The parsed dump is verified against them.</summary>
    private Dictionary<string, PrefixSummary> List() => Run(["list-crc"], static output =>
    {
        var prefixes = new Dictionary<string, PrefixSummary>();
        while (output.ReadLine() is { } line)
        {
            if (line.Split('\t') is not [var prefix, var key, var text] || !uint.TryParse(text, CultureInfo.InvariantCulture, out var crc))
            {
                throw new MonitorStoreException("cannot parse the output of 'ceph-kvstore-tool list-crc'");
            }

            prefixes.TryAdd(prefix, new PrefixSummary());
            prefixes[prefix].Add(CephStoreDump.Unescape(key), crc);
        }

        return prefixes;
    });

    private T Run<T>(string[] arguments, Func<TextReader, T> read) =>
        programs.Run("ceph-kvstore-tool", ["rocksdb", path, .. arguments], read);

    private sealed class PrefixSummary
    {
        public ulong Count { get; private set; }

        public uint Checksum { get; private set; }

        public ulong HighestVersion { get; private set; }

        public bool HasCounters { get; private set; }

        public void Add(string key, uint crc)
        {
            Count++;
            Checksum = Crc32C.Append(Checksum, Encoding.UTF8.GetBytes($"{key}\t{crc}"));
            HasCounters |= key == StoreKeys.LastCommitted;
            if (ulong.TryParse(key, CultureInfo.InvariantCulture, out var version))
            {
                HighestVersion = Math.Max(HighestVersion, version);
            }
        }
    }
}
