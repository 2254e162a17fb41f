using System.Collections;
using MgrPlatform.Manager.Pg.Storage;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg;

/// <summary>
/// A pool's PGs in a snapshot, by PG number. The indexer and the enumerator allocate each <see cref="PgStat"/>, so code that scans all PGs
/// should use <see cref="Info"/> and <see cref="Counters"/>.
/// </summary>
public sealed class PgList : IReadOnlyList<PgStat>
{
    private readonly PgPage[] _pages;

    internal PgList(PgPage[] pages, int count) => (_pages, Count) = (pages, count);

    public int Count { get; }

    internal IReadOnlyList<PgPage> Pages => _pages;

    public PgStat this[int index] => new(Info(index), Counters(index));

    public PgInfo Info(int seed) => _pages[seed / PgPage.Size].Parts[seed % PgPage.Size];

    public PgCounters Counters(int seed)
    {
        _pages[seed / PgPage.Size].Counters.Read(seed % PgPage.Size, out var counters);
        return counters;
    }

    public IEnumerator<PgStat> GetEnumerator()
    {
        for (var seed = 0; seed < Count; seed++)
        {
            yield return this[seed];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The numbers of the PGs that have the OSD in their up or acting set.</summary>
    internal List<int> OnOsd(int osd)
    {
        List<int> seeds = [];
        for (var page = 0; page < _pages.Length; page++)
        {
            _pages[page].Summary.Osds.AddRows(osd, page * PgPage.Size, seeds);
        }

        return seeds;
    }

    /// <summary>The numbers of the matching PGs. It reads only the pages whose summary may contain one.</summary>
    internal IEnumerable<int> Search(Func<PageSummary, bool> mayContain, Func<PgInfo, bool> isMatch)
    {
        for (var page = 0; page < _pages.Length; page++)
        {
            var parts = mayContain(_pages[page].Summary) ? _pages[page].Parts : [];
            for (var row = 0; row < parts.Length; row++)
            {
                if (isMatch(parts[row]))
                {
                    yield return (page * PgPage.Size) + row;
                }
            }
        }
    }
}
