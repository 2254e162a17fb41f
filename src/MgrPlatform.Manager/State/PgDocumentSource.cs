using System.Buffers;
using System.Collections.Frozen;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Documents;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Features.Documents;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.State;

/// <summary>
/// The documents of the PG map. A step of the map does not create new versions: a document is compared with its previous content when a
/// module next requests it. Thread-safe; a large document does not delay the readers of the others.
/// </summary>
internal sealed class PgDocumentSource(Func<PointRelease> release, TimeProvider time)
{
    /// <summary>A document of this size is not kept for comparison once its readers have stopped asking.</summary>
    public const int Large = 16 * 1024 * 1024;

    public const int MinPgsToStream = 16 * 1024;

    private const int MinOsdsToStream = 512;

    /// <summary>A selection with this many values has between 5 and 30 MiB.</summary>
    private const int MinValuesToStream = 512 * 1024;

    /// <summary>A further selection replaces the one that was read longest ago, which is computed again if a module asks for it.</summary>
    private const int MaxSelections = 32;

    private static readonly TimeSpan KeepLarge = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan KeepSelection = TimeSpan.FromMinutes(5);

    private readonly FrozenDictionary<string, Slot> _slots =
        PgDocuments.Names.ToFrozenDictionary(static name => name, static name => new Slot(name), StringComparer.Ordinal);

    private readonly Dictionary<string, Slot> _selections = new(StringComparer.Ordinal);
    private readonly Lock _selectionsLock = new();
    private readonly Lock _mapLock = new();
    private PgMapSnapshot _map = PgMapSnapshot.Empty;
    private long _newestKept;
    private long _lastSelectionVersion;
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
        if ((_slots.GetValueOrDefault(name) ?? FindSelection(name)) is not { } slot)
        {
            return null;
        }

        lock (slot.Lock)
        {
            using var lease = Borrow();
            Refresh(slot, lease.Map);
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
            hasDropped |= DropIfLarge(slot);
        }

        lock (_selectionsLock)
        {
            foreach (var slot in _selections.Values)
            {
                hasDropped |= DropIfLarge(slot);
                if (time.GetElapsedTime(slot.LastRead) > KeepSelection)
                {
                    _selections.Remove(slot.Name);
                }
            }
        }

        return hasDropped;
    }

    /// <summary>The newest snapshot, which is valid until the lease is disposed.</summary>
    public Lease Borrow()
    {
        lock (_mapLock)
        {
            _borrowers++;
            return new Lease(this, _map);
        }
    }

    private void Return()
    {
        lock (_mapLock)
        {
            _borrowers--;
        }
    }

    private bool DropIfLarge(Slot slot)
    {
        if (!slot.Lock.TryEnter())
        {
            return false;
        }

        var isUnused = slot.Document is { IsStreamed: false, Json.Length: >= Large } && time.GetElapsedTime(slot.LastRead) > KeepLarge;
        slot.Document = isUnused ? null : slot.Document;
        slot.Lock.Exit();
        return isUnused;
    }

    /// <summary>Readers of the same fields share a slot, in whatever order they name them.</summary>
    private Slot? FindSelection(string document)
    {
        if (PgSelection.FindFields(document) is not { } fields)
        {
            return null;
        }

        var name = $"{PgSelection.Whole} {string.Join(' ', fields)}";
        lock (_selectionsLock)
        {
            if (!_selections.TryGetValue(name, out var slot))
            {
                if (_selections.Count >= MaxSelections)
                {
                    _selections.Remove(_selections.Values.MinBy(static known => known.LastRead)!.Name);
                }

                slot = _selections[name] = new Slot(name, [.. fields.Select(static entry => PgField.ByName[entry])]);
            }

            slot.LastRead = time.GetTimestamp();
            return slot;
        }
    }

    private void Refresh(Slot slot, PgMapSnapshot map)
    {
        var showsStamps = slot.Name is "pg_dump" or "io_rate";
        var token = PgSelection.SourceOf(slot.Name) is PgSelection.Whole ? map.PgToken : map.ContentToken;
        var source = (token, showsStamps ? map.Version : 0, release());
        if (slot.Document is not null && slot.Source == source)
        {
            return;
        }

        if (IsTooLargeToKeep(slot, map))
        {
            // It reads the newest snapshot when its file is written, because keeping this one would keep a copy of all statistics.
            slot.Document = Document.Streamed(slot.Name, NextVersion(slot), output => WriteNewest(output, slot));
            slot.Source = source;
            return;
        }

        var json = OutputBuffer.Collect(output => Write(output, slot, map));
        if (slot.Document is not { IsStreamed: false } kept || !kept.Json.Span.SequenceEqual(json))
        {
            slot.Document = new Document(slot.Name, NextVersion(slot), () => json);
        }

        slot.Source = source;
    }

    /// <summary>Selections share one counter, so that a version still grows after its slot was removed.</summary>
    private long NextVersion(Slot slot) => slot.Fields is null ? ++slot.Version : Interlocked.Increment(ref _lastSelectionVersion);

    /// <summary>These sizes give up to about 32 MiB, above which modules receive no differences between versions anyway.</summary>
    private static bool IsTooLargeToKeep(Slot slot, PgMapSnapshot map) => slot switch
    {
        { Fields: { } fields } => (long)map.PgCount * fields.Length >= MinValuesToStream,
        { Name: "pg_dump" or "pg_stats" } => map.PgCount >= MinPgsToStream,
        { Name: "osd_ping_times" } => map.Osds.Count >= MinOsdsToStream,
        _ => false,
    };

    private void WriteNewest(IBufferWriter<byte> output, Slot slot)
    {
        using var lease = Borrow();
        Write(output, slot, lease.Map);
    }

    private void Write(IBufferWriter<byte> output, Slot slot, PgMapSnapshot map) => DocumentJson.Write(output, json =>
    {
        if (slot.Fields is { } fields)
        {
            PgDocuments.WriteSelection(json, map, fields, release().Release);
        }
        else
        {
            PgDocuments.TryWrite(slot.Name, json, map, release());
        }
    });

    public readonly struct Lease(PgDocumentSource source, PgMapSnapshot map) : IDisposable
    {
        public PgMapSnapshot Map => map;

        public void Dispose() => source.Return();
    }

    private sealed class Slot(string name, PgField[]? fields = null)
    {
        public string Name => name;

        /// <summary>Null unless the document is a selection of the fields of <c>pg_stats</c>.</summary>
        public PgField[]? Fields => fields;

        public Lock Lock { get; } = new();

        /// <summary>What the document was last serialized from.</summary>
        public (object Content, long MapVersion, PointRelease Release) Source { get; set; }

        public Document? Document { get; set; }

        public long Version { get; set; }

        public long LastRead { get; set; }
    }
}
