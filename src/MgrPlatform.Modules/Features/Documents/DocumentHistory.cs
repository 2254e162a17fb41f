using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Features.Documents;

/// <summary>
/// Keeps the last served version of each large document, so that a reader that has it receives only the changes. One earlier version is
/// kept per name. The difference between two versions is computed once for all readers. Thread-safe.
/// </summary>
internal sealed class DocumentHistory(TimeProvider time)
{
    private const int MaxNames = 32;

    // A larger document, such as pg_stats, would keep two versions in memory permanently, and they differ almost everywhere.
    private const int MaxDocumentSize = 32 * 1024 * 1024;

    // Beyond this part of the document, applying the changes is no cheaper than reading all of it.
    private const int WorthwhilePart = 8;

    private static readonly TimeSpan KeepUnused = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <summary>
    /// The changes from <paramref name="have"/> (0: the reader holds none) to <paramref name="document"/>, or null when it is better handed
    /// out whole. Either way this version is what later ones are compared with.
    /// </summary>
    public ReadOnlyMemory<byte>? ChangesSince(long have, Document document)
    {
        var isTooLarge = document.IsStreamed || document.Json.Length > MaxDocumentSize;
        Entry entry;
        lock (_lock)
        {
            if (isTooLarge)
            {
                _entries.Remove(document.Name);
                return null;
            }

            entry = Advance(document);
            entry.LastRead = time.GetTimestamp();
        }

        return entry.PreviousVersion == have && entry.Current == document ? entry.Changes.Value : null;
    }

    public void RemoveUnused()
    {
        lock (_lock)
        {
            foreach (var (name, entry) in _entries)
            {
                if (time.GetElapsedTime(entry.LastRead) > KeepUnused)
                {
                    _entries.Remove(name);
                }
            }
        }
    }

    private Entry Advance(Document document)
    {
        if (_entries.TryGetValue(document.Name, out var entry) && entry.Current.Version >= document.Version)
        {
            return entry;
        }

        if (entry is null && _entries.Count >= MaxNames)
        {
            _entries.Clear();
        }

        return _entries[document.Name] = new Entry(entry?.Current, document);
    }

    private sealed class Entry(Document? previous, Document current)
    {
        /// <summary>That version's content is released once the changes are computed.</summary>
        public long? PreviousVersion { get; } = previous?.Version;

        public long LastRead { get; set; }

        public Document Current { get; } = current;

        public Lazy<ReadOnlyMemory<byte>?> Changes { get; } = new(() => previous is null
            ? null
            : DocumentDifference.Find(previous.Json.Span, current.Json.Span, current.Json.Length / WorthwhilePart));
    }
}
