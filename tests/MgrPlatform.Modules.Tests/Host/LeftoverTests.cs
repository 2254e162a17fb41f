using System.Collections.Concurrent;
using System.Diagnostics;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>What a manager that was killed leaves in memory.</summary>
[Collection(AloneCollection.Name)]
public sealed class LeftoverTests
{
    // No process has such a number.
    private const string Owner = "999999999";
    private const int Folders = 40;
    private const int Hosts = 4;

    [Fact]
    public async Task Managers_that_clean_up_the_same_leftovers_concurrently_all_start_and_leave_none()
    {
        var mark = Path.GetRandomFileName();
        var left = Enumerable.Range(0, Folders).Select(i => Path.Combine("/dev/shm", $"mgrp-{Owner}-{mark}.{i}")).ToArray();
        foreach (var folder in left)
        {
            var hidden = Hidden(folder);
            for (var run = 0; run < 5; run++)
            {
                await File.WriteAllTextAsync(
                    Path.Combine(Directory.CreateDirectory(Path.Combine(hidden, $"module.{run}")).FullName, "socket"),
                    "",
                    TestContext.Current.CancellationToken);
            }

            Directory.Move(hidden, folder);
        }

        using var together = new Barrier(Hosts);
        var hosts = await Task.WhenAll(Enumerable.Range(0, Hosts).Select(_ => Task.Factory.StartNew(
            () =>
            {
                together.SignalAndWait(TestContext.Current.CancellationToken);
                return TestModuleHost.StartAsync(static (_, _) => { });
            },
            TestContext.Current.CancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default).Unwrap()));

        Assert.DoesNotContain(left, Directory.Exists);
        foreach (var host in hosts)
        {
            await host.DisposeAsync();
        }
    }

    [Fact]
    public async Task Resources_of_a_manager_in_another_container_are_not_cleaned_up()
    {
        // Its process has a number of its own world; /dev/shm is shared, as among Ceph's containers.
        var folder = Path.Combine("/dev/shm", $"mgrp-{Owner}-{Path.GetRandomFileName()}");
        var hidden = Hidden(folder);
        await using (new FileStream(Path.Combine(hidden, "lock"), FileMode.Create, FileAccess.ReadWrite, FileShare.None))
        {
            Directory.Move(hidden, folder);
            await using var host = await TestModuleHost.StartAsync(static (_, _) => { });
            Assert.True(Directory.Exists(folder));
        }

        await using var next = await TestModuleHost.StartAsync(static (_, _) => { });

        // Another test's manager may be trying the lock at this moment. Then that one removes the folder.
        await Eventually.SeeAsync(
            () => Directory.Exists(folder), static exists => !exists, "it is removed", TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_child_that_another_manager_left_behind_is_killed_without_a_warning()
    {
        var folder = Path.Combine("/dev/shm", $"mgrp-{Owner}-{Path.GetRandomFileName()}");
        using var child = Process.Start(new ProcessStartInfo("cat")
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, Environment = { ["MGRP_RUN"] = $"{folder}:{Owner}:module.1;" },
        })!;
        await using var input = child.StandardInput; // Its end ends the child, should nobody else.
        await input.WriteLineAsync("runs");
        Assert.Equal("runs", await child.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken)); // Now /proc has its mark.
        Directory.CreateDirectory(folder);
        ConcurrentQueue<string> warnings = new();
        using var log = new CallbackLogger { Lowest = LogLevel.Warning, Logged = (_, line) => warnings.Enqueue(line) };

        await using var host = await TestModuleHost.StartAsync(static (_, _) => { }, loggers: log);

        await child.WaitForExitAsync(TestContext.Current.CancellationToken)
            .WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);
        Assert.Empty(warnings);
    }

    [Fact]
    public async Task When_the_manager_dies_the_reaper_kills_the_last_listed_process_groups()
    {
        var token = TestContext.Current.CancellationToken;
        using var module = OwnProcess.Spawn("/bin/sh", ["-c", "env -i /bin/sleep 600 & echo started"], OwnProcess.Inherited, "/");
        using var former = OwnProcess.Spawn("/bin/cat", [], [], "/");
        Assert.Equal("started", await module.StandardOutput.ReadLineAsync(token));
        await module.WaitForExitAsync(token);
        using var reaper = OwnProcess.Spawn("/bin/sh", ["-c", OrphanReaper.Script], [], "/");

        await reaper.StandardInput.WriteAsync($"{former.Id} {module.Id}\n{module.Id}\n");
        reaper.StandardInput.Close();

        // The orphan holds the other end of this pipe for as long as it lives.
        Assert.Null(await module.StandardOutput.ReadLineAsync(token).AsTask().WaitAsync(Eventually.Limit, token));
        await reaper.WaitForExitAsync(token);
        await former.StandardInput.WriteLineAsync("alive");
        Assert.Equal("alive", await former.StandardOutput.ReadLineAsync(token));
        former.StandardInput.Close();
    }

    /// <summary>Where a folder is filled: under its own name, any manager that starts on this machine may take it away.</summary>
    private static string Hidden(string folder) =>
        Directory.CreateDirectory(Path.Combine("/dev/shm", "." + Path.GetFileName(folder))).FullName;
}
