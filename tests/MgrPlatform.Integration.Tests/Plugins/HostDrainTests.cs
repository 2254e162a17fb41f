using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>The example <c>host_drain</c> on a generated cluster.</summary>
[Trait("matrix", "full")]
public sealed class HostDrainTests
{
    private const string Host = "node-001";
    private const string Show = """{"prefix": "module job show", "module": "host_drain", "job": "drain/node-001"}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string ExampleVersion =>
        (string)JsonNode.Parse(File.ReadAllText(RepositoryFolder.File("plugin-sdk/examples/host_drain/plugin.json")))!["version"]!;

    [Fact]
    public async Task A_drain_finishes_although_the_manager_is_killed_the_module_upgraded_and_the_monitor_restarted()
    {
        await using var cluster = await StartClusterAsync();
        await MgrpAsync(cluster, "ceph", "module", "install", "-i", Pack(cluster, "1.0.0"));
        var pgs = await CountPgsAsync(cluster);
        Assert.True(pgs > 8, $"{pgs} PGs need more than one round of moves");
        Assert.Equal(-Errno.NotFound, (await cluster.SayAsync("drain start nowhere")).Code);
        await cluster.AskAsync("osd set nobackfill");
        await cluster.AskAsync($"drain start {Host}");
        Assert.Equal(-Errno.Busy, (await cluster.SayAsync("drain start node-002")).Code);
        var first = await UntilJobAsync(cluster, static job => job["progress"] is not null);
        await cluster.UntilTextAsync("status", $"Draining {Host}");

        await KillManagerAfterOneStepAsync(cluster);
        await MgrpAsync(cluster, "ceph", "module", "upgrade", "host_drain", "--watch-seconds", "1", "-i", Pack(cluster, "2.0.0"));
        await cluster.Dev.Monitors.StopAsync("mon.a", Token);
        await cluster.Dev.Monitors.StartAsync("mon.a", Token);
        await UntilJobAsync(cluster, static job => $"{job["message"]}".EndsWith("left (2.0.0)", StringComparison.Ordinal));
        Assert.Equal(8, (await ListPgsAsync(cluster)).Count(static pg => !JsonNode.DeepEquals(pg!["up"], pg["acting"])));
        await cluster.SetOptionAsync("host_drain", "max_moving", 256);
        await cluster.AskAsync("osd unset nobackfill");

        var done = await UntilJobAsync(cluster, static job => (bool)job["finished"]!);
        Assert.Equal(("done", $"{first["started"]}"), ($"{done["status"]}", $"{done["started"]}"));
        Assert.Equal((long)first["state"]!["bytes"]!, (long)done["state"]!["bytes"]!);
        Assert.Equal(0, await CountPgsAsync(cluster));
        await cluster.UntilNotTextAsync("status", "Draining");
    }

    [Fact]
    public async Task A_drain_finishes_in_a_sidecar_that_is_restarted_and_is_refused_by_mgrp_run()
    {
        await using var cluster = await StartClusterAsync();
        var (package, conf) = (Pack(cluster, "1.0.0"), cluster.Dev.Directory.Conf);
        var run = await Mgrp.RunAsync(cluster.Folder, "run", "--module", package, "-c", conf, "drain", "start", Host);
        Assert.Contains("'mgrp run' cannot run jobs", run.Everything, StringComparison.Ordinal);

        Task<DevPrompt> StartSidecarAsync() =>
            DevPrompt.StartAsync(Mgrp.StartInfo(cluster.Folder, "sidecar", "--dir", "side", "--act", "-c", conf), Token);
        Task<string> CephAsync(params string[] words) => MgrpAsync(cluster, ["ceph", "--dir", "side", .. words]);
        await cluster.AskAsync("osd set nobackfill");
        await using (await StartSidecarAsync())
        {
            await CephAsync("module", "install", "-i", package);
            await CephAsync("drain", "start", Host);
            await cluster.UntilTextAsync("pg stat", "remapped");
            await CephAsync("config", "set", "mgr", "mgr/host_drain/max_moving", "256");
        }

        await cluster.AskAsync("osd unset nobackfill");
        await using var restarted = await StartSidecarAsync();

        await Eventually.SeeAsync(() => CountPgsAsync(cluster), static pgs => pgs == 0, "the host is empty", Token);
        await Eventually.SeeAsync(
            () => CephAsync("module", "job", "ls"), static jobs => jobs.Contains(" done ", StringComparison.Ordinal), "it is done", Token);
    }

    [Fact]
    public async Task A_drain_names_the_down_osd_that_it_waits_for()
    {
        await using var cluster = await StartClusterAsync();
        await MgrpAsync(cluster, "ceph", "module", "install", "-i", Pack(cluster, "1.0.0"));
        await cluster.Dev.Storage.StopAsync("osd.6", Token);

        await cluster.AskAsync($"drain start {Host}");

        var job = await UntilJobAsync(cluster, static job => (double?)job["progress"] > 0);
        Assert.EndsWith("waiting for osd.6, which is down", $"{job["message"]}", StringComparison.Ordinal);
    }

    private static Task<InProcessCluster> StartClusterAsync() => InProcessCluster.StartAsync(static options =>
        options with { HasBundledModules = false, IsHeld = false, Osds = 24, Pgs = 256, BackfillSpeed = double.PositiveInfinity });

    /// <summary>The cluster's manager runs inside the test, so one in its own process takes over first.</summary>
    private static async Task KillManagerAfterOneStepAsync(InProcessCluster cluster)
    {
        await cluster.Dev.Admin.MakeKeyAsync("mgr.k", """["mon","allow profile mgr","osd","allow *","mds","allow *"]""", Token);
        var state = cluster.Dev.Directory.Daemon("mgr.k");
        string[] paths = ["-c", cluster.Dev.Directory.Conf, "-k", Path.Combine(state, "keyring"), "--state", state, "--log-file", "k.log"];
        using var manager = ProcessorAccount.Start(Mgrp.StartInfo(cluster.Folder, ["mgr", "run", "--id", "k", .. paths]));
        try
        {
            await cluster.UntilTextAsync("status", "standbys: k");
            await cluster.AskAsync("mgr fail");
            await Eventually.SeeAsync(
                () => cluster.Dev.Admin.MgrMap, static map => map is { ActiveName: "k", Available: true }, "mgr.k is active", Token);
            var before = await UntilJobAsync(cluster, static _ => true);
            await UntilJobAsync(cluster, job => (int)job["steps"]! > (int)before["steps"]!);
        }
        finally
        {
            manager.Kill(entireProcessTree: true);
            await manager.WaitForExitAsync(Token);
        }

        await MgrpAsync(cluster, "ceph", "mgr", "fail", "k"); // Saves the wait for its beacon to time out.
        await UntilJobAsync(cluster, static job => job["waiting_for"] is null);
    }

    /// <summary>The example, with its version in the job's message.</summary>
    private static string Pack(InProcessCluster cluster, string version)
    {
        foreach (var file in (string[])["module.py", "plugin.json"])
        {
            var text = File.ReadAllText(RepositoryFolder.File($"plugin-sdk/examples/host_drain/{file}"))
                .Replace(ExampleVersion, version, StringComparison.Ordinal)
                .Replace("PGs left", $"PGs left ({version})", StringComparison.Ordinal);
            TestModuleHost.WriteFile(cluster.Folder, "host_drain", file, text);
        }

        var plugin = PluginCatalog.Read(Path.Combine(cluster.Folder, "host_drain"));
        var files = Directory.GetFiles(plugin.Folder).ToDictionary(static file => Path.GetFileName(file));
        return PackageWriter.Write(plugin, files, cluster.Folder);
    }

    private static async Task<string> MgrpAsync(InProcessCluster cluster, params string[] arguments)
    {
        var run = await Mgrp.RunAsync(cluster.Folder, arguments);
        Assert.True(run.ExitCode == 0, run.Everything);
        return run.Output;
    }

    private static async Task<JsonNode> UntilJobAsync(InProcessCluster cluster, Func<JsonNode, bool> isRight)
    {
        var shown = await Eventually.SeeAsync(
            async () => (await cluster.Dev.Admin.AskManagerAsync(Show, Eventually.Limit, Token)).OutputText,
            text => text.Length > 0 && isRight(JsonNode.Parse(text)!),
            "the job has advanced",
            Token);
        return JsonNode.Parse(shown)!;
    }

    private static async Task<JsonArray> ListPgsAsync(InProcessCluster cluster) =>
        (await cluster.JsonAsync("pg dump pgs_brief"))["pg_stats"]!.AsArray();

    /// <summary>The PGs that have data on the host, by the OSDs' own reports.</summary>
    private static async Task<int> CountPgsAsync(InProcessCluster cluster)
    {
        var osds = (await cluster.JsonAsync($"osd ls-tree {Host}")).AsArray().GetValues<int>().ToHashSet();
        return (await ListPgsAsync(cluster)).Count(pg => osds.Overlaps(pg!["acting"]!.AsArray().GetValues<int>()));
    }
}
