using MgrPlatform.Plugins.Rebalance.Jobs;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>Reads and checks what a plan needs besides the placement model.</summary>
internal static class PlanInput
{
    public static async Task<PlanOptions> ReadOptionsAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        var map = await host.GetAsync("osd_map", cancellationToken)
            ?? throw new CommandException(ErrorCode.TryAgain, "the OSD map is not available yet; try again");
        var defaults = new PlanOptions();
        return defaults with
        {
            FullRatio = Ratio("full_ratio") ?? defaults.FullRatio,
            BackfillFullRatio = Ratio("backfillfull_ratio") ?? defaults.BackfillFullRatio,
            Excluded = await DrainedOsds.ReadAsync(host, cancellationToken),
        };

        // A map that osdmaptool created has ratios of 0.
        double? Ratio(string name) => map.Root.GetProperty(name).GetDouble() is > 0 and var ratio ? ratio : null;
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
