using System.Collections.Concurrent;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Pg;

/// <summary>Decodes PG reports, each with the help of its OSD's previous report. Thread-safe.</summary>
internal sealed class PgReportReader
{
    [ThreadStatic]
    private static PgStatsBuffer? _buffer;

    private readonly ConcurrentDictionary<int, PgInfoCache> _caches = new();

    /// <returns>A buffer that is valid until this thread reads the next report.</returns>
    /// <exception cref="Wire.Encoding.WireFormatException">The report is malformed.</exception>
    public PgStatsBuffer Read(int osd, ReadOnlySpan<byte> front, ushort version)
    {
        var buffer = _buffer ??= new PgStatsBuffer();
        var cache = _caches.GetOrAdd(osd, static _ => new PgInfoCache());

        // An OSD that reconnects can briefly have two connections.
        lock (cache)
        {
            buffer.Read(front, version, cache);
        }

        return buffer;
    }

    public void ForgetDownOsds(OsdMap map)
    {
        foreach (var (osd, _) in _caches)
        {
            if (!map.IsUp(osd))
            {
                _caches.TryRemove(osd, out _);
            }
        }
    }
}
