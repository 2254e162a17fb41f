using System.Text.Json;
using MgrPlatform.Plugins.Diagnose.Network;
using MgrPlatform.Plugins.Diagnose.Slow;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>OSDs that are down, and that have something in common.</summary>
/// <param name="Subject">What they have in common, or the one OSD.</param>
/// <param name="Statement">A sentence without its period.</param>
internal sealed record DownGroup(string Subject, string Statement, List<PlacementOsd> Osds)
{
    public Impact Impact { get; } = new();

    /// <summary>The CRUSH bucket that is down as a whole.</summary>
    public PlacementBucket? Bucket { get; init; }

    /// <summary>The network fault for which they are down. Such a group can be empty.</summary>
    public Partition? Partition { get; init; }

    /// <summary>The PGs that cannot recover without these OSDs.</summary>
    public IEnumerable<TroubledPg> Stranded => Impact.With(Harm.BlockedIo).Where(static pg =>
        pg.Is(PgStates.Down | PgStates.Unfound) || pg.UnfoundObjects > 0 || pg.Available < pg.Pool.DataShards
        || pg.BlockedBy.Any() || pg is { States: PgStates.Unknown, Harm: Harm.None });

    /// <summary>Groups by the largest bucket that is down as a whole, then by DB device, and then by host.</summary>
    /// <param name="metadata">The document <c>osd_metadata</c>.</param>
    public static List<DownGroup> Of(List<PlacementOsd> down, PlacementModel model, JsonElement metadata)
    {
        var ids = down.Select(static osd => osd.Id).ToHashSet();
        var deadBuckets = model.Buckets.Values
            .Where(bucket => bucket.Osds.Count > 1 && bucket.Osds.All(ids.Contains))
            .ToDictionary(static bucket => bucket.Name);

        // A location starts with the smallest bucket, so a rack with one host is named by that host.
        var byBucket = down.ToLookup(
            osd => osd.Location.Values.Select(deadBuckets.GetValueOrDefault).MaxBy(static dead => dead?.Osds.Count));
        List<DownGroup> groups = [];
        foreach (var osds in byBucket.Where(static osds => osds.Key is not null))
        {
            var bucket = osds.Key!;
            var statement = $"The {bucket.Osds.Count:N0} OSDs of {bucket.Type} {bucket.Name} are all down";
            groups.Add(new DownGroup(bucket.Name, statement, [.. osds]) { Bucket = bucket });
        }

        var devices = FindDeadDbDevices(model, metadata);
        var byDevice = byBucket[null].ToLookup(osd => devices.GetValueOrDefault(osd.Id));
        groups.AddRange(byDevice.Where(static osds => osds.Key is not null).Select(static osds =>
            new DownGroup(osds.Key!, $"All OSDs that share the DB device {osds.Key} are down: {Names(osds)}", [.. osds])));
        groups.AddRange(byDevice[null].GroupBy(static osd => osd.Location.GetValueOrDefault("host") ?? $"osd.{osd.Id}").Select(OfHost));
        return groups;
    }

    private static DownGroup OfHost(IGrouping<string, PlacementOsd> osds)
    {
        var place = osds.First().Location.ContainsKey("host") ? $" on host {osds.Key}" : "";
        var subject = Wording.OsdSubject(osds.Select(static osd => osd.Id));
        return new DownGroup(subject, $"{Names(osds)}{place} {Wording.Is(osds.Count())} down", [.. osds]);
    }

    private static string Names(IEnumerable<PlacementOsd> osds) => Wording.Osds(osds.Select(static osd => osd.Id));

    /// <summary>By OSD, a name such as <c>node-1:nvme0n1</c>, if all of that device's OSDs are down.</summary>
    private static Dictionary<int, string> FindDeadDbDevices(PlacementModel model, JsonElement metadata)
    {
        var hardware = OsdHardware.ReadAll(metadata);
        return model.Osds.Values
            .Where(osd => hardware.GetValueOrDefault(osd.Id) is { HasDbDevice: true, DbDevice.Length: > 0 })
            .Where(static osd => osd.Location.ContainsKey("host"))
            .GroupBy(osd => $"{osd.Location["host"]}:{hardware[osd.Id].DbDevice}")
            .Where(static osds => osds.Count() > 1 && osds.All(static osd => !osd.IsUp))
            .SelectMany(static osds => osds.Select(osd => (osd.Id, Device: osds.Key)))
            .ToDictionary();
    }
}
