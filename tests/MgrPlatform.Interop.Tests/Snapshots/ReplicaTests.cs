using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.Interop.Tests.Tool;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Interop.Tests.Snapshots;

/// <summary><c>mgrp dev --from</c>, compared with the real cluster that the snapshot was taken of.</summary>
[Trait("matrix", "full")]
public sealed partial class ReplicaTests
{
    /// <summary>Of an OSD's usage. A real OSD also stores every OSD map epoch, and pads erasure-coded objects.</summary>
    private const double Tolerance = 0.05;

    private static readonly string[] Commands = ["osd tree", "osd df", "df", "pg ls", "balancer eval"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task A_replica_matches_its_source_before_and_after_the_same_OSD_goes_out(CephRelease release)
    {
        await using var source = await SourceCluster.StartAsync(release, Token);
        await source.RunAsync("osd set noscrub", "osd set nodeep-scrub");
        Func<string, Task<string>> askSource = command => source.Cluster.AskAsync(command, Token);
        var (snapshot, expected) = await TakeQuietSnapshotAsync(source, askSource);

        // The replica runs the balancer of the host's Ceph, whatever the release of the source.
        using var modules = TheirModules.Only(CephRelease.Pacific, "balancer");
        var folder = Path.Combine(source.Cluster.Folder, "replica");
        string[] arguments = ["dev", "--from", snapshot, "--dir", folder, "--mgrs", "1", "--plugin-path", modules.Folder];
        var start = MgrpProgram.StartInfo(ManagerProcess.Mgrp, [.. arguments, "--python", "/usr/bin/python3"]);
        await using var replica = await DevPrompt.StartAsync(start, Token);
        Func<string, Task<string>> askReplica = command => AskAsync(folder, command);

        foreach (var (command, reply) in Commands.Zip(expected))
        {
            var actual = Normalize(command, await askReplica(command));
            Assert.True(reply == actual, $"{command} in the source:\n{reply}\nin the replica:\n{actual}\n{replica.Printed}");
        }

        Assert.NotEqual(await askSource("fsid"), await askReplica("fsid"));
        await CompareOsdOutAsync(askSource, askReplica);
    }

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task A_replica_of_a_report_places_every_PG_like_its_source_also_after_an_OSD_goes_out(CephRelease release)
    {
        await using var source = await SourceCluster.StartAsync(release, Token);
        await source.RunAsync(
            "osd crush weight-set create-compat",
            "osd crush weight-set reweight-compat osd.1 0.7",
            "osd reweight 2 0.83",
            "osd primary-affinity 3 0.4",
            "osd set-group noout zebrahost3");
        Func<string, Task<string>> askSource = command => source.Cluster.AskAsync(command, Token);
        var (report, folder) = (Path.Combine(source.Cluster.Folder, "report.json"), Path.Combine(source.Cluster.Folder, "replica"));
        await Eventually.SeeAsync(
            async () =>
            {
                await File.WriteAllTextAsync(report, await askSource("report"), Token);
                var read = SnapshotReader.Read(report);
                var isMoving = read.PgMap.Pgs.Values.Any(static pg => Moving().IsMatch(pg.State.ToName()));
                return (IsMoving: isMoving, Warnings: string.Concat(read.Omissions.Skip(2)));
            },
            static seen => seen is (false, ""),
            "the PGs have moved, and the report's PG counts agree with the placement",
            Token);

        var start = MgrpProgram.StartInfo(ManagerProcess.Mgrp, ["dev", "--from", report, "--dir", folder, "--mgrs", "1"]);
        await using var replica = await DevPrompt.StartAsync(start, Token);

        Func<string, Task<string>> askReplica = command => AskAsync(folder, command);
        var before = await ReadPlacementAsync(askSource, withState: false);
        Assert.Equal(before, await ReadPlacementAsync(askReplica, withState: false));
        Assert.Equal(await askSource("osd tree"), await askReplica("osd tree"));
        await Task.WhenAll(askSource("osd out 0"), askReplica("osd out 0"));
        await Eventually.SeeAsync(
            () => Task.WhenAll(ReadPlacementAsync(askSource, withState: false), ReadPlacementAsync(askReplica, withState: false)),
            both => both[0] == both[1] && both[0] != before,
            "both clusters have moved the same PGs to the same OSDs",
            Token);
    }

    /// <summary>Repeats until the source gives the same answers before and after the snapshot.</summary>
    private static async Task<(string Path, string[] Replies)> TakeQuietSnapshotAsync(SourceCluster source, Func<string, Task<string>> ask)
    {
        var before = await ReadAllAsync();
        var (path, replies, _) = await Eventually.SeeAsync(
            async () =>
            {
                var file = await source.SnapshotAsync();
                var after = await ReadAllAsync();
                var isQuiet = before.SequenceEqual(after);
                before = after;
                return (file, after, isQuiet);
            },
            static attempt => attempt.isQuiet,
            "the source cluster is quiet",
            Token);
        return (path, replies);

        Task<string[]> ReadAllAsync() => Task.WhenAll(Commands.Select(async command => Normalize(command, await ask(command))));
    }

    private static async Task CompareOsdOutAsync(Func<string, Task<string>> source, Func<string, Task<string>> replica)
    {
        var (placementBefore, usageBefore) = (await ReadPlacementAsync(source), await ReadUsageAsync(source));
        await source("osd out 0");
        await replica("osd out 0");

        await Eventually.SeeAsync(
            async () => (Source: await ReadPlacementAsync(source), Replica: await ReadPlacementAsync(replica)),
            both => both.Source == both.Replica && both.Source != placementBefore && !Moving().IsMatch(both.Source),
            "both clusters have moved the same PGs to the same OSDs",
            Token);
        var (real, simulated) = await Eventually.SeeAsync(
            async () => (Source: await ReadUsageAsync(source), Replica: await ReadUsageAsync(replica)),
            static both => both.Source.Zip(both.Replica).All(static osd => Math.Abs(osd.First - osd.Second) <= osd.First * Tolerance),
            "each OSD's usage agrees",
            Token);

        // The tolerance means something only if more than that has moved.
        Assert.Contains(usageBefore.Zip(real), static osd => osd.Second > osd.First * (1 + (3 * Tolerance)));
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"KiB used before: {string.Join(' ', usageBefore)}; source: {string.Join(' ', real)}; replica: {string.Join(' ', simulated)}");
    }

    private static async Task<string> ReadPlacementAsync(Func<string, Task<string>> ask, bool withState = true)
    {
        var pgs = JsonElement.Parse(await ask("pg ls -f json")).GetProperty("pg_stats").EnumerateArray();
        string[] fields = ["pgid", "up", "up_primary", "acting", "acting_primary"];
        fields = withState ? [.. fields, "state"] : fields;
        return string.Join('\n', pgs.Select(pg => string.Join(' ', fields.Select(field => pg.GetProperty(field)))));
    }

    private static async Task<long[]> ReadUsageAsync(Func<string, Task<string>> ask) =>
    [
        .. JsonElement.Parse(await ask("osd df -f json")).GetProperty("nodes").EnumerateArray()
            .OrderBy(static osd => osd.GetProperty("id").GetInt32())
            .Select(static osd => osd.GetProperty("kb_used").GetInt64()),
    ];

    private static async Task<string> AskAsync(string folder, string command)
    {
        var run = await new Mgrp(Path.Combine(folder, "ceph.conf")).RunAsync(command);
        Assert.True(run.ExitCode == 0, $"{command}: {run.Everything}");
        return run.Text;
    }

    /// <summary>Removes what changes in an idle cluster, and what the balancer of 20.2 prints after the score.</summary>
    private static string Normalize(string command, string reply)
    {
        if (command != "pg ls")
        {
            return command == "balancer eval" ? reply.Split('\n')[0] : reply;
        }

        var rows = reply.Split('\n').Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToList();
        int[] changing = [Array.IndexOf(rows[0], "SINCE"), Array.IndexOf(rows[0], "REPORTED")];
        return string.Join('\n', rows.Select(row => string.Join(' ', row.Where((_, column) => !changing.Contains(column)))));
    }

    [GeneratedRegex("backfill|recover|peering|activating")]
    private static partial Regex Moving();
}
