using System.Collections;
using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The parts of the next epoch that decide where PGs are mapped, read through the pending changes. Unlike
/// <see cref="PendingOsdMap.Preview"/> it copies nothing, so its cost does not grow with the cluster or with the batch.
/// </summary>
internal sealed class PendingPlacement(PendingOsdMap pending, OsdMap committed)
{
    private CrushMap? _edited;
    private CrushMap? _counted;

    /// <summary>Only for <see cref="PgMapper"/> and <see cref="UpmapCheck"/>: all other parts are those of the committed map.</summary>
    public OsdMap View()
    {
        var current = committed.Client;
        var client = current with
        {
            Crush = Crush(),
            MaxOsd = pending.MaxOsd,
            Pools = Patch(current.Pools, pending.NewPools, pending.OldPools.Contains),
            OsdStates = new OsdValues(pending.MaxOsd, osd => (uint)pending.StateOf(osd)),
            OsdWeights = new OsdValues(pending.MaxOsd, pending.WeightOf),
            PrimaryAffinity = new OsdValues(pending.MaxOsd, PrimaryAffinityOf),
            PgUpmap = Patch(current.PgUpmap, pending.NewPgUpmap, pending.OldPgUpmap.Contains),
            PgUpmapItems = Patch(current.PgUpmapItems, pending.NewPgUpmapItems, pending.OldPgUpmapItems.Contains),
            PgUpmapPrimaries = Patch(current.PgUpmapPrimaries, pending.NewPgUpmapPrimaries, pending.OldPgUpmapPrimaries.Contains),
            PgTemp = Patch(current.PgTemp, pending.NewPgTemp, pg => pending.NewPgTemp.GetValueOrDefault(pg) is []),
            PrimaryTemp = Patch(current.PrimaryTemp, pending.NewPrimaryTemp, pg => pending.NewPrimaryTemp.GetValueOrDefault(pg) == -1),
        };
        return committed with { Client = client };
    }

    private uint PrimaryAffinityOf(int osd) =>
        pending.NewPrimaryAffinity.TryGetValue(osd, out var affinity) ? affinity : committed.PrimaryAffinityOf(osd);

    // The same instance for every command of a batch, because the compiled map is cached by instance.
    private CrushMap? Crush()
    {
        if (!ReferenceEquals(_edited, pending.NewCrush))
        {
            _edited = pending.NewCrush;
            _counted = _edited?.CountDevices();
        }

        return _counted ?? committed.Client.Crush;
    }

    private static Patched<TKey, TValue> Patch<TKey, TValue>(
        IReadOnlyDictionary<TKey, TValue> current, IReadOnlyDictionary<TKey, TValue> added, Func<TKey, bool> isRemoved) =>
        new(current, added, isRemoved);

    private sealed class OsdValues(int count, Func<int, uint> valueOf) : IReadOnlyList<uint>
    {
        public int Count => count;

        public uint this[int index] => valueOf(index);

        public IEnumerator<uint> GetEnumerator() => Enumerable.Range(0, count).Select(valueOf).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    /// <summary>A key that is both added and removed is removed, as in <see cref="OsdMapUpdate"/>.</summary>
    private sealed class Patched<TKey, TValue>(
        IReadOnlyDictionary<TKey, TValue> current, IReadOnlyDictionary<TKey, TValue> added, Func<TKey, bool> isRemoved)
        : IReadOnlyDictionary<TKey, TValue>
    {
        public IEnumerable<TKey> Keys => current.Keys.Union(added.Keys).Where(key => !isRemoved(key));

        public IEnumerable<TValue> Values => Keys.Select(key => this[key]);

        public int Count => Keys.Count();

        public TValue this[TKey key] => TryGetValue(key, out var value) ? value : throw new KeyNotFoundException($"no key {key}");

        public bool ContainsKey(TKey key) => TryGetValue(key, out _);

        public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) =>
            (added.TryGetValue(key, out value) || current.TryGetValue(key, out value)) && !isRemoved(key);

        public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() =>
            Keys.Select(key => KeyValuePair.Create(key, this[key])).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
