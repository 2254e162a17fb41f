using System.IO.Compression;
using MgrPlatform.DevCluster.Fleet;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.DevCluster.Tests.Model;

namespace MgrPlatform.DevCluster.Tests.Fleet;

public sealed class StateFileTests : IDisposable
{
    /// <summary>The cluster of <see cref="ModelScene"/>, ten seconds after osd.0 went out at 64 GiB/s.</summary>
    private static readonly string Sample = Path.Combine(AppContext.BaseDirectory, "replica", "format-1.state");

    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void A_model_continues_from_its_file_where_it_was_saved()
    {
        var scene = new ModelScene();
        scene.Model.BackfillSpeed = 1L << 36;
        scene.SetWeight(0, 0);
        scene.Pass(10);

        StateFile.Write(_path, scene.Model.Save());
        var resumed = new ModelScene(StateFile.Read(_path));

        Assert.Equal(scene.Model.BackfillSpeed, resumed.Model.BackfillSpeed);
        Assert.Equal(scene.Model.Pgs.Select(static pg => pg.Copies), resumed.Model.Pgs.Select(static pg => pg.Copies));
        Assert.Equal(scene.Stats.Select(static pg => pg.Stats), resumed.Stats.Select(static pg => pg.Stats));
        Assert.Equal(scene.TotalUsed(), resumed.TotalUsed());
        Assert.NotEmpty(scene.Model.Save().Strays[0]);
        Assert.Equal(scene.Model.Save().Strays, resumed.Model.Save().Strays);
        Assert.Null(resumed.Model.DeletionSpeed);
    }

    [Fact]
    public void A_stored_file_of_format_1_finishes_its_backfill()
    {
        var scene = new ModelScene(StateFile.Read(Sample));
        Assert.Equal(1L << 36, scene.Model.BackfillSpeed);
        Assert.Contains(scene.Model.Pgs.SelectMany(static pg => pg.Copies), static copy => copy.Share is > 0 and < 1);

        scene.Finish();

        Assert.Equal(256, scene.Stats.Count(static pg => pg.State == ModelScene.Clean));
        Assert.Equal(0, scene.Used(0));
    }

    /// <summary>The same cluster after its backfill, with deletion paused.</summary>
    [Fact]
    public void A_stored_file_of_format_2_finishes_its_deletion()
    {
        var scene = new ModelScene(StateFile.Read(Path.Combine(AppContext.BaseDirectory, "replica", "format-2.state")));
        scene.Finish();
        Assert.Equal((int)ModelScene.Generated.PgMap.Osds[0].PgCount, scene.PgCount(0));

        scene.Model.DeletionSpeed = null;
        scene.Finish();

        Assert.Equal(0, scene.PgCount(0));
        Assert.Equal(0, scene.Used(0));
    }

    /// <summary>osd.0 and osd.1 have missed a write, and only osd.0 is up again.</summary>
    [Fact]
    public void A_stored_file_of_format_3_and_a_new_one_finish_their_recovery()
    {
        var source = new ModelScene();
        source.SetUp(0, false);
        source.SetUp(1, false);
        source.Model.Fill(ModelScene.Replicated, 1L << 32, source.Now);
        source.SetUp(0, true);
        StateFile.Write(_path, source.Model.Save());

        Assert.All([_path, Path.Combine(AppContext.BaseDirectory, "replica", "format-3.state")], path =>
        {
            var scene = new ModelScene(StateFile.Read(path));
            Assert.Equal(source.Model.Pgs.Select(static pg => pg.Copies), scene.Model.Pgs.Select(static pg => pg.Copies));
            Assert.Contains(scene.Model.Pgs, static pg => pg.NeedsRecovery());

            scene.SetUp(1, true);
            scene.Finish();

            Assert.Equal(256, scene.Stats.Count(static pg => pg.State == ModelScene.Clean));
        });
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(4000)]
    public void A_truncated_file_is_refused_with_advice(int length)
    {
        File.WriteAllBytes(_path, File.ReadAllBytes(Sample)[..length]);

        Assert.Contains("delete it", Assert.Throws<IOException>(() => StateFile.Read(_path)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_newer_format_is_refused_by_its_number()
    {
        using (var file = new GZipStream(File.Create(_path), CompressionLevel.Fastest))
        {
            file.Write("\x12\0\0\0mgrp-replica-state\x04\0\0\0"u8);
        }

        Assert.Contains("has format 4", Assert.Throws<IOException>(() => StateFile.Read(_path)).Message, StringComparison.Ordinal);
    }
}
