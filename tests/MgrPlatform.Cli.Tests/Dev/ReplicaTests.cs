using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MgrPlatform.Cli.Dev;
using MgrPlatform.DevCluster.Replicas;
using MgrPlatform.DevHost;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.Dev;

/// <summary>A replica in this process. In its snapshot, osd.15 is down, and all OSDs have the address of a socket of the test.</summary>
public sealed class ReplicaTests : IDisposable
{
    private const int Osds = 16;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");
    private readonly TcpListener _sourceOsds = new(IPAddress.Loopback, 0);
    private readonly ClusterSnapshot _source;
    private readonly DevOptions _options;

    public ReplicaTests()
    {
        _sourceOsds.Start();
        var generated = ClusterGenerator.Generate(Osds, 128, DateTimeOffset.UtcNow);
        var address = new EntityAddressVector([new EntityAddress(EntityAddressType.Msgr2, 1, (IPEndPoint)_sourceOsds.LocalEndpoint)]);
        var client = generated.OsdMap.Client with
        {
            Epoch = 500,
            ClientAddresses = [.. Enumerable.Repeat(address, Osds)],
            OsdStates = [.. generated.OsdMap.Client.OsdStates.Take(Osds - 1), (uint)OsdState.Exists],
        };
        var option = new SnapshotOption("mgr", "", "mgr_max_pg_num_change", "16");
        _source = generated with { OsdMap = generated.OsdMap with { Client = client }, Options = [option] };
        var path = Path.Combine(_folder.FullName, "source.snapshot");
        using (var file = File.Create(path))
        {
            SnapshotWriter.Write(file, _source, []);
        }

        _options = new DevOptions(Path.Combine(_folder.FullName, "cluster"), null, 1, null, [], "python3", "node", LogLevel.Information)
        {
            HasBundledModules = false,
            Snapshot = path,
        };
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _sourceOsds.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task A_replica_has_the_snapshots_state_backfills_and_never_connects_to_the_source()
    {
        await using var cluster = await StartAsync(_options with { BackfillSpeed = 0 });

        var dump = await AskAsync(cluster, "osd dump");
        Assert.Equal(500, (int)dump["epoch"]!);
        Assert.NotEqual(_source.OsdMap.Client.Fsid, (Guid)dump["fsid"]!);
        Assert.Equal(_source.PgMap.Osds.Values.Select(static osd => (long)(osd.Statfs.UsedRaw >> 10)), await UsageAsync(cluster));
        Assert.Contains("OSD_DOWN", $"{await AskAsync(cluster, "health")}", StringComparison.Ordinal);
        Assert.Contains("mgr_max_pg_num_change", $"{await AskAsync(cluster, "config dump")}", StringComparison.Ordinal);
        var rank = (await AskAsync(cluster, "fs dump"))["filesystems"]![0]!["mdsmap"]!["info"]!.AsObject().Single().Value!;
        Assert.Equal("m up:active", $"{rank["name"]} {rank["state"]}");
        var status = await cluster.Admin.Client.Daemons.TellOsdAsync(3, """{"prefix":"status"}""", default, Eventually.Limit, Token);
        Assert.Equal(3, (int)JsonNode.Parse(status.OutputText)!["whoami"]!);

        await cluster.Admin.AskAsync("""{"prefix":"osd out","ids":["0"]}""", Token);
        await UntilAsync(cluster, "osd dump", static dump => dump["pg_temp"]!.AsArray().Count > 0, "the old OSDs go on serving");
        await UntilAsync(cluster, "pg stat", static stat => $"{stat}".Contains("backfill_wait"), "PGs wait for backfill");
        Assert.Equal("backfill is instant", await new WhatIf(cluster).SetBackfillAsync("instant"));
        await UntilAsync(cluster, "pg stat", static stat => !$"{stat}".Contains("backfill"), "backfill has ended");

        Assert.False(_sourceOsds.Pending());
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_stopped_host_and_written_data_are_the_same_after_a_restart_with_three_monitors()
    {
        long[] usage;
        await using (var first = await StartAsync(_options with { Monitors = 3 }))
        {
            var prompt = new WhatIf(first);
            Assert.Equal("host node-008 is starting: osd.15", await prompt.SwitchBucketAsync("host", "node-008", true, Token));
            var before = UsedBytes(await UntilAsync(first, "pg stat", IsAllClean, "osd.15 is up"));
            await UntilAsync(first, "status", static status => !$"{status}".Contains("degraded"), "the monitors know it");
            var rbd = (await AskAsync(first, "df"))["pools"]![2]!["stats"]!;
            var expected = before + (3 * 0.1 * ((double)rbd["stored"]! + (double)rbd["max_avail"]!));
            await prompt.FillAsync("rbd", "10%", Token);
            await UntilAsync(first, "pg stat", stat => Math.Abs(UsedBytes(stat) - expected) < 1 << 20, "three copies are written");
            Assert.Equal("host node-001 is stopped: osd.0, osd.1, mds.m", await prompt.SwitchBucketAsync("host", "node-001", false, Token));
            usage = await UsageAsync(first);
        }

        await using var second = await StartAsync(_options with { Snapshot = null });

        Assert.Equal(usage, await UsageAsync(second));
        Assert.Equal(Osds - 2, (int)(await AskAsync(second, "osd stat"))["num_up_osds"]!);
        await new WhatIf(second).SwitchBucketAsync("host", "node-001", true, Token);
        await UntilAsync(second, "pg stat", IsAllClean, "the host has caught up");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task An_added_OSD_receives_data_and_pools_are_created_split_and_merged()
    {
        await using var cluster = await StartAsync(_options with { BackfillSpeed = double.PositiveInfinity });
        await cluster.Admin.AskAsync($$"""{"prefix":"osd new","uuid":"{{Guid.NewGuid()}}"}""", Token);
        await cluster.Admin.AskAsync("""{"prefix":"osd crush set-device-class","class":"hdd","ids":["16"]}""", Token);
        await cluster.Admin.AskAsync("""{"prefix":"osd crush add","id":16,"weight":10,"args":["root=default","host=new"]}""", Token);
        await Eventually.SeeAsync(() => cluster.Storage.Names, static names => names.Contains("osd.16"), "osd.16 exists", Token);

        await cluster.Storage.StartAsync(["osd.15", "osd.16"], Token);
        await Eventually.SeeAsync(() => UsageAsync(cluster), static usage => usage[^1] > 1L << 30, "osd.16 has more than 1 TiB", Token);

        await cluster.Admin.AskAsync("""{"prefix":"osd pool create","pool":"new","pg_num":8}""", Token);
        await cluster.Admin.AskAsync("""{"prefix":"osd pool set","pool":"fsdata","var":"pg_num","val":"32"}""", Token);
        await cluster.Admin.AskAsync("""{"prefix":"osd pool set","pool":"fsmeta","var":"pg_num","val":"7"}""", Token);
        await UntilAsync(
            cluster, "pg stat", static stat => IsAllClean(stat) && (int)stat["pg_summary"]!["num_pgs"]! == 128 + 8 + 16 - 1, "all is done");
        await UntilAsync(cluster, "osd dump", static dump => dump["pg_temp"]!.AsArray().Count == 0, "no pg_temp is left");
        Assert.DoesNotContain("creating", $"{await AskAsync(cluster, "osd dump")}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_directory_refuses_options_that_ask_for_another_cluster()
    {
        var plain = _options with { Directory = Path.Combine(_folder.FullName, "plain") };
        Assert.False(await PrepareAsync(_options));
        Assert.False(await PrepareAsync(plain with { Snapshot = null }));

        Assert.True(await PrepareAsync(_options));
        await AssertRefusedAsync(_options with { Snapshot = null, Osds = 5 }, "was created from the snapshot of");
        await AssertRefusedAsync(_options with { Snapshot = null, Osds = 1000 }, "at OSD map epoch 500");
        await AssertRefusedAsync(plain, "cannot be recreated from the snapshot");
        await AssertRefusedAsync(plain with { Snapshot = null, BackfillSpeed = 1 }, "--backfill-speed needs a replica");

        static async Task AssertRefusedAsync(DevOptions options, string text) => Assert.Contains(
            text, (await Assert.ThrowsAsync<CommandLineException>(() => PrepareAsync(options))).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("200M", 200L << 20)]
    [InlineData("1.5GiB/s", 3L << 29)]
    [InlineData("4kb", 4096)]
    [InlineData("0", 0)]
    public void A_speed_may_be_written_with_the_usual_units(string text, long bytes) => Assert.Equal(bytes, ByteAmount.ParseSpeed(text));

    [Theory]
    [InlineData("")]
    [InlineData("-1M")]
    [InlineData("NaN")]
    [InlineData("M")]
    [InlineData("9999P")]
    public void An_invalid_speed_is_refused(string text) => Assert.Throws<CommandLineException>(() => ByteAmount.ParseSpeed(text));

    private static bool IsAllClean(JsonNode stat) =>
        stat["pg_summary"]!["num_pg_by_state"]!.AsArray() is [var only] && (string)only!["name"]! == "active+clean";

    private static long UsedBytes(JsonNode stat) => (long)stat["pg_summary"]!["total_used_raw_bytes"]!;

    private static async Task<bool> PrepareAsync(DevOptions options)
    {
        await using var cluster = new LocalCluster(options, static (_, _) => { });
        return cluster.Prepare();
    }

    private static async Task<LocalCluster> StartAsync(DevOptions options)
    {
        var cluster = new LocalCluster(options, static (_, line) => TestContext.Current.TestOutputHelper?.WriteLine(line));
        try
        {
            await cluster.StartAsync(Token);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    private static async Task<JsonNode> AskAsync(LocalCluster cluster, string prefix)
    {
        var command = $$"""{"prefix":"{{prefix}}","format":"json"}""";
        var output = prefix is "pg stat" or "osd df"
            ? (await cluster.Admin.AskManagerAsync(command, Eventually.Limit, Token)).OutputText
            : await cluster.Admin.AskAsync(command, Token);
        return JsonNode.Parse(output)!;
    }

    private static Task<JsonNode> UntilAsync(LocalCluster cluster, string prefix, Func<JsonNode, bool> isRight, string what) =>
        Eventually.SeeAsync(() => AskAsync(cluster, prefix), isRight, what, Token);

    private static async Task<long[]> UsageAsync(LocalCluster cluster) =>
    [
        .. (await AskAsync(cluster, "osd df"))["nodes"]!.AsArray()
            .OrderBy(static osd => (int)osd!["id"]!).Select(static osd => (long)osd!["kb_used"]!),
    ];
}
