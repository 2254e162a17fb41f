using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>Sets upmaps. The manager checks each against the CRUSH rule and computes the PG's whole list of pairs.</summary>
internal static class Upmaps
{
    public static ValueTask<WhatIfResult> CheckAsync(PlacementModel model, IEnumerable<Remap> remaps, CancellationToken cancellationToken)
    {
        var mapped = remaps.ToDictionary(static remap => remap.Pg, static IReadOnlyList<int> (remap) => remap.To);
        return model.WhatIfAsync(new PlacementChange { Mapped = mapped }, cancellationToken);
    }

    /// <returns>The PGs that do not have their new OSDs afterwards, with the reason.</returns>
    public static async Task<Dictionary<string, string>> ApplyAsync(
        ModuleHost host, PlacementModel model, IReadOnlyList<Remap> remaps, Journal journal, CancellationToken cancellationToken)
    {
        if (remaps.Count == 0)
        {
            return [];
        }

        var change = await CheckAsync(model, remaps, cancellationToken);
        var failures = change.Refused.ToDictionary();
        await journal.AppendAsync([.. remaps.Where(remap => !failures.ContainsKey(remap.Pg))], cancellationToken);
        foreach (var (command, error) in await MonitorCommands.SendAsync(host, change.Commands, cancellationToken))
        {
            failures[$"{command["pgid"]}"] = error;
        }

        // The monitors acknowledge an upmap even if they drop it in the same epoch.
        var wanted = remaps.ToDictionary(static remap => remap.Pg, static remap => remap.To);
        var after = await host.GetPlacementModelAsync(cancellationToken);
        foreach (var pg in after.Pgs.Where(pg => wanted.TryGetValue(pg.Id, out var osds) && !pg.IsMappedTo(osds)))
        {
            failures.TryAdd(pg.Id, "the OSD map does not show the change");
        }

        return failures;
    }

    public static string Describe(Dictionary<string, string> failures)
    {
        var (pg, reason) = failures.First();
        return $"{Wording.Count(failures.Count, "PG")} could not be remapped, such as {pg}: {reason}";
    }
}
