using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Preview;

/// <summary>Describes the OSDs of hosts that copy existing ones, in the same racks.</summary>
internal static class NewHosts
{
    public static PreviewOsd[] Describe(PlacementModel model, int count, string[] likeNames)
    {
        var patterns = Array.ConvertAll(likeNames, name => Find(model, name));
        var names = Enumerable.Range(1, int.MaxValue - 1)
            .Select(static number => $"new-host-{number}")
            .Where(name => !model.Buckets.ContainsKey(name));
        var osds = names.Take(count).SelectMany((name, index) =>
        {
            var (type, existing) = patterns[index % patterns.Length];
            return existing.Select(osd => Copy(osd, type, name));
        });
        return [.. osds];
    }

    private static (string Type, List<PlacementOsd> Osds) Find(PlacementModel model, string name)
    {
        if (!model.Buckets.TryGetValue(name, out var bucket))
        {
            throw new CommandException(ErrorCode.NotFound, $"there is no host '{name}'; see 'ceph osd tree'");
        }

        var osds = bucket.Osds.Select(id => model.Osds[id]).Where(static osd => osd is { IsIn: true, CrushWeight: > 0 }).ToList();
        if (osds.Count == 0 || osds.Exists(osd => osd.Location.Values.First() != name))
        {
            throw new CommandException(ErrorCode.Invalid, $"{bucket.Type} '{name}' has no OSDs of its own that are in; name a host");
        }

        return osds.Find(static osd => osd.Size is null) is { } unknown
            ? throw new CommandException(ErrorCode.TryAgain, model.StatisticsError ?? $"osd.{unknown.Id} has not reported its size")
            : (bucket.Type, osds);
    }

    private static PreviewOsd Copy(PlacementOsd osd, string hostType, string host) => new()
    {
        Size = osd.Size!.Value,
        Fixed = osd.Fixed ?? 0,
        CrushWeight = osd.CrushWeight,
        DeviceClass = osd.DeviceClass,
        Location = new Dictionary<string, string>(osd.Location) { [hostType] = host },
    };
}
