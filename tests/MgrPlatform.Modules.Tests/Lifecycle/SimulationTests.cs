using System.Diagnostics;
using System.Globalization;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Modules.Tests.Lifecycle;

/// <summary>The simulation is a separate program, because it needs a thread pool with a single thread.</summary>
[Trait("tier", "slow")]
public sealed class SimulationTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_life_cycle_keeps_its_promises_in_2000_transitions()
    {
        var output = await SimulateAsync("1", "20");

        Assert.EndsWith("2000 transitions in 20 seeds, of which 0 failed\n", output, StringComparison.Ordinal);
        string[] cases =
        [
            "commands of constructors", "writes of constructors", "changes of constructors at a released level", "hand-overs",
            "deferred writes", "shutdowns for disable", "unexplained hangs", "failures in serve", "yields", "unnoticed failovers",
            "kept ports", "starts of code that binds by itself",
            "quick migrations", "slow migrations", "failed migrations", "kept upgrades", "undone upgrades", "successful waits",
            "automatic restores", "requested restores", "imports", "failed migrations at a released level",
            "runs of schedules", "finished jobs", "crashes after a job's write", "restarts of a job during its step",
            "steps that observe mode has held back", "purges during a step", "upgrades refused for a job",
        ];
        Assert.All(cases, reached => Assert.Contains(reached, output, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("26")] // A manager that cannot fetch a package runs the previous one after its options were changed.
    [InlineData("28")] // A manager gets an upgrade before it has scanned the installed package, which has an unfinished job.
    [InlineData("58")] // A command for a job arrives during a purge.
    [InlineData("1240033")] // A module fails while 'module wait' waits for the monitors.
    [InlineData("1240176")] // An upgrade fails on imported data that was partly migrated, and so has no copy yet.
    [InlineData("1242008")] // A command writes while the watch decides to restore the copy.
    [InlineData("1242053")] // An older package is installed just before a migration begins, and then the manager fails over.
    [InlineData("1300083")] // A standby becomes active while its warm run saves old state in 'shutdown'.
    [InlineData("1301109")] // A manager with a bad disk decides to fail over during a long monitor outage.
    [InlineData("1302254")] // The watch decides to roll back just as the failed version begins its migration.
    [InlineData("1310011")] // A migration finishes while a command prepares to restore the copy from before it.
    [InlineData("1312194")] // A manager that cannot fetch a package has only the previous one, whose store version is higher.
    [InlineData("1313067")] // A manager crashes between its decision to fail over and the request.
    [InlineData("1313111")] // A run that has not opened yet writes while the restore of a copy waits for the monitors.
    public async Task A_seed_with_a_rare_order_of_events_passes(string seed) =>
        Assert.EndsWith("of which 0 failed\n", await SimulateAsync(seed, "1"), StringComparison.Ordinal);

    [Fact]
    public async Task A_seed_repeats_exactly() =>
        Assert.Equal(await SimulateAsync("1", "2", "--trace"), await SimulateAsync("1", "2", "--trace"));

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_life_cycle_keeps_its_promises_with_new_seeds()
    {
        var chosen = Environment.GetEnvironmentVariable("MGRP_SEED");
        var first = chosen is null ? Random.Shared.Next(1_000_000) : int.Parse(chosen, CultureInfo.InvariantCulture);

        // Each process has one thread, and 500 seeds take about 25 minutes.
        var outputs = await Task.WhenAll(SimulateAsync($"{first}", "500"), SimulateAsync($"{first + 500}", "500"));

        Assert.All(outputs, static output => Assert.EndsWith("of which 0 failed\n", output, StringComparison.Ordinal));
    }

    private static async Task<string> SimulateAsync(params string[] arguments)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "MgrPlatform.Modules.Simulation");
        var run = await ToolRun.RunAsync(new ProcessStartInfo(program, arguments), TimeSpan.FromMinutes(50), Token);
        Assert.True(run.ExitCode == 0, run.Everything);
        return run.Output;
    }
}
