using MgrPlatform.Plugins.Diagnose.Pgs;
using MgrPlatform.Plugins.Diagnose.Slow;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Remedies;

/// <summary>Restores the class, the place or the weight of one OSD.</summary>
/// <param name="Fault">A full sentence on what is wrong now.</param>
/// <param name="Commands">Each without <c>osd crush</c>.</param>
internal sealed record CrushRepair(PlacementOsd Osd, string Fault, string Action, params string[] Commands);

/// <summary>Proposes repairs for one pool. Each needs evidence, because calling any HDD an SSD would satisfy a rule too.</summary>
internal sealed class CrushRepairs(PgSurvey survey, Dictionary<int, OsdHardware> hardware, PlacementPool pool, RuleLevel take)
{
    private const double BytesPerTib = 1L << 40;

    private readonly PlacementBucket _root = survey.Model.Buckets[take.Root];

    /// <summary>The OSDs from which the rule chooses.</summary>
    private List<PlacementOsd> Members => field ??= [.. survey.Model.Osds.Values.Where(osd => Reaches(take, osd))];

    public IEnumerable<CrushRepair> Propose()
    {
        var outside = survey.Model.Osds.Values.Where(osd => !pool.Needs!.Levels.Any(level => Reaches(level, osd))).ToList();
        var holders = outside.IntersectBy(pool.Pgs.SelectMany(static pg => pg.Acting), static osd => osd.Id).ToList();

        // After a change of the pool's rule, its data is on other OSDs in many hosts, and none of them is at fault.
        var isLocal = holders.DistinctBy(osd => survey.HostOf(osd.Id)).Count() == 1;
        var kinds = Members.Select(KindOf).ToHashSet();
        var alike = outside.FindAll(osd => kinds.Contains(KindOf(osd)));
        var strays = alike.Where(osd => (isLocal && holders.Contains(osd)) || (alike.Count == 1 && DriveOf(osd).Model.Length > 0));
        var detached = outside.Where(osd => HasClass(take, osd) && !osd.Location.ContainsKey(_root.Type) && IsUnused(osd));
        return strays.Union(detached)
            .Select(osd => HasClass(take, osd) ? RestorePlace(osd) : RestoreClass(osd))
            .Concat(Members.Select(RestoreHost))
            .Concat(Members.GroupBy(static osd => osd.DeviceClass).SelectMany(RestoreWeights))
            .OfType<CrushRepair>();
    }

    private static bool HasClass(RuleLevel level, PlacementOsd osd) => level.DeviceClass is "" || osd.DeviceClass == level.DeviceClass;

    private static bool Reaches(RuleLevel level, PlacementOsd osd) => HasClass(level, osd) && osd.Location.Values.Contains(level.Root);

    /// <summary>Weights need not be in TiB, so the scale is that of the median OSD, if most OSDs agree with it.</summary>
    private static IEnumerable<CrushRepair> RestoreWeights(IEnumerable<PlacementOsd> osds)
    {
        var weighted = osds.Where(static osd => osd.CrushWeight * osd.Size > 0).OrderBy(static osd => osd.CrushWeight / osd.Size).ToList();
        var median = weighted.ElementAtOrDefault(weighted.Count / 2);
        var scale = median?.CrushWeight / median?.Size ?? 1 / BytesPerTib;
        var agreeing = weighted.Count(osd => osd.CrushWeight / osd.Size / scale is >= 0.5 and <= 2);
        return from osd in osds
               where median is null || agreeing * 2 > weighted.Count
               let weight = osd.Size * scale
               where weight > 0 && osd.CrushWeight / weight is < 0.5 or > 2 && osd.CrushWeight != median?.CrushWeight
               let fault = $"osd.{osd.Id} has CRUSH weight {osd.CrushWeight:0.#####}, but its size corresponds to {weight:0.#####}."
               select new CrushRepair(osd, fault, $"correct the CRUSH weight of osd.{osd.Id}", $"reweight osd.{osd.Id} {weight:0.#####}");
    }

    private OsdHardware DriveOf(PlacementOsd osd) => hardware.GetValueOrDefault(osd.Id, OsdHardware.Unknown);

    private (bool, string) KindOf(PlacementOsd osd) => (DriveOf(osd).IsFlash, DriveOf(osd).Model);

    private bool IsUnused(PlacementOsd osd) =>
        !survey.Model.Pools.Values.SelectMany(static other => other.Needs?.Levels ?? []).Any(level => Reaches(level, osd));

    private CrushRepair RestoreClass(PlacementOsd osd) => new(
        osd,
        $"osd.{osd.Id} lacks the class {take.DeviceClass}, although it has the same kind of drive as the OSDs of pool {pool.Name}.",
        $"give osd.{osd.Id} the class {take.DeviceClass}",
        $"rm-device-class osd.{osd.Id}",
        $"set-device-class {take.DeviceClass} osd.{osd.Id}");

    /// <summary>For an OSD in the bucket of another machine, if a bucket has the name of its own.</summary>
    private CrushRepair? RestoreHost(PlacementOsd osd)
    {
        var host = survey.HostOf(osd.Id);
        var machine = DriveOf(osd).Hostname.Split('.')[0];
        var isMisplaced = machine != host
            && survey.Model.Buckets.GetValueOrDefault(machine) is { Type: "host" }
            && hardware.Values.Any(drive => drive.Hostname.Split('.')[0] == host);
        var fault = $"osd.{osd.Id} runs on {machine}, but the CRUSH map has it in host {host}.";
        return isMisplaced ? new(osd, fault, $"move osd.{osd.Id} to host {machine}", $"move osd.{osd.Id} host={machine}") : null;
    }

    private CrushRepair? RestorePlace(PlacementOsd osd)
    {
        var fault = $"osd.{osd.Id} is outside {_root.Type} {_root.Name}, which pool {pool.Name} uses.";
        var top = osd.Location.LastOrDefault(bucket => bucket.Key != _root.Type).Value;
        if ((top is null || osd.Location.ContainsKey(_root.Type)) && FindHome(osd) is { } host)
        {
            fault += " An OSD moves itself at each start, unless it has a crush_location or osd_crush_update_on_start is false.";
            return new(osd, fault, $"move osd.{osd.Id} to host {host}", $"move osd.{osd.Id} host={host}");
        }

        var mayMove = top is not null && survey.Model.Buckets[top].Osds.All(id => IsUnused(survey.Model.Osds[id]));
        return mayMove ? new(osd, fault, $"move {top} to {_root.Type} {_root.Name}", $"move {top} {_root.Type}={_root.Name}") : null;
    }

    /// <summary>The bucket of the root's other OSDs on its machine, or else the empty one that it has left. Null if ambiguous.</summary>
    private string? FindHome(PlacementOsd osd)
    {
        var machine = DriveOf(osd).Hostname;
        var neighbors = _root.Osds.Select(id => survey.Model.Osds[id]).Where(other => DriveOf(other).Hostname == machine).ToList();
        var shared = neighbors.Intersect(Members).Select(other => survey.HostOf(other.Id)).Distinct();
        var ofAnyClass = neighbors.Select(other => survey.HostOf(other.Id)).Distinct();
        var named = survey.EmptyHosts.Where(name => $"-{name}-".Contains($"-{machine}-", StringComparison.Ordinal));
        return new[] { shared, ofAnyClass, named, survey.EmptyHosts }.FirstOrDefault(static names => names.Count() == 1)?.First();
    }
}
