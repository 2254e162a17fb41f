using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Replicas;

/// <summary>Fills the pools of a generated cluster. All PGs are clean, and the OSDs are as uneven as CRUSH makes them.</summary>
internal sealed class GeneratedStatistics(OsdMap map, GeneratedLayout layout)
{
    private const double FullestHdd = 0.7;
    private const double FullestSsd = 0.45;
    private const long ObjectSize = 4 << 20;
    private const long MetadataBytes = 2L << 30;

    private readonly Dictionary<PgId, PgStat> _pgs = [];
    private readonly SortedDictionary<(long Pool, int Osd), StoreStatfs> _usage = [];
    private readonly uint[] _copies = new uint[map.Client.MaxOsd];

    /// <param name="sizes">By pool, the size of its PGs relative to those of the other pools.</param>
    public PgMapImage Build(IReadOnlyDictionary<long, double> sizes)
    {
        var drafts = Place(sizes);
        var loads = new double[map.Client.MaxOsd];
        foreach (var draft in drafts)
        {
            foreach (var osd in draft.Osds)
            {
                loads[osd] += draft.Size / draft.DataShards / layout.SizeOf(osd);
            }
        }

        var fullest = loads.Index().GroupBy(load => layout.IsSsd(load.Index))
            .ToDictionary(static osds => osds.Key, static osds => osds.Max(static load => load.Item));
        foreach (var draft in drafts)
        {
            var isSsd = layout.IsSsd(draft.Placement.UpPrimary);
            Add(draft, (long)(draft.Size * (isSsd ? FullestSsd : FullestHdd) / fullest[isSsd] / ObjectSize));
        }

        var stored = _usage.ToLookup(static pair => pair.Key.Osd, static pair => pair.Value.Allocated);
        return new PgMapImage
        {
            Stamp = map.Client.Modified,
            Pgs = _pgs,
            Osds = Enumerable.Range(0, map.Client.MaxOsd).ToDictionary(static osd => osd, osd => OsdStatOf(osd, stored[osd].Sum())),
            PoolStatfs = _usage,
        };
    }

    private List<Draft> Place(IReadOnlyDictionary<long, double> sizes)
    {
        var mapper = new PgMapper(map);
        mapper.ComputeAll();
        var random = new Random(map.Client.MaxOsd);
        List<Draft> drafts = [];
        foreach (var (id, pool) in map.Client.Pools)
        {
            var cursor = mapper.OpenPool(id);
            var dataShards = pool.Type == PoolType.Erasure ? ClusterGenerator.DataShards : 1;
            for (var seed = 0u; seed < cursor.Count; seed++)
            {
                cursor.MoveTo(seed);
                var size = sizes[id] * (0.98 + (0.04 * random.NextDouble()));
                drafts.Add(new Draft(new PgId(id, seed), cursor.ToPlacement(), size, dataShards));
            }
        }

        return drafts;
    }

    private void Add(Draft draft, long objects)
    {
        var bytes = objects * ObjectSize;
        foreach (var osd in draft.Osds)
        {
            var total = (_usage.GetValueOrDefault((draft.Id.Pool, osd))?.Allocated ?? 0) + (bytes / draft.DataShards);
            _usage[(draft.Id.Pool, osd)] = StoreStatfs.Zero with { Allocated = total, DataStored = total };
            _copies[osd]++;
        }

        _pgs[draft.Id] = PgEstimates.CleanStat(draft.Placement, map.Epoch, map.Client.Modified) with
        {
            Version = new EVersion((ulong)objects, map.Epoch),
            Stats = ObjectStatSum.Of(
                (ObjectStat.Bytes, bytes), (ObjectStat.Objects, objects), (ObjectStat.ObjectCopies, objects * draft.Placement.Up.Count)),
        };
    }

    private OsdStat OsdStatOf(int osd, long stored)
    {
        var metadataOnMain = layout.DbSizeOf(osd) > 0 ? 0 : MetadataBytes;
        var available = layout.SizeOf(osd) - (ulong)(stored + metadataOnMain);
        return new OsdStat
        {
            OsdCount = 1,
            PerPoolOsdCount = 1,
            PerPoolOmapOsdCount = 1,
            PgCount = _copies[osd],
            Statfs = new StoreStatfs(layout.TotalOf(osd), available, 0, stored, stored, 0, 0, 0, 0, MetadataBytes),
        };
    }

    private sealed record Draft(PgId Id, PgPlacement Placement, double Size, int DataShards)
    {
        public IEnumerable<int> Osds => Placement.Up.Where(static osd => osd != CrushMapper.NoDevice);
    }
}
