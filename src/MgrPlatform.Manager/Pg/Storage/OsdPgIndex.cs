using System.Runtime.InteropServices;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg.Storage;

/// <summary>The PGs of each OSD. It is built on first use, and snapshots share it until a PG moves. Thread-safe.</summary>
internal sealed class OsdPgIndex
{
    private volatile Dictionary<int, List<PgId>>? _byOsd;

    /// <param name="map">Any of the snapshots that share this index.</param>
    public IReadOnlyList<PgId> Find(PgMapSnapshot map, int osd) => (_byOsd ??= Build(map)).GetValueOrDefault(osd) ?? [];

    private static Dictionary<int, List<PgId>> Build(PgMapSnapshot map)
    {
        var byOsd = new Dictionary<int, List<PgId>>(map.PgsByOsd.Count);
        foreach (var (id, part) in map.PgInfos)
        {
            Add(id, part.Up);
            if (!ReferenceEquals(part.Up, part.Acting))
            {
                Add(id, part.Acting);
            }
        }

        return byOsd;

        void Add(PgId id, IReadOnlyList<int> osds)
        {
            for (var i = 0; i < osds.Count; i++)
            {
                ref var pgs = ref CollectionsMarshal.GetValueRefOrAddDefault(byOsd, osds[i], out _);
                if (pgs is null)
                {
                    var expected = map.PgsByOsd.GetValueOrDefault(osds[i]);
                    pgs = new List<PgId>(expected.Acting + expected.UpNotActing) { id };
                }
                else if (pgs[^1] != id)
                {
                    pgs.Add(id);
                }
            }
        }
    }
}
