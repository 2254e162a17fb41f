using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Commands;

/// <summary>Counts the bytes that a reply or a document allocates, relative to its size.</summary>
public sealed class ReplyCostTests
{
    private const int PgCount = PgDocumentSource.MinPgsToStream;
    private const int PooledBuffers = 2 << 20;

    // osd.0 has 16 PGs.
    private static readonly PgMapSnapshot Map =
        GeneratedCluster.Of(PgCount, static seed => GeneratedCluster.On(seed < 16 ? 0 : 20, 21, 22));

    /// <param name="passes">How often each PG's statistics are unpacked. Those objects never outlive their row.</param>
    [Theory]
    [InlineData("""{"prefix":"pg dump"}""", 2)]
    [InlineData("""{"prefix":"pg dump","format":"json"}""", 1)]
    [InlineData("""{"prefix":"pg dump","dumpcontents":["pgs_brief"]}""", 0)]
    [InlineData("""{"prefix":"pg getmap"}""", 0)]
    public void A_listing_of_all_PGs_is_allocated_once_and_can_be_sent_in_place(string command, int passes)
    {
        var unpacking = UnpackingCost();
        ReadOnlyMemory<byte> output = default;

        var allocated = Allocated(() => output = GeneratedCluster.Run(Map, command).Output);

        Assert.InRange(allocated, output.Length, (output.Length * 1.25) + (passes * unpacking) + PooledBuffers);
        Assert.NotNull(SingleUseData.Of(output));
    }

    [Theory]
    [InlineData("""{"prefix":"pg stat"}""")]
    [InlineData("""{"prefix":"pg ls-by-osd","osd":"0"}""")]
    [InlineData("""{"prefix":"pg ls-by-primary","osd":"0","format":"json"}""")]
    [InlineData("""{"prefix":"pg ls","states":["degraded"]}""")]
    [InlineData("""{"prefix":"pg dump_stuck"}""")]
    [InlineData("""{"prefix":"pg debug"}""")]
    [InlineData("""{"prefix":"osd ok-to-stop","ids":["0"],"max":3}""")]
    public void A_short_reply_allocates_nothing_per_PG_of_the_cluster(string command)
    {
        var result = GeneratedCluster.Run(Map, command);

        Assert.Equal(0, result.Code);
        Assert.InRange(Allocated(() => GeneratedCluster.Run(Map, command)), 0, result.Output.Length + (64 << 10));
    }

    [Fact]
    public void The_first_search_for_an_OSDs_PGs_builds_no_index()
    {
        var map = GeneratedCluster.Of(PgCount, static seed => GeneratedCluster.On(seed < 16 ? 0 : 20, 21, 22));
        Assert.Equal(16, Map.PgsOf(0).Count());

        var before = Allocations.OfThisThread();
        Assert.Equal(16, map.PgsOf(0).Count());

        Assert.InRange(Allocations.OfThisThread() - before, 0, 2048);
    }

    [Fact]
    public void The_streamed_PG_map_is_the_encoding_of_its_image()
    {
        var map = GeneratedCluster.Of(8, static seed => GeneratedCluster.On(seed, 21, 22));

        Assert.Equal(WireWriter.Encode(map.ToImage()), GeneratedCluster.Run(map, """{"prefix":"pg getmap"}""").Output.ToArray());
    }

    [Fact]
    public void A_large_document_is_only_in_its_file()
    {
        var unpacking = UnpackingCost();
        var source = new PgDocumentSource(static () => Release.Pacific, TimeProvider.System) { Map = Map };
        using var files = new DocumentFiles(Directory.CreateTempSubdirectory("mgrp-").FullName, "/nonexistent", TimeProvider.System);
        var path = "";

        var allocated = Allocated(() => path = files.PathOf(source.Find("pg_dump")!));

        var json = File.ReadAllBytes(path);
        Assert.InRange(allocated, 0, unpacking + (json.Length / 10));
        Assert.Equal(PgCount, json.AsSpan().Count("\"pgid\""u8));
        Assert.True(json.AsSpan().EndsWith("]}"u8));
        Assert.Equal(path, files.PathOf(source.Find("pg_dump")!));
    }

    [Fact]
    public void A_document_that_cannot_be_written_leaves_no_file()
    {
        using var files = new DocumentFiles(Directory.CreateTempSubdirectory("mgrp-").FullName, "/nonexistent", TimeProvider.System);

        Assert.Throws<IOException>(() => files.PathOf(Document.Streamed("a", 1, static _ => throw new IOException("no space"))));

        Assert.Empty(Directory.GetFiles(files.Folder));
    }

    private static long UnpackingCost()
    {
        var pgs = Map.Pgs;
        return Allocated(() => Assert.Equal(PgCount, pgs.Count()));
    }

    private static long Allocated(Action action)
    {
        var before = Allocations.OfThisThread();
        action();
        return Allocations.OfThisThread() - before;
    }
}
