namespace MgrPlatform.Plugins.Diagnose.Slow;

internal enum CulpritKind
{
    Disk,
    Osd,
    DbDevice,
    Host,
    Network,
}

/// <summary>What a group of slow OSDs has in common.</summary>
/// <param name="Osds">The slow OSDs.</param>
/// <param name="Members">The number of OSDs that depend on it, slow or not.</param>
internal sealed record Culprit(CulpritKind Kind, string Name, IReadOnlyList<OsdPlace> Osds, int Members, IReadOnlyList<Clue> Clues)
{
    /// <summary>A host or a device is the culprit if most of its OSDs are slow. Any other slow OSD is its own culprit.</summary>
    public static List<Culprit> Group(IEnumerable<Clue> allClues, Topology topology)
    {
        var clues = allClues.ToLookup(static clue => clue.Osd);
        var culprits = topology.UpOsds.GroupBy(static osd => osd.Host).SelectMany(host => GroupHost([.. host], clues)).ToList();
        var hostCounts = topology.UpOsds.Where(static osd => osd.Rack is not null)
            .DistinctBy(static osd => osd.Host)
            .CountBy(static osd => osd.Rack!)
            .ToDictionary();
        return
        [
            .. culprits.GroupBy(static culprit => culprit.Kind == CulpritKind.Network ? culprit.Osds[0].Rack : null)
                .SelectMany(rack => rack.Key is { } name && IsMost(rack.Count(), hostCounts[name]) ? [Merge(name, rack)] : rack.ToList()),
        ];
    }

    private static bool IsMost(int part, int all) => part >= 2 && part * 2 > all;

    private static IEnumerable<Culprit> GroupHost(List<OsdPlace> host, ILookup<int, Clue> clues)
    {
        var slow = host.Where(osd => clues.Contains(osd.Id)).ToList();
        var devices = host.Where(static osd => osd.Hardware.DbDevice.Length > 0)
            .GroupBy(static osd => osd.Hardware.DbDevice)
            .Select(users => Create(
                CulpritKind.DbDevice, $"{host[0].Host}:{users.Key}", [.. users.Where(osd => HasStorageClue(osd.Id))], users.Count()))
            .Where(static device => IsMost(device.Osds.Count, device.Members))
            .ToList();

        // If all OSDs of the host share the device, the data does not show which of the two is slow.
        var isOneDevice = devices is [var only] && only.Osds.Count == slow.Count && only.Members < host.Count;
        var isNetwork = slow.Any(osd => clues[osd.Id].Any(static clue => clue.Source == ClueSource.Pings))
            && !slow.Any(osd => HasStorageClue(osd.Id));
        var isWholeHost = IsMost(slow.Count, host.Count)
            || (isNetwork && host.Count == 1)
            || slow.Count(osd => clues[osd.Id].Any(static clue => clue.IsFromExcerpt)) > 1;
        if (isWholeHost && !isOneDevice)
        {
            return [Create(isNetwork ? CulpritKind.Network : CulpritKind.Host, host[0].Host, slow, host.Count)];
        }

        var single = slow.Except(devices.SelectMany(static device => device.Osds));
        return devices.Concat(
            single.Select(osd => Create(HasStorageClue(osd.Id) ? CulpritKind.Disk : CulpritKind.Osd, $"osd.{osd.Id}", [osd], 1)));

        bool HasStorageClue(int osd) => clues[osd].Any(static clue => clue.IsStorage);

        Culprit Create(CulpritKind kind, string name, List<OsdPlace> osds, int members) =>
            new(kind, name, osds, members, [.. osds.SelectMany(osd => clues[osd.Id])]);
    }

    private static Culprit Merge(string rack, IEnumerable<Culprit> hosts) => new(
        CulpritKind.Network,
        rack,
        [.. hosts.SelectMany(static host => host.Osds)],
        hosts.Sum(static host => host.Members),
        [.. hosts.SelectMany(static host => host.Clues)]);
}
