using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.DevHost;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.Dev;

/// <summary>What a start does to the cluster of its folder, on a real monitor. After every command it may be killed.</summary>
public sealed class ClusterInitializationTests : IDisposable
{
    private const int Osds = 2;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    [Trait("tier", "slow")]
    public async Task Initialization_interrupted_after_any_command_resumes_at_the_next_start()
    {
        HashSet<string> steps = [];
        var whole = await InitializeClusterAsync("whole", command => steps.Add(Step(command)));
        Assert.NotNull(whole);
        Assert.Equal("cephfs", (string?)whole["filesystems"]![0]!["name"]);

        HashSet<string> taken = [];
        JsonObject? pieced;
        do
        {
            var isOver = false; // Each start gets one command further than all before it.
            pieced = await InitializeClusterAsync("pieced", command =>
                _ = (isOver |= taken.Add(Step(command))) ? throw new CutOffException() : command);
        }
        while (pieced is null);

        Assert.Equal(steps.Order(), taken.Order());
        Assert.Equal(whole.ToJsonString(), pieced.ToJsonString());
    }

    [Fact]
    public async Task A_restart_keeps_manual_changes_and_recreates_OSDs_only_on_request()
    {
        await InitializeClusterAsync("changed", afterwards: async admin =>
        {
            await admin.AskAsync("""{"prefix":"mgr module disable","module":"rest"}""", Token);
            await admin.AskAsync("""{"prefix":"auth caps","entity":"mds.m","caps":["mon","allow r"]}""", Token);
            await admin.AskAsync("""{"prefix":"osd purge-actual","id":0,"yes_i_really_mean_it":true}""", Token);
        });

        string? modules = null, caps = null;
        var kept = await InitializeClusterAsync("changed", afterwards: async admin =>
        {
            modules = await admin.AskAsync("""{"prefix":"mgr module ls","format":"json"}""", Token);
            caps = await admin.AskAsync("""{"prefix":"auth get","entity":"mds.m"}""", Token);
        });
        Assert.DoesNotContain("rest", JsonNode.Parse(modules!)!["enabled_modules"]!.AsArray().Select(static name => (string)name!));
        Assert.Contains("allow r\"", caps, StringComparison.Ordinal);
        Assert.Equal([1], kept!["osds"]!.AsArray().Select(static osd => (int)osd!));

        var asked = await InitializeClusterAsync("changed", isAsked: true);
        Assert.Equal([0, 1], asked!["osds"]!.AsArray().Select(static osd => (int)osd!));
    }

    /// <summary>The command without what is by chance.</summary>
    private static string Step(string command) => Regex.Replace(command, "\"uuid\":\"[^\"]*\"", "");

    /// <summary>Starts a monitor in the folder and initializes the cluster.</summary>
    /// <param name="whenReplied">Told of each command; cuts the start off by throwing.</param>
    /// <returns>What the cluster has then, without what is by chance; null when it was cut off.</returns>
    private async Task<JsonObject?> InitializeClusterAsync(
        string name, Action<string>? whenReplied = null, Func<DevAdmin, Task>? afterwards = null, bool isAsked = false)
    {
        var directory = new DevDirectory(_folder.CreateSubdirectory(name).FullName);
        var waiter = new StartupWaiter(static _ => { }, TimeProvider.System);
        await using var logs = new DevLogs(directory, LogLevel.Warning);
        await using var monitors = new DevMonitors(directory, logs, waiter, static _ => { });
        await monitors.StartAllAsync(directory.Prepare(1).Monitors, Token);
        var isFurnished = false;
        var gate = new Lock();
        await using var admin = await DevAdmin.ConnectAsync(directory, waiter, Token, command =>
        {
            lock (gate)
            {
                (isFurnished ? null : whenReplied)?.Invoke(command);
            }
        });
        try
        {
            var seed = new DevSeed(admin);
            await seed.SeedModulesAsync(["fsstatus", "rest", "webhook"], Token);
            await using var storage = new DevStorage(directory, admin, logs, waiter, static _ => { });
            await storage.MakeAsync(Osds, isAsked, Token);
            await seed.SeedPoolsAsync(Token);
        }
        catch (CutOffException)
        {
            return null;
        }

        isFurnished = true;
        await (afterwards?.Invoke(admin) ?? Task.CompletedTask);
        return await DescribeAsync(admin);
    }

    private static async Task<JsonObject> DescribeAsync(DevAdmin admin)
    {
        var osds = await ReadAsync("osd dump");
        var auth = await admin.AskAsync("""{"prefix":"auth ls","format":"json"}""", Token);
        return new JsonObject
        {
            ["osds"] = new JsonArray([.. osds["osds"]!.AsArray().Select(static osd => osd!["osd"]!.DeepClone())]),
            ["pools"] = new JsonArray([.. osds["pools"]!.AsArray().Select(static pool =>
                (JsonNode)$"{pool!["pool"]} {pool["pool_name"]} {pool["application_metadata"]!.ToJsonString()}")]),
            ["tree"] = (await ReadAsync("osd tree"))["nodes"]!.DeepClone(),
            ["modules"] = (await ReadAsync("mgr module ls"))["enabled_modules"]!.DeepClone(),
            ["config"] = JsonNode.Parse(await admin.AskAsync("""{"prefix":"config dump","format":"json"}""", Token)),
            ["keys"] = new JsonArray([.. JsonNode.Parse(auth)!["auth_dump"]!.AsArray().Select(static key =>
                (JsonNode)$"{key!["entity"]} {key["caps"]!.ToJsonString()}")]),
            ["filesystems"] = (await ReadAsync("fs ls")).DeepClone(),
        };

        async Task<JsonNode> ReadAsync(string prefix) =>
            JsonNode.Parse(await admin.AskAsync($$"""{"prefix":"{{prefix}}","format":"json"}""", Token))!;
    }

    private sealed class CutOffException : Exception;
}
