using System.Globalization;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>Reads the OSDs and CRUSH buckets that a command names.</summary>
internal static class OsdNames
{
    public static HashSet<int> Resolve(PlacementModel model, IEnumerable<string> names) =>
        [.. names.SelectMany(name => Resolve(model, name))];

    private static IReadOnlyList<int> Resolve(PlacementModel model, string name)
    {
        if (model.Buckets.TryGetValue(name, out var bucket))
        {
            return bucket.Osds.Count > 0 ? bucket.Osds : throw new CommandException(ErrorCode.Invalid, $"{bucket.Type} {name} has no OSDs");
        }

        var number = name.StartsWith("osd.", StringComparison.Ordinal) ? name["osd.".Length..] : name;
        return int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && model.Osds.ContainsKey(id)
            ? [id]
            : throw new CommandException(ErrorCode.NotFound, $"there is no OSD or CRUSH bucket '{name}'; see 'ceph osd tree'");
    }
}
