using MgrPlatform.Integration.Tests.Kit;

namespace MgrPlatform.Integration.Tests.Replies;

public sealed class ReweightTests
{
    [Fact]
    public async Task A_reweight_starts_from_the_weights_that_the_previous_one_has_set()
    {
        // With many PGs, the manager needs longer to apply a new map than a client needs to send its next command.
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { HasBundledModules = false, Osds = 120, Pgs = 16384 });
        const string Arguments = "101 0.001 120";
        await cluster.UntilTextAsync($"osd test-reweight-by-pg {Arguments}", "weight 1.0000 ->");
        Dictionary<int, double> weights = [];

        for (var round = 0; round < 10; round++)
        {
            var changes = (await cluster.JsonAsync($"osd reweight-by-pg {Arguments}"))["reweights"]!.AsArray();

            Assert.NotEmpty(changes);
            foreach (var change in changes)
            {
                var osd = (int)change!["osd"]!;
                Assert.Equal(weights.GetValueOrDefault(osd, 1), (double)change["weight"]!);
                weights[osd] = (double)change["new_weight"]!;
            }
        }
    }
}
