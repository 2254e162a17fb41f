using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Storage;

/// <summary>
/// The OSDs in the up and acting sets of a page's PGs, in one array. A vectorized search of these arrays finds an OSD's PGs without
/// visiting each PG's objects. Immutable.
/// </summary>
internal readonly struct PageOsds
{
    private readonly int[] _osds;
    private readonly byte[] _rows; // For each element of _osds, the row of its PG.

    public PageOsds(PgInfo[] infos)
    {
        var count = 0;
        foreach (var info in infos)
        {
            count += info.Up.Count + OtherActing(info).Count;
        }

        _osds = new int[count];
        _rows = new byte[count];
        var at = 0;
        for (var row = 0; row < infos.Length; row++)
        {
            Append(infos[row].Up, row, ref at);
            Append(OtherActing(infos[row]), row, ref at);
        }
    }

    /// <summary>Appends the rows of the OSD's PGs, in order and once each, with <paramref name="offset"/> added.</summary>
    public void AddRows(int osd, int offset, List<int> found)
    {
        for (var at = Array.IndexOf(_osds, osd); at >= 0; at = Array.IndexOf(_osds, osd, at + 1))
        {
            var row = offset + _rows[at];
            if (found.Count == 0 || found[^1] != row)
            {
                found.Add(row);
            }
        }
    }

    /// <summary>The decoder stores equal up and acting sets as one list.</summary>
    private static IReadOnlyList<int> OtherActing(PgInfo info) => ReferenceEquals(info.Up, info.Acting) ? [] : info.Acting;

    private void Append(IReadOnlyList<int> osds, int row, ref int at)
    {
        for (var i = 0; i < osds.Count; i++)
        {
            _osds[at] = osds[i];
            _rows[at] = checked((byte)row);
            at++;
        }
    }
}
