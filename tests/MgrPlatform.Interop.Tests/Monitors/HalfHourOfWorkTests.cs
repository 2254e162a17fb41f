namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>
/// <see cref="RealWorkTests"/> for half an hour: the autoscaler merges groups by itself, and a thousand epochs pass before each new disk.
/// It runs alone, because four OSDs that recover under load fill two processors.
/// </summary>
[Trait("matrix", "full")]
[CollectionDefinition(nameof(HalfHourOfWorkTests), DisableParallelization = true)]
[Collection(nameof(HalfHourOfWorkTests))]
public sealed class HalfHourOfWorkTests(ITestOutputHelper output)
{
    [Fact]
    public Task Data_stays_intact_in_a_half_hour_workload() => RealWorkTests.WorkAsync(output, seconds: 1800, groups: 32, merged: 8);
}
