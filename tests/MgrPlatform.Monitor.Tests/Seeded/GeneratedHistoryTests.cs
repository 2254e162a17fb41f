using System.Globalization;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>Generated histories for the real services. <c>MGRP_SEED</c> is the first seed, and <c>MGRP_SEEDS</c> their number.</summary>
public sealed class GeneratedHistoryTests(ITestOutputHelper output)
{
    private const int BatchesPerHistory = 6;
    private const int FullTierFactor = 20;

    [Fact]
    [Trait("tier", "slow")]
    public void Pipelined_commands_have_the_result_of_a_serial_replay()
    {
        var chosen = Environment.GetEnvironmentVariable("MGRP_WORKLOADS")?.Split(',');
        var workloads = Workload.All.Where(workload => chosen?.Contains(workload.Name) ?? true).ToList();

        // Shrinking is slow, so only the first failure of each kind is reported.
        Dictionary<string, string> failures = [];
        foreach (var seed in Seeds(workloads.Count))
        {
            var workload = workloads[seed % workloads.Count];
            var random = new Random(seed);
            Batch[] history = [.. Enumerable.Range(0, BatchesPerHistory).Select(_ => Batch.Generate(workload, random))];
            if (KindOf(SerialComparison.Run(seed, history)) is { } kind && !failures.ContainsKey(kind))
            {
                history = Batch.Shrink(history, smaller => KindOf(SerialComparison.Run(seed, smaller)) == kind);
                failures[kind] = $"seed {seed}: {Batch.Format(history)}\n  {SerialComparison.Run(seed, history)}";
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures.Values));
    }

    [Theory]
    [InlineData("osd tier add p q // osd pool mksnap p s; osd pool mksnap q s")]
    [InlineData("osd tier add p q; osd pool mksnap p s; osd tier rm p q")]
    [InlineData("osd pool mksnap p s // osd pool rmsnap p s; osd tier add p q")]
    [InlineData("osd out 5; osd purge-actual 5 --yes-i-really-mean-it")]
    [InlineData("osd rm 5 // osd setmaxosd 5")]
    [InlineData("osd pool rename p r; osd pool rename q p; osd pool rename r q")]
    [InlineData("osd crush rm-device-class 4; osd crush set-device-class nvme 4")]
    public void A_rare_batch_has_the_result_of_a_serial_replay(string history) =>
        Assert.Null(SerialComparison.Run(seed: 1, Batch.Parse(history)));

    [Fact]
    [Trait("tier", "slow")]
    public void The_invariants_hold_while_daemons_and_monitors_fail()
    {
        List<string> failures = [];
        var seeds = Seeds(8).ToList();
        var trims = 0;
        foreach (var seed in seeds)
        {
            var history = new LiveHistory(seed);
            if (ViolationException.Find(history.Run) is { } violation)
            {
                failures.Add($"seed {seed}: {violation}");
                output.WriteLine($"actions of seed {seed}:\n{string.Join('\n', history.Actions)}");
            }

            trims += history.HasTrimmed ? 1 : 0;
        }

        output.WriteLine($"{trims} of {seeds.Count} histories trimmed OSD maps");
        Assert.True(failures.Count == 0, string.Join('\n', failures));
        Assert.True(trims > 0 || seeds.Count == 1, "no history trimmed OSD maps");
    }

    private static string? KindOf(string? violation) =>
        violation is null ? null : string.Concat(violation.Split('=', ',', ')')[0].Where(char.IsLetter));

    private static IEnumerable<int> Seeds(int quickTier)
    {
        if (!int.TryParse(Environment.GetEnvironmentVariable("MGRP_SEEDS"), CultureInfo.InvariantCulture, out var count))
        {
            count = Environment.GetEnvironmentVariable("MGRP_TESTS") == "full" ? quickTier * FullTierFactor : quickTier;
        }

        return Enumerable.Range(TestSeed.Choose(), count);
    }
}
