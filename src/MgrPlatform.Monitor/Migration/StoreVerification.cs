using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Reads a converted store back, decodes every map, and compares it with its source.</summary>
internal sealed class StoreVerification(StoreContents source, StoreContents result, MigrationProgress progress)
{
    /// <exception cref="MonitorStoreException">Something is missing, different or damaged.</exception>
    public void Run()
    {
        result.RequireCluster();
        foreach (var prefix in StoreLayout.Counters)
        {
            Require(result.Last(prefix) >= source.Last(prefix), $"the version of {prefix} went back");
        }

        CompareKeys();
        CompareMaps();
        CompareOsdMaps();
        foreach (var prefix in StoreLayout.Unchanged)
        {
            Require(AreEqual(source.Store.Read(prefix), result.Store.Read(prefix)), $"{prefix} differs");
        }

        Require(AreEqual(source.PurgedSnaps, result.PurgedSnaps), "the purged snapshots differ");
        Require(
            source.EncodeManagerReport(StoreKind.Ceph).SequenceEqual(result.EncodeManagerReport(StoreKind.Ceph)),
            "the manager's report differs");
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new MonitorStoreException($"the converted store failed verification: {problem}");
        }
    }

    private static bool AreEqual(IEnumerable<KeyValuePair<string, byte[]>> left, IEnumerable<KeyValuePair<string, byte[]>> right)
    {
        var comparer = EqualityComparer<KeyValuePair<string, byte[]>>.Create(
            static (one, other) => one.Key == other.Key && one.Value.AsSpan().SequenceEqual(other.Value));
        return left.SequenceEqual(right, comparer);
    }

    private static IEnumerable<KeyValuePair<string, byte[]>> Encoded<TKey, TValue>(SortedDictionary<TKey, TValue> entries)
        where TKey : notnull
        where TValue : IWireType<TValue> =>
        entries.Select(static entry => KeyValuePair.Create($"{entry.Key}", WireWriter.Encode(entry.Value)));

    private void CompareKeys()
    {
        var before = source.Auth;
        var after = result.Auth;
        Require(after.MaxGlobalId >= before.MaxGlobalId, "max_global_id went back");
        Require(AreEqual(Encoded(before.Rotating), Encoded(after.Rotating)), "the rotating keys differ");
        Require(AreEqual(Encoded(before.Entities), Encoded(after.Entities)), "the entities' keys or capabilities differ");
    }

    private void CompareMaps()
    {
        foreach (var history in MapHistory.All)
        {
            var prefix = history.Prefix;
            var last = source.Last(prefix);
            Require(result.First(prefix) <= last, $"{prefix}/{last} is missing");
            for (var version = Math.Max(result.First(prefix), 1); version <= last; version++)
            {
                Require(history.Load(result, version).SequenceEqual(source.Get(prefix, version)), $"{prefix}/{version} differs");
            }
        }

        var before = source.MonMap;
        var after = result.MonMap;
        var hasSameMembers = after.Ranks.SequenceEqual(before.Ranks)
            && before.Ranks.All(name => after.Monitors[name].Addresses.Equals(before.Monitors[name].Addresses));
        Require(after.Fsid == before.Fsid && hasSameMembers, $"the members of the {StoreKeys.MonMap} differ");
    }

    private void CompareOsdMaps()
    {
        const string Prefix = StoreLayout.OsdMap;
        var first = source.First(Prefix);
        var last = source.Last(Prefix);
        Require(result.First(Prefix) == first && result.Last(Prefix) == last, "the range of OSD map epochs differs");
        for (var epoch = first; epoch <= last; epoch++)
        {
            var increment = result.Get(Prefix, epoch);
            var full = result.Get(Prefix, StoreLayout.FullKey(epoch));
            OsdMapHistory.Check(epoch, full, increment);

            // A pruned map has no original to compare with. Check() has verified it against the checksum in its increment.
            var original = source.Store.Get(Prefix, StoreLayout.FullKey(epoch)) ?? full;
            Require(increment.SequenceEqual(source.Get(Prefix, epoch)) && full.SequenceEqual(original), $"OSD map epoch {epoch} differs");
            progress.Count(epoch - first, last - first + 1, "OSD map epochs");
        }
    }
}
