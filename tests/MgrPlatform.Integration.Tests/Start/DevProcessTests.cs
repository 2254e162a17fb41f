using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Start;

/// <summary><c>mgrp dev</c> from its start to each of its ends.</summary>
public sealed class DevProcessTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Trait("matrix", "full")]
    public async Task Dev_prints_READY_serves_commands_refuses_a_second_instance_and_cleans_up_on_interrupt()
    {
        await using var dev = await DevProcess.StartAsync(_folder);
        Assert.DoesNotContain("READY, but", dev.Printed, StringComparison.Ordinal);
        var modules = (await DevProcess.JsonAsync(_folder, "module", "ls")).AsArray();
        modules.RemoveAll(static module => $"{module!["state"]}" == "disabled");
        Assert.Equal(["fsstatus", "rest", "webhook"], modules.Select(static module => $"{module!["name"]}"));
        Assert.All(modules, module => Assert.Equal("running", module!["state"]!.ToString()));
        var children = dev.Children();
        Assert.All(modules, module => Assert.Contains(module!["pid"]!.GetValue<int>(), children));
        Assert.NotEmpty(dev.MemoryFolders());

        var second = await Mgrp.RunAsync(_folder, "dev");
        Assert.Equal((1, ""), (second.ExitCode, second.Output));
        Assert.Contains("a cluster is already running in", Assert.Single(second.Error.TrimEnd('\n').Split('\n')), StringComparison.Ordinal);

        Assert.Equal(0, await dev.SignalAsync("INT"));
        await AssertNothingLeftAsync(dev, children);
        Assert.Empty(Directory.GetFiles(Path.Combine(_folder, ".mgrp"), "*.asok"));
        Assert.False(File.Exists(Path.Combine(_folder, ".mgrp", "cluster.json")));

        var afterwards = await Mgrp.RunAsync(_folder, "ceph", "fs", "status");
        Assert.Equal(1, afterwards.ExitCode);
        Assert.Contains("start one with 'mgrp dev'", afterwards.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_restart_after_SIGKILL_removes_leftovers_and_keeps_options_and_keys()
    {
        IReadOnlyList<int> children;
        await using var first = await DevProcess.StartAsync(_folder);
        children = first.Children();
        foreach (var words in new[] { "config set mgr mgr/webhook/timeout 7", "config-key set mine kept", "mgr module disable rest" })
        {
            var run = await Mgrp.RunAsync(_folder, ["ceph", .. words.Split(' ')]);
            Assert.True(run.ExitCode == 0, run.Everything);
        }

        var left = first.MemoryFolders(); // Before the kill: afterwards any manager that starts on this machine removes them.
        await first.SignalAsync("KILL");
        Assert.NotEmpty(left);
        Assert.Contains("is no longer running", (await Mgrp.RunAsync(_folder, "ceph", "-s")).Error, StringComparison.Ordinal);

        await using var next = await DevProcess.StartAsync(_folder);
        await AssertNothingLeftAsync(first, children);
        Assert.Equal("7", (await Mgrp.RunAsync(_folder, "ceph", "config", "get", "mgr", "mgr/webhook/timeout")).Output.TrimEnd('\n'));
        Assert.Equal("kept", (await Mgrp.RunAsync(_folder, "ceph", "config-key", "get", "mine")).Output.TrimEnd('\n'));
        var modules = await DevProcess.JsonAsync(_folder, "mgr", "module", "ls");
        var enabled = modules["enabled_modules"]!.AsArray().Select(name => name!.ToString()).ToArray();
        Assert.Equal(["fsstatus", "webhook"], enabled.Intersect(["fsstatus", "rest", "webhook"]));
        Assert.Equal(0, await next.SignalAsync("TERM"));
        await AssertNothingLeftAsync(next, []);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Dev_prints_READY_without_node_and_python()
    {
        await using var dev = await DevProcess.StartAsync(_folder, "--node", "/nowhere/node", "--python", "/nowhere/python3");

        var modules = (await DevProcess.JsonAsync(_folder, "module", "ls")).AsArray();
        var enabled = modules.Where(module => $"{module!["state"]}" != "disabled");
        Assert.Equal(
            ["fsstatus unsupported", "rest running", "webhook running"], enabled.Select(module => $"{module!["name"]} {module["state"]}"));
        Assert.Contains("/nowhere/python3 is not installed", dev.Printed, StringComparison.Ordinal);
        Assert.Equal(0, (await Mgrp.RunAsync(_folder, "ceph", "-s")).ExitCode);
        Assert.Equal(0, await dev.SignalAsync("INT"));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task An_option_of_a_disabled_module_can_be_set_at_READY()
    {
        await using var dev = await DevProcess.StartAsync(_folder);

        var run = await Mgrp.RunAsync(_folder, "ceph", "config", "set", "mgr", "mgr/prometheus/server_port", "9284");

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Equal(0, await dev.SignalAsync("INT"));
    }

    private static async Task AssertNothingLeftAsync(DevProcess dev, IReadOnlyList<int> children)
    {
        // A process that is exiting loses its environment, and so its mark, before it counts as dead.
        IEnumerable<int> Processes() => dev.Children().Union(children.Where(DevProcess.IsAlive));
        await Eventually.SeeAsync(
            () => string.Join(' ', Processes().Select(id => $"process {id}").Concat(dev.MemoryFolders())), left => left.Length == 0,
            "nothing is left behind", TestContext.Current.CancellationToken);
    }
}
