using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>OSDs that can fail together: one OSD, a CRUSH bucket, or a machine that the CRUSH tree does not show.</summary>
internal sealed record FailureDomain(string Type, string Name, int[] Osds)
{
    public const string Osd = "osd";
    public const string Machine = "machine";

    /// <summary>Leaves out roots and other buckets that hold every OSD.</summary>
    /// <param name="needed">The OSDs that count even if they are out.</param>
    public static List<FailureDomain> Of(OsdMap map, IReadOnlySet<int> needed, Func<int, string?> hostnameOf)
    {
        var tree = CrushIndex.Of(map.Client.Crush);
        var osds = Enumerable.Range(0, map.Client.OsdStates.Count)
            .Where(osd => map.IsIn(osd) || (map.IsUp(osd) && needed.Contains(osd)))
            .ToList();
        var buckets = osds
            .SelectMany(osd => tree.AncestorsOf(osd).SkipLast(1).Select(bucket => (Bucket: bucket.Id, Osd: osd)))
            .GroupBy(static entry => entry.Bucket, static entry => entry.Osd)
            .Select(bucket => new FailureDomain(tree.TypeOf(bucket.Key), tree.NameOf(bucket.Key), [.. bucket]))
            .ToList();
        var known = buckets.Select(static bucket => string.Join(',', bucket.Osds)).ToHashSet();
        var machines = osds.GroupBy(hostnameOf)
            .Where(machine => machine.Key is { Length: > 0 } && machine.Count() > 1 && !known.Contains(string.Join(',', machine)))
            .Select(static machine => new FailureDomain(Machine, machine.Key!, [.. machine]));
        var single = osds.Select(static osd => new FailureDomain(Osd, $"osd.{osd}", [osd]));
        return [.. single.Concat(buckets).Concat(machines).Where(domain => domain.Osds.Length < osds.Count)];
    }
}
