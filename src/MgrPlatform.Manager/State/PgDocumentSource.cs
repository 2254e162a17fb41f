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

    private readonly Lock _mapLock = new();
    private PgMapSnapshot _map = PgMapSnapshot.Empty;
    private long _newestKept;
    private int _borrowers;

    /// <summary>The newest snapshot. It stays valid for as long as the caller keeps it, so its storage is not reused.</summary>
    public PgMapSnapshot Map
    {
        get
        {
            lock (_mapLock)
            {
                _newestKept = _map.Version;
                return _map;
            }
        }

        set => Publish(value);
    }

    /// <summary>Replaces the snapshot. Returns the newest earlier version that may still have a reader.</summary>
    public long Publish(PgMapSnapshot map)
    {
        lock (_mapLock)
        {
            _newestKept = _borrowers > 0 ? _map.Version : _newestKept;
            _map = map;
            return _newestKept;
        }
    }

    public Document? Find(string name)
    {
        if (!_slots.TryGetValue(name, out var slot))
        {
            return null;
        }

        lock (slot.Lock)
        {
            var map = Borrow();
            try
            {
                Refresh(slot, name, map);
            }
            finally
            {
                Return();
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

    /// <summary>The newest snapshot, which is valid until <see cref="Return"/>.</summary>
    private PgMapSnapshot Borrow()
    {
        lock (_mapLock)
        {
            _borrowers++;
            return _map;
        }
    }

    private void Return()
    {
        lock (_mapLock)
        {
            _borrowers--;
        }
    }

    private void Refresh(Slot slot, string name, PgMapSnapshot map)
    {
        var showsStamps = name is "pg_dump" or "io_rate";
        var source = (map.ContentToken, showsStamps ? map.Version : 0, release());
        if (slot.Document is not null && slot.Source == source)
        {
            return;
        }

        var json = Serialize(name, map);
        if (slot.Document is null || !slot.Document.Json.Span.SequenceEqual(json.Span))
        {
            slot.Document = new Document(name, ++slot.Version, () => json);
        }

        slot.Source = source;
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

        /// <summary>What the document was last serialized from.</summary>
        public (object Content, long MapVersion, Release Release) Source { get; set; }

        public Document? Document { get; set; }

        public long Version { get; set; }

        public long LastRead { get; set; }
    }
}
