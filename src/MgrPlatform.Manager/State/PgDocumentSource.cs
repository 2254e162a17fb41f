using System.Buffers;
using System.Collections.Frozen;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Documents;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Wire.Maps;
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
            using var lease = Borrow();
            Refresh(slot, name, lease.Map);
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

            if (slot.Document is { IsStreamed: false, Json.Length: >= Large } && time.GetElapsedTime(slot.LastRead) > KeepLarge)
            {
                slot.Document = null;
                hasDropped = true;
            }

            slot.Lock.Exit();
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

    private void Refresh(Slot slot, string name, PgMapSnapshot map)
    {
        var showsStamps = name is "pg_dump" or "io_rate";
        var token = name is "pg_stats" ? map.PgToken : map.ContentToken;
        var source = (token, showsStamps ? map.Version : 0, release());
        if (slot.Document is not null && slot.Source == source)
        {
            return;
        }

        if (IsTooLargeToKeep(name, map))
        {
            // It reads the newest snapshot when its file is written, because keeping this one would keep a copy of all statistics.
            slot.Document = Document.Streamed(name, ++slot.Version, output => WriteNewest(output, name));
            slot.Source = source;
            return;
        }

        var json = OutputBuffer.Collect(output => Write(output, name, map));
        if (slot.Document is not { IsStreamed: false } kept || !kept.Json.Span.SequenceEqual(json))
        {
            slot.Document = new Document(name, ++slot.Version, () => json);
        }

        slot.Source = source;
    }

    /// <summary>These sizes give about 32 MiB, above which modules receive no differences between versions anyway.</summary>
    private static bool IsTooLargeToKeep(string name, PgMapSnapshot map) => name switch
    {
        "pg_dump" or "pg_stats" => map.PgCount >= MinPgsToStream,
        "osd_ping_times" => map.Osds.Count >= MinOsdsToStream,
        _ => false,
    };

    private void WriteNewest(IBufferWriter<byte> output, string name)
    {
        using var lease = Borrow();
        Write(output, name, lease.Map);
    }

    private void Write(IBufferWriter<byte> output, string name, PgMapSnapshot map) =>
        DocumentJson.Write(output, json => PgDocuments.TryWrite(name, json, map, release()));

    public readonly struct Lease(PgDocumentSource source, PgMapSnapshot map) : IDisposable
    {
        public PgMapSnapshot Map => map;

        public void Dispose() => source.Return();
    }

    private sealed class Slot
    {
        public Lock Lock { get; } = new();

        /// <summary>What the document was last serialized from.</summary>
        public (object Content, long MapVersion, PointRelease Release) Source { get; set; }

        public Document? Document { get; set; }

        public long Version { get; set; }

        public long LastRead { get; set; }
    }
}
