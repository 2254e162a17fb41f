using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Storage;

/// <summary>
/// The newest content of a <see cref="PgPage"/>. The first write after a snapshot copies the array that it changes. The counters change in
/// every step, so they alternate between two arrays while no reader keeps a snapshot.
/// </summary>
internal sealed class PageWriter
{
    private PgInfo[] _parts = [];
    private CounterRows _counters = new(0, []);
    private PgPage _published;
    private long _publishedSince; // The version of the first snapshot with the published counters.
    private (long[]? Words, long Since) _retired;
    private long[]? _spare;

    public PgInfo Info(int row) => _parts[row];

    public void Read(int row, out PgCounters counters) => _counters.Read(row, out counters);

    public void SetInfo(int row, PgInfo part)
    {
        if (_parts == _published.Parts)
        {
            _parts = [.. _parts];
        }

        _parts[row] = part;
    }

    /// <param name="changed">The columns that differ from the stored row.</param>
    public void SetCounters(int row, in PgCounters counters, ulong changed)
    {
        if ((changed & ~_counters.Columns) != 0)
        {
            _counters = _counters.Reshape(_counters.Columns | changed, _parts.Length);
        }
        else if (_counters.Words == _published.Counters.Words)
        {
            var copy = _spare?.Length == _counters.Words.Length ? _spare : new long[_counters.Words.Length];
            _spare = null;
            _counters.Words.CopyTo(copy.AsSpan());
            _counters = _counters with { Words = copy };
        }

        _counters.Write(row, counters);
    }

    /// <summary>New rows get <paramref name="part"/> and counters of zero.</summary>
    public void Resize(int rows, PgInfo part)
    {
        var had = _parts.Length;
        if (rows != had)
        {
            Array.Resize(ref _parts, rows);
            _parts.AsSpan(Math.Min(had, rows)).Fill(part);
            _counters = _counters.Reshape(_counters.Columns, rows);
        }
    }

    public PgPage Publish(long version)
    {
        if (_counters.Words != _published.Counters.Words)
        {
            _retired = (_published.Counters.Words, _publishedSince);
            _publishedSince = version;
        }

        var summary = _parts == _published.Parts ? _published.Summary : new PageSummary(_parts);
        return _published = new PgPage(_parts, _counters, summary);
    }

    /// <inheritdoc cref="PgMap.Recycle"/>
    public void Recycle(long newestKept)
    {
        if (_retired.Words is { } words && _retired.Since > newestKept)
        {
            _spare = words;
        }

        _retired = default;
    }
}
