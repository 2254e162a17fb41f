using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Start;

/// <summary>The first command of the README, on machines that are busy, switched off, or full of other clusters.</summary>
public sealed class KilledStartTests : IDisposable
{
    /// <summary>What a start prints, in this order but for the last two.</summary>
    private static readonly string[] Steps =
    [
        "cluster in ", "in quorum", "module fsstatus: running", ": active after", ": standby", "all PGs active+clean", "listening on",
    ];

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Trait("matrix", "full")]
    public async Task Startup_killed_at_any_step_resumes_at_the_next_start()
    {
        foreach (var step in Steps)
        {
            await using var killed = await DevProcess.StartUntilAsync(_folder, step);
            await killed.SignalAsync("KILL");
        }

        await using var dev = await DevProcess.StartAsync(_folder);
        await AssertWholeAsync(_folder);
        Assert.Equal(0, await dev.SignalAsync("INT"));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_missing_file_system_is_created_at_the_next_start_even_if_its_pools_have_data()
    {
        await using (var dev = await DevProcess.StartAsync(_folder))
        {
            await AskAsync("fs", "fail", "cephfs");
            await AskAsync("fs", "rm", "cephfs", "--yes-i-really-mean-it");
            await AskAsync("config-key", "rm", "mgrp/dev/pools");
            Assert.Equal(0, await dev.SignalAsync("INT"));
        }

        await using var next = await DevProcess.StartAsync(_folder);
        await AssertWholeAsync(_folder);
        Assert.Equal(0, await next.SignalAsync("INT"));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Clusters_started_concurrently_are_healthy_and_print_different_ports()
    {
        string[] folders = [.. new[] { "a", "b" }.Select(name => Directory.CreateDirectory(Path.Combine(_folder, name)).FullName)];
        Task<DevProcess>[] starts = [.. folders.Select(static folder => DevProcess.StartAsync(folder))];
        try
        {
            var clusters = await Task.WhenAll(starts);
            await Task.WhenAll(folders.Select(AssertWholeAsync));
            string[] addresses = [.. clusters.Select(static cluster => Assert.Single(
                cluster.Printed.Split('\n'), static line => line.StartsWith("module rest: listening on ", StringComparison.Ordinal)))];
            Assert.NotEqual(addresses[0], addresses[1]);
        }
        finally
        {
            foreach (var start in starts.Where(static start => start.IsCompletedSuccessfully))
            {
                await (await start).DisposeAsync();
            }
        }
    }

    private static async Task AssertWholeAsync(string folder)
    {
        await Eventually.SeeAsync(
            async () => (await Mgrp.RunAsync(folder, "ceph", "health", "detail")).Output,
            static health => health.StartsWith("HEALTH_OK", StringComparison.Ordinal),
            "the cluster is healthy",
            TestContext.Current.CancellationToken);
        var systems = await DevProcess.JsonAsync(folder, "fs", "ls");
        Assert.Equal("cephfs", Assert.Single(systems.AsArray())!["name"]!.ToString());
        var status = await DevProcess.JsonAsync(folder, "status");
        Assert.Equal(3, status["osdmap"]!["num_up_osds"]!.GetValue<int>());
    }

    private async Task AskAsync(params string[] words)
    {
        var run = await Mgrp.RunAsync(_folder, ["ceph", .. words]);
        Assert.True(run.ExitCode == 0, run.Everything);
    }
}
