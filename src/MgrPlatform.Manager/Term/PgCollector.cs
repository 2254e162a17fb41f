using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Term;

/// <summary>
/// Shares the PG map between the OSDs' connections and the term's loop, and publishes its snapshots. A report is applied on its connection,
/// so reports never queue up, and an OSD that floods the manager has only one at a time in progress.
/// </summary>
internal sealed class PgCollector(PgMap map, PgDocumentSource documents)
{
    private readonly Lock _lock = new();
    private bool _hasNewReports;

    /// <inheritdoc cref="PgMap.Ingest"/>
    /// <returns>Whether this was the last report that the map needed to become ready.</returns>
    public bool Ingest(int osd, ReadOnlySpan<byte> front, ushort version)
    {
        var report = map.Decode(osd, front, version); // Outside the lock, so that a large report delays no other.
        lock (_lock)
        {
            var wasReady = map.IsReady;
            _hasNewReports |= !map.Apply(osd, report).IsRefused;
            return map.IsReady && !wasReady;
        }
    }

    public void Follow(OsdMap osdMap, UTime now)
    {
        lock (_lock)
        {
            map.Recycle(documents.Publish(map.Follow(osdMap, now)));
        }
    }

    /// <returns>A snapshot that is valid only until the next step. To keep one, use <see cref="PgDocumentSource.Map"/>.</returns>
    public PgMapSnapshot Advance(UTime now, out bool hasNewReports)
    {
        lock (_lock)
        {
            hasNewReports = _hasNewReports;
            _hasNewReports = false;
            map.Recycle(documents.Publish(map.Advance(now)));
            return map.Current;
        }
    }
}
