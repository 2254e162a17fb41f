using MgrPlatform.Cli.Dev;
using MgrPlatform.Cli.Tests.Manual;

namespace MgrPlatform.Cli.Tests.Dev;

[Collection(TestCollections.DevClusters)]
public sealed class DemoTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_demo_refuses_another_size_and_the_directory_of_another_cluster()
    {
        var sized = await ToolRun.RunMgrpAsync(_folder, "dev", "--demo", "--osds", "3");
        File.WriteAllText(Path.Combine(_folder, "ceph.conf"), "");
        var occupied = await ToolRun.RunMgrpAsync(_folder, "dev", "--demo", "--dir", ".");

        Assert.Contains("has its own OSDs and PGs", sized.Error, StringComparison.Ordinal);
        Assert.Contains("was created without --demo", occupied.Error, StringComparison.Ordinal);
        Assert.Single(Directory.GetFileSystemEntries(_folder));
    }

    [Fact]
    [Trait("tier", "gate")]
    public async Task The_tour_works_in_a_long_directory_and_a_restart_keeps_an_edited_module()
    {
        var directory = Path.Combine(_folder, "größer als", new string('x', 110));
        await using (var demo = Start("--demo", "--dir", directory))
        {
            Assert.Equal("READY", await demo.ExpectLineAsync("READY", Token));
            await demo.ExpectLineAsync("module hello_cs: running", Token);
            foreach (var module in Directory.GetDirectories(Path.Combine(directory, "modules")).Select(Path.GetFileName))
            {
                await AskAsync(demo, $"{module} Ada", "Hello, Ada! 24 of 24 OSDs are up.");
            }

            await AskAsync(demo, "daemon mgr.x version", "release");
            await AskAsync(demo, "counter osd.20 osd.numpg 777", "until it is stopped");
            await AskAsync(demo, "tell osd.20 perf dump -f yaml", "numpg: 777");
            var source = Path.Combine(directory, "modules/hello_py/module.py");
            File.WriteAllText(source, File.ReadAllText(source).Replace("\"Hello\"", "\"Welcome\"", StringComparison.Ordinal));
            await demo.ExpectLineAsync("module hello_py: reloaded", Token);
            await AskAsync(demo, "hello_py Ada", "Welcome, Ada!");
            var checkup = await ToolRun.RunMgrpAsync(_folder, "ceph", "--dir", directory, "checkup");
            Assert.Contains("LOSS_FULL", checkup.Output, StringComparison.Ordinal);
            Assert.DoesNotContain("incomplete", checkup.Everything, StringComparison.OrdinalIgnoreCase);
            await FollowTourAsync(demo);
            await demo.TypeAsync("mgr module disable hello_js", Token);
            await demo.ExpectLineAsync("module hello_js: disabled", Token);
            await demo.StopAsync(Token);
        }

        await using var resumed = Start("--dir", directory);
        await resumed.ExpectLineAsync("READY", Token);
        await AskAsync(resumed, "hello_py Ada", "Welcome, Ada!");
        Assert.Contains("disabled", await AskAsync(resumed, "module ls", "hello_js  "), StringComparison.Ordinal);
        await resumed.StopAsync(Token);
    }

    private static async Task FollowTourAsync(RunningCommand demo)
    {
        Dictionary<string, string> replies = new()
        {
            ["checkup"] = "LOSS_FULL",
            ["preview osd out 3"] = "The data does not fit",
            ["rebalance plan"] = "Pools on hdd: fsdata, rbd, objects",
            ["osd set noout"] = "noout is set",
            ["stop host node-001"] = "node-001",
            ["preview reboot node-003"] = "Verdict: unsafe",
            ["stop host node-003"] = "node-003",
            ["diagnose"] = "(blocked I/O)",
        };
        foreach (var command in DemoCluster.Tour.SelectMany(static step => step.Commands))
        {
            await AskAsync(demo, command, replies[command]);
        }
    }

    private static async Task<string> AskAsync(RunningCommand demo, string command, string expected)
    {
        await demo.TypeAsync(command, Token);
        return await demo.ExpectLineAsync(expected, Token);
    }

    private RunningCommand Start(params string[] options)
    {
        var info = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), ["dev", .. options]);
        info.WorkingDirectory = _folder;
        return new RunningCommand(info);
    }
}
