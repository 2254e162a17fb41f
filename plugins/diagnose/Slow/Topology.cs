using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>An OSD's place in the CRUSH tree, and its drives.</summary>
/// <param name="Rack">The bucket above the host, of any type, or null if that is the root.</param>
internal sealed record OsdPlace(int Id, string Host, string? Rack, string Root, string DeviceClass, OsdHardware Hardware)
{
    public bool IsUp { get; init; } = true;

    public bool IsIn { get; init; } = true;

    /// <summary>See <see cref="Reading.Peers"/>. Another root serves other pools, and so has another kind of load.</summary>
    public string Peers { get; } = $"{Root} {DeviceClass} {Hardware.IsFlash} {Hardware.HasDbDevice}";

    public string Neighbors { get; } = $"{Host} {Hardware.Model}";
}

/// <summary>The OSDs of the CRUSH tree.</summary>
internal sealed class Topology(IEnumerable<OsdPlace> osds)
{
    private const int MaxDepth = 32;

    public Dictionary<int, OsdPlace> Osds { get; } = osds.DistinctBy(static osd => osd.Id).ToDictionary(static osd => osd.Id);

    public IEnumerable<OsdPlace> UpOsds => Osds.Values.Where(static osd => osd.IsUp);

    /// <param name="tree"><c>osd_map_tree</c>.</param>
    public static Topology Read(JsonElement tree, IReadOnlyDictionary<int, OsdHardware> hardware)
    {
        Dictionary<int, Bucket> parents = [];
        List<JsonElement> osds = [];
        foreach (var node in tree.Items("nodes"))
        {
            var id = (int)node.Number("id");
            if (id >= 0)
            {
                osds.Add(node);
                continue;
            }

            var bucket = new Bucket(id, node.Text("name"), node.Text("type") == "host");
            foreach (var child in node.Items("children"))
            {
                parents.TryAdd(child.GetInt32(), bucket);
            }
        }

        return new Topology(osds.Select(node => Place(node, parents, hardware)).OfType<OsdPlace>());
    }

    public OsdPlace? FindUp(int osd) => Osds.GetValueOrDefault(osd) is { IsUp: true } place ? place : null;

    private static OsdPlace? Place(JsonElement node, Dictionary<int, Bucket> parents, IReadOnlyDictionary<int, OsdHardware> hardware)
    {
        var id = (int)node.Number("id");
        List<Bucket> above = [];
        for (var child = id; above.Count < MaxDepth && parents.TryGetValue(child, out var bucket); child = bucket.Id)
        {
            above.Add(bucket);
        }

        var status = node.Text("status");
        if (above.Count == 0 || status is not ("up" or "down"))
        {
            return null;
        }

        var host = Math.Max(0, above.FindIndex(static bucket => bucket.IsHost));
        var rack = host + 2 < above.Count ? above[host + 1].Name : null;
        var drives = hardware.GetValueOrDefault(id, OsdHardware.Unknown);
        return new OsdPlace(id, above[host].Name, rack, above[^1].Name, node.Text("device_class"), drives)
        {
            IsUp = status == "up",
            IsIn = node.Number("reweight") > 0,
        };
    }

    private sealed record Bucket(int Id, string Name, bool IsHost);
}
