using System.Reflection;
using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Monitors;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>
/// Modules in every language are added to a running manager. Ceph's CLI lists their commands, and they are reachable by every route that
/// Ceph has to the manager.
/// </summary>
public sealed class HotLoadedModulesTests
{
    private static readonly string[] Languages = ["py", "js", "net"];

    /// <summary>What librados answers: code, output and status of each call.</summary>
    private const string Caller = """
        import json, rados, sys
        cluster = rados.Rados(conffile=sys.argv[1], name='client.admin')
        cluster.connect()
        answers = []
        for language in ('py', 'js', 'net'):
            for more in ({}, {'person': 'Ada'}):
                for target in (None, 'y'):
                    command = json.dumps({'prefix': 'greet ' + language, **more})
                    code, out, status = cluster.mgr_command(command, b'', target=target)
                    answers.append([code, out.decode(), status])
        code, out, status = cluster.mgr_command(json.dumps({'prefix': 'greet py denied'}), b'')
        answers.append([code, out.decode(), status])
        code, out, status = cluster.mgr_command(json.dumps({'prefix': 'greet nobody'}), b'')
        answers.append([code, out.decode(), status])
        print(json.dumps(answers))
        """;

    private static readonly Lazy<Task<string>> GreeterNet = new(() => BuiltGreeter.BuildAsync("greeter_net", "v1", Path.Combine(
        Path.GetDirectoryName(typeof(HotLoadedModulesTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(static attribute => attribute.Key == "MgrpAssembly").Value!)!,
        "sdk", "dotnet")));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Ceph_monitors_list_hot_loaded_modules_and_the_CLI_tell_and_librados_reach_them()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 1, HasManager = false, HasFileSystem = false }, Token);
        await using var ours = await ManagerProcess.StartAsync(cluster, "y", Token);
        await ours.UntilAvailableAsync(Token);

        await ReachAsync(ours.Plugins, cluster.Conf, words => cluster.CephAsync(words, default, Token));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Mgrp_monitors_list_hot_loaded_modules_and_the_CLI_tell_and_librados_reach_them()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(1);
        await cluster.StartMgrpManagerAsync("y");
        await cluster.UntilManagerAsync(static map => map.GetProperty("available").GetBoolean(), "y is available");

        await ReachAsync(cluster.Plugins(), cluster.Conf, words => cluster.CephAsync(words));
    }

    private static async Task ReachAsync(string plugins, string conf, Func<string[], Task<CephRun>> ceph)
    {
        TestModules.Copy("greeter_py", plugins);
        TestModules.Copy("greeter_js", plugins);
        BuiltGreeter.Install(await GreeterNet.Value, "greeter_net", plugins);
        foreach (var language in Languages)
        {
            await SucceedAsync(ceph, "mgr", "module", "enable", $"greeter_{language}", "--force");
        }

        await Eventually.SeeAsync(
            () => ceph(["-h"]),
            static run => Languages.All(language => run.Text.Contains($"greet {language} ", StringComparison.Ordinal)),
            "the tool's help lists a command of each module",
            Token);
        foreach (var language in Languages)
        {
            Assert.Equal("v1 hello world", (await SucceedAsync(ceph, "greet", language)).Text.TrimEnd('\n'));
            Assert.Equal("v1 hello Ada", (await SucceedAsync(ceph, "tell", "mgr.y", "greet", language, "Ada")).Text.TrimEnd('\n'));
        }

        var script = await CephRun.RunAsync(new("/usr/bin/python3", ["-c", Caller, conf]), default, Token);
        Assert.True(script.ExitCode == 0, script.Everything);
        var replies = JsonElement.Parse(script.Text).EnumerateArray()
            .Select(static reply => (Code: reply[0].GetInt32(), Output: reply[1].GetString()!, Status: reply[2].GetString()!))
            .ToArray();
        string[] greetings = ["v1 hello world", "v1 hello world", "v1 hello Ada", "v1 hello Ada"];
        Assert.Equal(
            Languages.SelectMany(_ => greetings.Select(static text => (0, text, ""))),
            replies[..^2].Select(static reply => (reply.Code, reply.Output.TrimEnd('\n'), reply.Status)));
        Assert.Equal(-13, replies[^2].Code); // The command has not caught a denial.
        Assert.Contains("mon_map", replies[^2].Status, StringComparison.Ordinal);
        Assert.Equal(-22, replies[^1].Code);
    }

    /// <summary>Repeats words until they succeed: a module that was only just put there is not known yet.</summary>
    private static Task<CephRun> SucceedAsync(Func<string[], Task<CephRun>> ceph, params string[] words) => Eventually.SeeAsync(
        () => ceph(words), static run => run.ExitCode == 0, $"'{string.Join(' ', words)}' succeeds", Token);
}
