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
    public async Task Every_scripted_order_of_events_passes() =>
        Assert.EndsWith("scripts, of which 0 failed\n", await SimulateAsync("--scripts"), StringComparison.Ordinal);

    [Fact]
    public async Task Package_commands_leave_what_an_operator_expects_in_200_episodes()
    {
        var output = await SimulateAsync("1", "20", "--data");

        Assert.EndsWith("200 episodes in 20 seeds, of which 0 failed\n", output, StringComparison.Ordinal);
        string[] cases =
        [
            "automatic restores", "requested restores", "imports", "purges of migrated data", "evictions", "failed migrations",
            "failed requests to the monitors", "stops at an event", "unnoticed failovers",
        ];
        Assert.All(cases, reached => Assert.Contains(reached, output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task No_reader_sees_half_of_a_transaction_in_200_episodes()
    {
        var output = await SimulateAsync("1", "20", "--transfers");

        Assert.EndsWith("200 episodes in 20 seeds, of which 0 failed\n", output, StringComparison.Ordinal);
        string[] cases =
        [
            "stops in a commit", "exports during a commit", "checked copies", "transfers in pieces", "transfers of migrations",
            "transactions that timed out", "aborted transactions", "monitor outages", "unnoticed failovers",
        ];
        Assert.All(cases, reached => Assert.Contains(reached, output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_life_cycle_keeps_its_promises_in_800_transitions()
    {
        var output = await SimulateAsync("3001", "8");

        Assert.EndsWith("800 transitions in 8 seeds, of which 0 failed\n", output, StringComparison.Ordinal);
        output += await SimulateAsync("159042", "1"); // A purge during a step is rare, and this seed has one.
        Assert.EndsWith("of which 0 failed\n", output, StringComparison.Ordinal);
        string[] cases =
        [
            "commands of constructors", "writes of constructors", "hand-overs",
            "shutdowns for disable", "unexplained hangs", "failures in serve", "yields", "unnoticed failovers",
            "kept ports", "starts of code that binds by itself",
            "quick migrations", "slow migrations", "failed migrations", "kept upgrades", "undone upgrades", "successful waits",
            "runs of schedules", "finished jobs", "crashes after a job's write", "restarts of a job during its step",
            "steps that observe mode has held back", "purges during a step", "upgrades refused for a job",
            "parallel steps", "failed jobs", "steps that gave up",
        ];
        Assert.All(cases, reached => Assert.Contains(reached, output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_command_that_outlasts_the_export_of_state_loses_no_write() =>
        Assert.EndsWith("of which 0 failed\n", await SimulateAsync("159196", "1"), StringComparison.Ordinal);

    [Fact]
    public async Task A_module_that_is_enabled_during_its_purge_continues_no_job() =>
        Assert.EndsWith("of which 0 failed\n", await SimulateAsync("700156", "1"), StringComparison.Ordinal);

    [Theory]
    [Trait("tier", "gate")]
    [InlineData("1", "1", "--trace")]
    [InlineData("1", "4", "--data", "--trace")]
    public async Task A_seed_repeats_exactly(params string[] arguments) =>
        Assert.Equal(await SimulateAsync(arguments), await SimulateAsync(arguments));

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_life_cycle_keeps_its_promises_with_new_seeds()
    {
        var chosen = Environment.GetEnvironmentVariable("MGRP_SEED");
        var first = chosen is null ? Random.Shared.Next(1_000_000) : int.Parse(chosen, CultureInfo.InvariantCulture);

        // Each process has one thread.
        var outputs = await Task.WhenAll(
            SimulateAsync($"{first}", "500"),
            SimulateAsync($"{first}", "1000", "--data"),
            SimulateAsync($"{first}", "1000", "--transfers"));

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
