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

    /// <summary>Loads a PG's storage into the CPU's cache. The reads are volatile so that the compiler keeps them.</summary>
    public void Prefetch(int row)
    {
        const int WordsPerCacheLine = 8;
        Volatile.Read(in _parts[row]);
        var words = _counters.Row(row);
        for (var at = 0; at < words.Length; at += WordsPerCacheLine)
        {
            Volatile.Read(in words[at]);
        }
    }

    public void SetInfo(int row, PgInfo part)
    {
        if (_parts == _published.Parts)
        {
            _parts = [.. _parts];
        }

        _parts[row] = part;
    }

    /// <summary>Whether the stored counters come from a later report than these.</summary>
    public bool HasLaterReport(int row, in PgCounters counters)
    {
        var epoch = (uint)_counters.Word(row, PgCounters.ReportedEpochAt);
        var sequence = (ulong)_counters.Word(row, PgCounters.ReportedSequenceAt);
        return counters.ReportedEpoch == epoch ? counters.ReportedSequence < sequence : counters.ReportedEpoch < epoch;
    }

    /// <param name="sum">The change is added to it.</param>
    /// <returns>Whether the row has changed.</returns>
    public bool SetCounters(int row, in PgCounters counters, ref PgCounters sum)
    {
        var missing = _counters.MissingColumns(counters);
        if (missing != 0)
        {
            _counters = _counters.Reshape(_counters.Columns | missing, _parts.Length);
        }
        else if (_counters.HasRow(row, counters))
        {
            return false; // An OSD repeats the report of an idle PG.
        }
        else if (_counters.Words == _published.Counters.Words)
        {
            var copy = _spare?.Length == _counters.Words.Length ? _spare : new long[_counters.Words.Length];
            _spare = null;
            _counters.Words.CopyTo(copy.AsSpan());
            _counters = _counters with { Words = copy };
        }

        _counters.Write(row, counters, ref sum);
        return true;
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
