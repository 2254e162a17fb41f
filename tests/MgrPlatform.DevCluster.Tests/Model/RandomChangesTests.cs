using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using static MgrPlatform.DevCluster.Tests.Model.ModelScene;

namespace MgrPlatform.DevCluster.Tests.Model;

/// <summary>Seeded sequences of failures, reweights, splits, merges, writes and restarts.</summary>
public sealed class RandomChangesTests
{
    private const int Changes = 40;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 6)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void No_data_is_lost_and_every_OSD_ends_with_what_CRUSH_gives_it(int seed)
    {
        var random = new Random(seed);
        var scene = new ModelScene();
        var bytes = scene.Sum(ObjectStat.Bytes);
        for (var step = 0; step < Changes; step++)
        {
            bytes += Change(scene, random);
            scene = random.Next(10) == 0 ? new ModelScene(scene.Model.Save()) : scene;
            Assert.Equal(bytes, scene.Sum(ObjectStat.Bytes));
            AssertEveryPgIsReportedOnce(scene.Model);
        }

        scene.Edit(static map => map with { OsdStates = Generated.OsdMap.Client.OsdStates });
        scene.Model.Follow(scene.Model.Map with { Daemons = scene.Model.Map.Daemons with { BackfillFullRatio = 100 } }, scene.Now);
        scene.Finish();

        var mapper = new PgMapper(scene.Model.Map);
        Assert.All(scene.Model.Pgs, pg => Assert.Equal(mapper.Map(pg.Id).Up, pg.Stat.Up));
        Assert.All(scene.Stats, static pg => Assert.Equal(Clean, pg.State & ~PgState.Remapped));
        for (var osd = 0; osd < Osds; osd++)
        {
            var expected = scene.Model.Pgs.Where(pg => pg.Stat.Acting.Contains(osd)).Sum(static pg => pg.Bytes / pg.Pool.DataShards);
            Assert.Equal(expected, scene.Used(osd), tolerance: 1 << 20);
            Assert.Equal(scene.Stats.Count(pg => pg.Acting.Contains(osd)), scene.PgCount(osd));
        }
    }

    /// <returns>The bytes that were written.</returns>
    private static long Change(ModelScene scene, Random random)
    {
        var osd = random.Next(Osds);
        var pool = random.Next(2) == 0 ? Replicated : Erasure;
        switch (random.Next(7))
        {
            case 0 or 1:
                scene.SetUp(osd, !scene.Model.Map.IsUp(osd));
                break;
            case 2:
                scene.SetWeight(osd, random.Next(3) / 2.0);
                break;
            case 3:
                var count = (uint)random.Next(32, 200);
                var placed = Math.Min(count, (uint)random.Next(32, 200));
                scene.SetPool(pool, old => old with { PgCount = count, PgCountPending = count, PgpCount = placed });
                break;
            case 4:
                return scene.Model.Fill(pool, random.NextInt64(1L << 38), scene.Now).Written;
            default:
                scene.Pass(random.Next(1, 10));
                break;
        }

        return 0;
    }

    private static void AssertEveryPgIsReportedOnce(ClusterModel model)
    {
        var reports = Enumerable.Range(0, Osds).Where(model.Map.IsUp).SelectMany(osd => model.Report(osd, withPgs: true).PgStats.Keys);
        Assert.Equal(model.Pgs.Select(static pg => pg.Id), reports.Concat(model.DescribeDown().Pgs.Keys).Order());
    }
}
