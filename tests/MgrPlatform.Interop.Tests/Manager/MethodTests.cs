using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>One module calls every method of <c>MgrModule</c> and <c>MgrStandbyModule</c>, under ceph-mgr and under mgrp.</summary>
[Trait("matrix", "full")]
public sealed class MethodTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Reef)]
    [InlineData(CephRelease.Tentacle)]
    public async Task Every_method_behaves_as_under_ceph_mgr_except_those_that_the_guide_lists(CephRelease release)
    {
        ClusterFixture.Need(release);
        var probe = RepositoryFolder.File("tests/assets/modules/methods");
        using var theirModules = TheirModules.Only(release, "alerts");
        TakeoverTests.Copy(probe, Path.Combine(theirModules.Folder, "methods"));
        var options = $"{ReleaseModules.ClassFolder}\nmgr_initial_modules = methods\nmgr_stats_period = 1\nmgr_tick_period = 1";
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(release) { ModulePath = theirModules.Inside, Options = options }, Token);
        await cluster.AskAsync("config-key set mgr/methods/given yes", Token);
        await cluster.AskAsync("device set-life-expectancy disk 2031-01-02 2031-03-04T05:06:07", Token);
        var modules = new ReleaseModules(cluster, "alerts");
        TakeoverTests.Copy(probe, Path.Combine(modules.Folder, "methods"));
        await using var manager = await ManagerProcess.StartAsync(cluster, "y", Token, modules.Arguments);
        var ourStandby = await OfStandbyAsync(cluster, "y");
        var theirs = await OfActiveAsync(cluster);

        await manager.UntilStandbyAsync(Token);
        await cluster.AskAsync("mgr fail x", Token);
        await manager.UntilAvailableAsync(Token);
        var theirStandby = await OfStandbyAsync(cluster, "x");
        await cluster.UntilOutputAsync("tell mgr.y config get osd_op_queue", release == CephRelease.Pacific ? "wpq" : "mclock", Token);
        var ours = await OfActiveAsync(cluster);

        await AssertOptionIsInEveryAvailableMapAsync(cluster);
        Assert.Equal(("[]", "[]"), (theirs["uncalled"], theirStandby["uncalled"]));
        var differences = Differences(theirs, ours).Concat(Differences(theirStandby, ourStandby)).ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));
        Assert.Equal("([['pro', 'be']], 0, 1.0, 100.0)", ours["get_osd_perf_counters"]);
    }

    /// <summary>The monitors refuse <c>config set</c> while a map lacks the option, however briefly.</summary>
    private static async Task AssertOptionIsInEveryAvailableMapAsync(RealCluster cluster)
    {
        var map = JsonElement.Parse(await cluster.AskAsync("mgr dump -f json", Token));
        Assert.Equal("y", map.GetProperty("active_name").GetString());
        while (map.GetProperty("active_name").GetString() == "y")
        {
            var epoch = map.GetProperty("epoch").GetInt32();
            var hasOption = map.GetProperty("available_modules").EnumerateArray().Any(static module =>
                module.GetProperty("name").GetString() == "methods" && module.GetProperty("module_options").TryGetProperty("text", out _));
            Assert.True(hasOption || !map.GetProperty("available").GetBoolean(), $"map {epoch} is available without mgr/methods/text");
            map = JsonElement.Parse(await cluster.AskAsync($"mgr dump {epoch - 1} -f json", Token));
        }
    }

    private static IEnumerable<string> Differences(Dictionary<string, string> theirs, Dictionary<string, string> ours) =>
        from name in theirs.Keys
        where theirs[name] != ours[name] && name != "get_context" // docs/start/python.md says why.
        let start = Math.Max(0, theirs[name].AsSpan().CommonPrefixLength(ours[name]) - 80)
        select $"{name}\n  ceph-mgr: {theirs[name][start..]}\n  ours:     {ours[name][start..]}";

    private static async Task<Dictionary<string, string>> OfActiveAsync(RealCluster cluster)
    {
        var replies = Read((await cluster.UntilDoneAsync("methods", Token)).Text);
        foreach (var words in (string[])["device ls", "device info disk"])
        {
            replies[words] = await cluster.AskAsync(words, Token);
        }

        return replies;
    }

    private static async Task<Dictionary<string, string>> OfStandbyAsync(RealCluster cluster, string manager)
    {
        var path = Path.Combine(cluster.Folder, $"standby.{manager}.json");
        await Eventually.SeeAsync(() => path, File.Exists, $"the module serves on the standby mgr.{manager}", Token);
        return Read(await File.ReadAllTextAsync(path, Token));
    }

    private static Dictionary<string, string> Read(string json) =>
        JsonElement.Parse(json).EnumerateObject().ToDictionary(static reply => reply.Name, static reply => reply.Value.ToString());
}
