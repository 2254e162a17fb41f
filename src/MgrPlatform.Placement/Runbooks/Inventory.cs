using System.Net;
using System.Text.RegularExpressions;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Runbooks;

/// <summary>The daemons that a target selects.</summary>
/// <param name="Services">Monitors, managers and MDSs, such as <c>mon.a</c>.</param>
/// <param name="Gap">Why there may be more.</param>
internal sealed record Selection(int[] Osds, string[] Services, string? Gap = null)
{
    public bool IsEmpty => Osds.Length + Services.Length == 0;

    public IEnumerable<string> Names => Osds.Select(static osd => $"osd.{osd}").Concat(Services);
}

/// <summary>Knows where each daemon runs, from the CRUSH tree and from the host names that daemons report.</summary>
/// <param name="first">The map before the script. A host or an OSD that the script has removed is still a valid name.</param>
internal sealed partial class Inventory(OsdMap first, ClusterDaemons daemons, Func<int, string?> hostnameOf)
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    private HashSet<string> OsdHosts => field ??= OsdIds.Of(first).Select(hostnameOf).OfType<string>().ToHashSet(AnyCase);

    private IEnumerable<string> Hosts => OsdHosts.Concat(daemons.Names.Select(daemons.HostOf).OfType<string>());

    public bool Knows(string place) => FindBucket(first, place) is not null || Hosts.Any(host => IsSameHost(host, place));

    public string DescribeUnknown(Target target) => FindFullNames($"{target}") is [var one, var other, ..]
        ? $"the name '{target}' is ambiguous; use a full name, such as {one} or {other}"
        : $"the cluster has no host, CRUSH bucket or daemon '{target}'";

    /// <returns>Null if the cluster has no such host, bucket or daemon.</returns>
    public Selection? Select(Target target, OsdMap map)
    {
        if (target.Type is not (null or "osd" or "mon" or "mgr" or "mds"))
        {
            throw new NotSimulatedException($"it is unknown what depends on the {target.Type} daemons");
        }

        if (target is { Type: "osd", Id: { } id })
        {
            return OsdIds.Parse(id, out _) is { } osd && (first.Exists(osd) || map.Exists(osd))
                ? new Selection(map.Exists(osd) && !(target.IsOnlyIfDown && map.IsUp(osd)) ? [osd] : [], [])
                : null;
        }

        // cephadm names an MDS after its service, as in mds.cephfs.node-1.abcdef.
        var prefix = target.Type is null ? "" : $"{target with { Place = null }}.";
        string[] services = [.. daemons.Names.Where(name => $"{name}.".StartsWith(prefix, StringComparison.Ordinal))];
        var all = new Selection(target.Type is null or "osd" ? [.. OsdIds.Of(map)] : [], services);
        if (target.Place is not { } place)
        {
            return target.Id is not null && services.Length == 0 ? null : all;
        }

        if (!Knows(place) && FindBucket(map, place) is null)
        {
            return null;
        }

        if (target.Device is { } disk
            && !Restrict(new Selection([.. OsdIds.Of(first)], []), place, first).Osds.Any(osd => Uses(osd, disk, first)))
        {
            throw new NotSimulatedException($"no OSD reports {disk} of {place}, so it may hold the operating system or other data");
        }

        var local = Restrict(all, place, map);
        var lacksManagers = target.Type is null or "mgr" && !daemons.KnowsManagers;
        return target.Device is { } device
            ? local with { Osds = [.. local.Osds.Where(osd => Uses(osd, device, map))] }
            : local with { Gap = local.Gap ?? (lacksManagers ? "it is unknown where the managers run" : null) };
    }

    private static bool IsFirstLabel(string label, string name) => name.Split('.', 2) is [var start, _] && AnyCase.Equals(start, label);

    private List<string> FindFullNames(string label) => [.. Hosts
        .Concat(CrushIndex.Of(first.Client.Crush).Map.ItemNames.Where(static item => item.Key < 0).Select(static item => item.Value))
        .Where(name => IsFirstLabel(label, name) && !name.Contains('~', StringComparison.Ordinal))
        .Distinct(AnyCase)];

    /// <summary>A host's daemons can report its name with or without the domain. Two names that both have OSDs are two hosts.</summary>
    private bool MayAbbreviate(string label, string name) => IsFirstLabel(label, name) && !OsdHosts.IsSupersetOf([label, name]);

    private bool Abbreviates(string label, string name) =>
        MayAbbreviate(label, name) && !IPAddress.IsValid(name) && FindFullNames(label).Count < 2;

    private bool IsSameHost(string? host, string other) =>
        host is not null && (AnyCase.Equals(host, other) || Abbreviates(host, other) || Abbreviates(other, host));

    /// <summary>Rook replaces the dots of a node's name.</summary>
    private int? FindBucket(OsdMap map, string place) => ((string[])[place, place.Replace('.', '-')])
        .Concat(place.Split('.').Take(1).Where(label => Abbreviates(label, place)))
        .Select(CrushIndex.Of(map.Client.Crush).Find)
        .FirstOrDefault(static id => id < 0);

    [GeneratedRegex(@"^/dev/(?<name>(sd|vd|xvd)[a-z]+|nvme[0-9]+n[0-9]+)\z")]
    private static partial Regex WholeDisk();

    private Selection Restrict(Selection all, string place, OsdMap map)
    {
        var tree = CrushIndex.Of(map.Client.Crush);
        var items = FindBucket(map, place) is { } bucket ? tree.Below(bucket) : [];

        // A bucket can have another name than its machine. It stands for the machine if it has all of the machine's OSDs.
        var machines = OsdIds.Of(map).GroupBy(hostnameOf).Where(items.IsSupersetOf).Select(static machine => machine.Key).OfType<string>();
        var hosts = items.Where(static item => item < 0).Select(tree.NameOf).Concat(machines).Append(place).ToList();
        var unplaced = Array.Find(all.Services, name => daemons.HostOf(name) is { } reported
            ? !IsInside(name) && hosts.Exists(host => MayAbbreviate(reported, host))
            : !Knows(name[4..]));
        return new Selection(
            [.. all.Osds.Where(osd => items.Contains(osd) || IsSameHost(hostnameOf(osd), place))],
            [.. all.Services.Where(IsInside)],
            unplaced is null ? null : $"it is unknown where {unplaced} runs");

        bool IsInside(string name) =>
            hosts.Exists(host => IsSameHost(daemons.HostOf(name) ?? name[4..], host)) || daemons.BucketsOf(name).Any(hosts.Contains);
    }

    private bool Uses(int osd, string device, OsdMap map)
    {
        if (map.StateOf(osd).HasFlag(OsdState.Destroyed))
        {
            return false;
        }

        var devices = daemons.MetadataOf($"osd.{osd}")?.GetValueOrDefault("devices");
        return WholeDisk().Match(device) is { Success: true } disk && devices is { Length: > 0 }
            ? devices.Split(',').Contains(disk.Groups["name"].Value)
            : throw new NotSimulatedException($"it is unknown whether osd.{osd} uses {device}");
    }
}
