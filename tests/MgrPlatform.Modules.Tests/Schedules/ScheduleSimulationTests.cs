using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Schedules;

public sealed class ScheduleSimulationTests
{
    private const int Disturbances = 25;

    private static IEnumerable<int> Seeds => Enumerable.Range(1, FullMatrix.IsOn ? 3000 : 60);

    [Fact]
    public Task Reloads_and_failovers_neither_double_nor_skip_nor_overlap_a_run() => ForEachSeedAsync(static seed =>
    {
        var simulation = new ScheduleSimulation(seed, intervalSeconds: 20);
        simulation.Run(Disturbances);

        var pairs = simulation.Runs.Zip(simulation.Runs.Skip(1)).ToList();
        Assert.True(pairs.Count > Disturbances, $"seed {seed}: only {pairs.Count} runs");
        Assert.True(pairs.TrueForAll(static pair => pair.Second.Due == pair.First.Due.AddSeconds(20)), $"seed {seed}: doubled or skipped");
        Assert.True(pairs.TrueForAll(static pair => pair.Second.Start >= pair.First.End), $"seed {seed}: two runs overlap");
    });

    [Fact]
    public Task Crashes_partitions_and_lost_replies_never_double_a_run_and_the_schedule_recovers() => ForEachSeedAsync(static seed =>
    {
        var simulation = new ScheduleSimulation(seed, intervalSeconds: 10) { HasFaults = true };
        simulation.Run(Disturbances);

        Assert.False(HasDoubledRun(simulation), $"seed {seed}: a run was doubled");
        Assert.True(simulation.Now - simulation.Runs[^1].Due < TimeSpan.FromSeconds(11), $"seed {seed}: the schedule has stopped");
        Assert.True(simulation.Keys < 10, $"seed {seed}: {simulation.Keys} keys are left");
    });

    [Fact]
    public Task The_simulation_finds_a_doubled_run_if_a_claim_is_not_confirmed() => Task.Run(
        static () => Assert.Contains(Seeds, static seed =>
        {
            var simulation = new ScheduleSimulation(seed, intervalSeconds: 10) { HasFaults = true, SkipsConfirmation = true };
            simulation.Run(Disturbances);
            return HasDoubledRun(simulation);
        }),
        TestContext.Current.CancellationToken);

    private static bool HasDoubledRun(ScheduleSimulation simulation) =>
        simulation.Runs.DistinctBy(static run => run.Due).Count() < simulation.Runs.Count;

    /// <summary>Without a synchronization context, so that every continuation runs on the simulation's thread.</summary>
    private static Task ForEachSeedAsync(Action<int> check) =>
        Task.Run(() => Seeds.ToList().ForEach(check), TestContext.Current.CancellationToken);
}
