using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Storage;

/// <summary>The newest statistics of a pool's PGs by PG number, and the sum of their counters.</summary>
internal sealed class PgTable
{
    private PageWriter[] _pages = [];
    private PgCounters _sum;
    private PgList? _published; // Null after a change.
    private bool _hasRetiredPages;

    public int Count { get; private set; }

    /// <summary>Only the object counts and the log sizes are meaningful.</summary>
    public ref readonly PgCounters Sum => ref _sum;

    public PgInfo Info(int seed) => _pages[seed / PgPage.Size].Info(seed % PgPage.Size);

    public void Read(int seed, out PgCounters counters) => _pages[seed / PgPage.Size].Read(seed % PgPage.Size, out counters);

    /// <inheritdoc cref="PageWriter.Prefetch"/>
    public void Prefetch(int seed) => _pages[seed / PgPage.Size].Prefetch(seed % PgPage.Size);

    public void SetInfo(int seed, PgInfo part)
    {
        _pages[seed / PgPage.Size].SetInfo(seed % PgPage.Size, part);
        _published = null;
    }

    public void SetCounters(int seed, in PgCounters counters)
    {
        if (_pages[seed / PgPage.Size].SetCounters(seed % PgPage.Size, counters, ref _sum))
        {
            _published = null;
        }
    }

    /// <summary>Returns false, and changes nothing, if the stored counters come from a later report.</summary>
    public bool SetCountersUnlessOlder(int seed, in PgCounters counters)
    {
        if (_pages[seed / PgPage.Size].HasLaterReport(seed % PgPage.Size, counters))
        {
            return false;
        }

        SetCounters(seed, counters);
        return true;
    }

    /// <summary>Removes PGs from the end, or appends copies of <paramref name="added"/>.</summary>
    public void Resize(int count, PgStat added)
    {
        for (var seed = count; seed < Count; seed++)
        {
            SetCounters(seed, default);
        }

        Array.Resize(ref _pages, (count + PgPage.Size - 1) / PgPage.Size);
        for (var i = 0; i < _pages.Length; i++)
        {
            _pages[i] ??= new PageWriter();
            _pages[i].Resize(Math.Min(PgPage.Size, count - (i * PgPage.Size)), added.Info);
        }

        var counters = added.ToCounters();
        for (var seed = Count; seed < count; seed++)
        {
            SetCounters(seed, counters);
        }

        Count = count;
        _published = null;
    }

    public PgList Publish(long version)
    {
        _hasRetiredPages |= _published is null;
        return _published ??= new PgList(Array.ConvertAll(_pages, page => page.Publish(version)), Count);
    }

    /// <inheritdoc cref="PgMap.Recycle"/>
    public void Recycle(long newestKept)
    {
        if (!_hasRetiredPages)
        {
            return;
        }

        _hasRetiredPages = false;
        foreach (var page in _pages)
        {
            page.Recycle(newestKept);
        }
    }
}
