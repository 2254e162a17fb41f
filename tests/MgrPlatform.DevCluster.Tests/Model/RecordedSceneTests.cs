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
