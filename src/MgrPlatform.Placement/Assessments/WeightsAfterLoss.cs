using System.Collections;

namespace MgrPlatform.Placement.Assessments;

/// <summary>
/// The reweights of all OSDs with one failure domain marked out. They are computed on each read, because marking a rack out for each PG
/// would take time in proportion to the rack.
/// </summary>
/// <param name="domainsOf">By OSD, the numbers of its failure domains.</param>
/// <param name="isWatched">By OSD, whether reading its weight sets <see cref="HasReadWatchedOsd"/>.</param>
internal sealed class WeightsAfterLoss(uint[] weights, int[][] domainsOf, bool[] isWatched) : IReadOnlyList<uint>
{
    public int LostDomain { get; set; }

    public bool HasReadWatchedOsd { get; set; }

    public int Count => weights.Length;

    public uint this[int osd]
    {
        get
        {
            HasReadWatchedOsd |= isWatched[osd];
            foreach (var domain in domainsOf[osd])
            {
                if (domain == LostDomain)
                {
                    return 0;
                }
            }

            return weights[osd];
        }
    }

    public IEnumerator<uint> GetEnumerator() => Enumerable.Range(0, Count).Select(osd => this[osd]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
