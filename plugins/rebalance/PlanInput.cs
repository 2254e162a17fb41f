using MgrPlatform.Plugins.Rebalance.Jobs;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>Reads and checks what a plan needs besides the placement model.</summary>
internal static class PlanInput
{
    public static async Task<PlanOptions> ReadOptionsAsync(ModuleHost host, PlacementModel model, CancellationToken cancellationToken)
    {
        if (model.StatisticsError is { } error)
        {
            throw new CommandException(ErrorCode.TryAgain, error);
        }

        return new PlanOptions
        {
            FullRatio = model.FullRatio,
            BackfillFullRatio = model.BackfillfullRatio,
            NearFullRatio = model.NearfullRatio,
            Excluded = await DrainedOsds.ReadAsync(host, model, cancellationToken),
        };
    }

    public static async Task<bool> AreSizesEstimatedAsync(ModuleHost host, CancellationToken cancellationToken) =>
        await host.GetAsync("data_source", cancellationToken) is { } source && source.Root.GetProperty("sizes_estimated").GetBoolean();

    /// <summary>Why the figures of a plan may be wrong.</summary>
    public static async Task<List<string>> ListWarningsAsync(ModuleHost host, PlacementModel model, CancellationToken cancellationToken)
    {
        List<string> warnings = [];
        if (!model.IsComplete)
        {
            warnings.Add("Some statistics are missing or out of date.");
        }

        if (await AreSizesEstimatedAsync(host, cancellationToken))
        {
            warnings.Add(
                "The sizes of PGs and OSDs are estimates, and a report does not show each OSD's DB device and undeleted PGs. "
                + "Plan on the cluster or on a snapshot before you move data.");
        }

        var unclear = model.Osds.Values.Where(static osd => osd is { IsUp: true, Size: not null, Fixed: null }).ToList();
        if (model.IsComplete && unclear.Count > 0)
        {
            var names = Wording.List(unclear.Select(static osd => $"osd.{osd.Id}"));
            warnings.Add($"The reports of {names} do not separate shards, fixed usage and undeleted PGs. Plan again when no PG moves.");
        }

        return warnings;
    }

    /// <exception cref="CommandException">The options name a pool or device class that does not exist.</exception>
    public static void Validate(PlacementModel model, PlanOptions options)
    {
        if (options.Pool is { } pool && !model.Pools.ContainsKey(pool))
        {
            throw new CommandException(ErrorCode.NotFound, $"pool '{pool}' does not exist; see 'ceph osd pool ls'");
        }

        if (options.DeviceClass is { } name && !model.Osds.Values.Any(osd => osd.DeviceClass == name))
        {
            throw new CommandException(ErrorCode.NotFound, $"no OSD has the device class '{name}'; see 'ceph osd crush class ls'");
        }
    }
}
