using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Tests.Model;

/// <summary>The model, compared with the states of a BlueStore cluster in <c>tests/assets/pg-scenes</c>.</summary>
public sealed class RecordedSceneTests
{
    [Theory]
    [InlineData("healthy")]
    [InlineData("osd2_down")]
    [InlineData("two_down")]
    [InlineData("recovering")]
    public void A_loaded_cluster_reports_what_Ceph_reported(string scene)
    {
        var recorded = Read(scene);

        var loaded = new ModelScene(recorded).Model.Save().Statistics;

        Assert.Equal(Describe(recorded.Statistics), Describe(loaded));
        Assert.All(recorded.Statistics.PoolStatfs, pool => Assert.Equal(pool.Value, loaded.PoolStatfs[pool.Key]));
        var sized = recorded.Statistics.Osds.Where(static osd => osd.Value.Statfs.Total > 0);
        Assert.All(sized, osd => Assert.Equal(osd.Value.Statfs, loaded.Osds[osd.Key].Statfs));
    }

    [Fact]
    public void After_a_failure_the_PGs_are_in_the_states_that_Ceph_gave_them()
    {
        var scene = new ModelScene(Read("healthy"));
        var recorded = Read("osd2_down");

        scene.Model.Follow(recorded.Map, scene.Now);

        Assert.Equal(Describe(recorded.Statistics), Describe(scene.Model.Save().Statistics));
    }

    [Theory]
    [InlineData("osd2_down")]
    public void Peering_a_loaded_PG_gives_the_object_locations_that_Ceph_reported(string name)
    {
        var scene = new ModelScene(Read(name));
        var degraded = scene.Model.Pgs.Where(static pg => pg.Stat.State.HasFlag(PgState.Degraded)).ToList();
        var recorded = degraded.ConvertAll(Locations);

        degraded.ForEach(pg => Peering.Run(pg, scene.Model.Map, PgState.BackfillWait, scene.Now));

        Assert.NotEmpty(recorded);
        Assert.Equal(recorded, degraded.ConvertAll(Locations));

        // Ceph's count is negative if deletions await recovery. In a remapped PG, it omits the objects of asynchronous recovery.
        static string Locations(ModelPg pg)
        {
            var groups = pg.Stat.ObjectLocations.Where(static at => at.Objects > 0)
                .Select(at => string.Join(',', at.Shards) + (pg.IsRemapped ? "" : $"={at.Objects}"));
            var complete = pg.Stat.AvailableNoMissing.OrderBy(static shard => (shard.Osd, shard.Shard));
            return $"{pg.Id} {string.Join(',', complete)} {string.Join(' ', groups.Order())}";
        }
    }

    [Fact]
    public void A_loaded_cluster_finishes_its_recovery()
    {
        var scene = new ModelScene(Read("recovering"));
        Assert.Contains(scene.Model.Pgs, static pg => pg.NeedsRecovery());

        scene.Edit(static map => map with { Flags = map.Flags & ~(OsdMapFlags.NoRecover | OsdMapFlags.NoBackfill) });
        scene.Finish();

        Assert.Equal(0, scene.Sum(ObjectStat.ObjectsDegraded));
    }

    private static IEnumerable<string> Describe(PgMapImage statistics) =>
        statistics.Pgs.OrderBy(static pg => pg.Key).Select(static pg => Describe(pg.Key, pg.Value));

    // Clients wrote between the recordings, so the counts are compared per object.
    private static string Describe(PgId id, PgStat pg)
    {
        double objects = Math.Max(1, pg.Stats[ObjectStat.Objects]);
        return $"{id} {pg.State.ToName()} [{string.Join(',', pg.Up)}] [{string.Join(',', pg.Acting)}]p{pg.ActingPrimary} "
            + $"{pg.Stats[ObjectStat.ObjectsDegraded] / objects} {pg.Stats[ObjectStat.ObjectsMisplaced] / objects}";
    }

    private static ModelState Read(string scene) => new(Read<OsdMap>(scene, "osdmap.bin"), Read<PgMapImage>(scene, "pgmap.bin"));

    private static T Read<T>(string scene, string file)
        where T : IWireType<T>
    {
        var reader = new WireReader(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "pg-scenes", scene, file)));
        return reader.Read<T>();
    }
}
