using System.Collections.Frozen;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Documents;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.State;

/// <summary>
/// The documents of the PG map. A step of the map makes no new version by itself: a document is compared when a module asks for it after
/// the step. Safe from any thread; a large document does not delay the readers of the others.
/// </summary>
internal sealed class PgDocumentSource(Func<Release> release, TimeProvider time)
{
    /// <summary>A document of this size is not kept for comparison once its readers have stopped asking.</summary>
    public const int Large = 16 * 1024 * 1024;

    private static readonly TimeSpan KeepLarge = TimeSpan.FromSeconds(10);

    private readonly FrozenDictionary<string, Slot> _slots =
        PgDocuments.Names.ToFrozenDictionary(static name => name, static _ => new Slot(), StringComparer.Ordinal);

    private PgMapSnapshot _map = PgMapSnapshot.Empty;

    public PgMapSnapshot Map
    {
        get => Volatile.Read(ref _map);
        set => Volatile.Write(ref _map, value);
    }

    public Document? Find(string name)
    {
        if (!_slots.TryGetValue(name, out var slot))
        {
            return null;
        }

        lock (slot.Lock)
        {
            var map = Map;
            if (slot.Document is null || !slot.Source.TryGetTarget(out var source) || source != map)
            {
                var json = Serialize(name, map);
                if (slot.Document is null || !slot.Document.Json.Span.SequenceEqual(json.Span))
                {
                    slot.Document = new Document(name, ++slot.Version, () => json);
                }

                slot.Source.SetTarget(map);
            }

            slot.LastRead = time.GetTimestamp();
            return slot.Document;
        }
    }

    /// <summary>Releases the large documents that were not read lately. Returns whether there were any. Never waits.</summary>
    public bool DropUnused()
    {
        var hasDropped = false;
        foreach (var slot in _slots.Values)
        {
            if (!slot.Lock.TryEnter())
            {
                continue;
            }

            if (slot.Document is { Json.Length: >= Large } && time.GetElapsedTime(slot.LastRead) > KeepLarge)
            {
                slot.Document = null;
                hasDropped = true;
            }

            slot.Lock.Exit();
        }

        return hasDropped;
    }

    private ReadOnlyMemory<byte> Serialize(string name, PgMapSnapshot map)
    {
        var shapes = release();
        var json = JsonBytes.Write(writer => PgDocuments.TryWrite(name, writer, map, shapes));
        var hasNoReals = name is "pg_progress" or "active_clean_pgs" || (name == "pg_stats" && shapes < ReleaseTraits.ScrubSchedule);
        return hasNoReals ? json : RealNumbers.Restore(json);
    }

    private sealed class Slot
    {
        public Lock Lock { get; } = new();

        /// <summary>Weak, because an old snapshot holds an old copy of every PG's statistics.</summary>
        public WeakReference<PgMapSnapshot> Source { get; } = new(PgMapSnapshot.Empty);

        public Document? Document { get; set; }

        public long Version { get; set; }

        public long LastRead { get; set; }
    }
}
