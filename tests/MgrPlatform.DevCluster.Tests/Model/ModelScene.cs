using MgrPlatform.DevCluster.Model;
using MgrPlatform.DevCluster.Replicas;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Tests.Model;

/// <summary>A model of 24 OSDs on 8 hosts, with the edits of the OSD map that an operator would make.</summary>
internal sealed class ModelScene
{
    public const int Osds = 24;
    public const long Replicated = 3;
    public const long Erasure = 5;
    public const PgState Clean = PgState.Active | PgState.Clean;

    public static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    public static readonly ClusterSnapshot Generated = ClusterGenerator.Generate(Osds, 256, Start);

    public ModelScene(ModelState? state = null, OsdDevices devices = default) =>
        Model = new ClusterModel(state ?? new ModelState(Generated.OsdMap, Generated.PgMap), _ => devices, Now);

    public ClusterModel Model { get; }

    public UTime Now { get; private set; } = UTime.From(Start);

    public IEnumerable<PgStat> Stats => Model.Pgs.Select(static pg => pg.Stat);

    public long Used(int osd) => Model.Report(osd, withPgs: false).OsdStat.Statfs.Allocated;

    public int PgCount(int osd) => (int)Model.Report(osd, withPgs: false).OsdStat.PgCount;

    public long TotalUsed() => Enumerable.Range(0, Osds).Sum(Used);

    public long Sum(ObjectStat stat) => Stats.Sum(pg => pg.Stats[stat]);

    public void Edit(Func<OsdMapClientPart, OsdMapClientPart> edit) =>
        Model.Follow(Model.Map with { Client = edit(Model.Map.Client) with { Epoch = Model.Map.Epoch + 1 } }, Now);

    public void SetWeight(int osd, double weight) =>
        Edit(map => map with { OsdWeights = Replace(map.OsdWeights, osd, (uint)(weight * 0x10000)) });

    public void SetState(int osd, OsdState state) => Edit(map => map with { OsdStates = Replace(map.OsdStates, osd, (uint)state) });

    public void SetUp(int osd, bool isUp) => SetState(osd, isUp ? OsdState.Exists | OsdState.Up : OsdState.Exists);

    public void SetPool(long id, Func<PgPool, PgPool> edit) =>
        Edit(map => map with { Pools = map.Pools.ToDictionary(static p => p.Key, p => p.Key == id ? edit(p.Value) : p.Value) });

    /// <summary>Moves one copy of a PG by an upmap, to an OSD that has none.</summary>
    public (ModelPg Pg, int From, int To) MoveOneCopy()
    {
        var pg = Model.Pgs.First(static pg => pg.Pool.Id == Replicated);
        var from = pg.Up[2];
        var to = Enumerable.Range(0, Osds).First(osd => !pg.Up.Contains(osd));
        Edit(map => map with { PgUpmapItems = new Dictionary<PgId, (int, int)[]> { [pg.Id] = [(from, to)] } });
        return (pg, from, to);
    }

    public void RemoveUpmaps() => Edit(static map => map with { PgUpmapItems = new Dictionary<PgId, (int, int)[]>() });

    public void Pass(double seconds)
    {
        Now = UTime.From(Now.ToDateTimeOffset().AddSeconds(seconds));
        Model.Advance(TimeSpan.FromSeconds(seconds), Now);
    }

    public void Finish()
    {
        Model.BackfillSpeed = double.PositiveInfinity;
        Pass(1);
    }

    /// <summary>The statistics as a manager has them: it discards the usage of an OSD that is out.</summary>
    public ModelState TakeSnapshot()
    {
        var statistics = Model.Save().Statistics;
        var osds = statistics.Osds.ToDictionary(static osd => osd.Key, osd => Model.Map.IsIn(osd.Key) ? osd.Value : OsdStat.Zero);
        var temporary = Model.FindPgTempChanges();
        return new ModelState(Model.Map with { Client = Model.Map.Client with { PgTemp = temporary } }, statistics with { Osds = osds });
    }

    private static uint[] Replace(IReadOnlyList<uint> values, int index, uint value) =>
        [.. values.Select((old, at) => at == index ? value : old)];
}
