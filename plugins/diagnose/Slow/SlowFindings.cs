namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>Describes a culprit and the next step.</summary>
internal static class SlowFindings
{
    private const int MaxCluesOfSource = 2;

    /// <param name="pgCounts">By OSD. It is empty if there are no statistics.</param>
    public static Finding Describe(Culprit culprit, IReadOnlyDictionary<int, int> pgCounts)
    {
        var finding = culprit.Kind switch
        {
            CulpritKind.Disk => DescribeDisk(culprit),
            CulpritKind.Osd => DescribeOsd(culprit),
            CulpritKind.DbDevice => DescribeDbDevice(culprit),
            CulpritKind.Host => DescribeHost(culprit),
            _ => DescribeNetwork(culprit),
        };
        var clues = culprit.Clues.GroupBy(static clue => clue.Source)
            .OrderBy(static source => source.Key)
            .SelectMany(static source => source.Take(source.Key == ClueSource.Log ? 1 : MaxCluesOfSource));
        var shards = culprit.Osds.Sum(osd => pgCounts.GetValueOrDefault(osd.Id));
        var holders = culprit.Osds.Count == 1 ? "It holds" : "These OSDs hold";
        return finding with
        {
            Evidence = [.. finding.Evidence, .. clues.Select(static clue => clue.Text)],
            Affects = shards > 0 ? $"{holders} {Wording.Count(shards, "PG shard")}, and every write to those PGs waits." : null,

            // A mild finding comes after all others, however many PGs it affects.
            Extent = IsMild(culprit) ? 0 : Math.Max(1, shards),
        };
    }

    private static bool IsMild(Culprit culprit) => culprit.Clues.All(static clue => clue.IsMild);

    private static Finding DescribeDisk(Culprit culprit)
    {
        var osd = culprit.Osds[0];
        var drive = string.Join(", ", new[] { osd.Hardware.Device, osd.Hardware.DeviceId }.Where(static name => name.Length > 0));
        var cause = $"The disk of {culprit.Name} in {osd.Host}{(drive.Length > 0 ? $" ({drive})" : "")} is slow.";
        var drives = osd.Hardware.HasDbDevice ? "its data and DB devices" : "the disk";
        var advice = $"Check the kernel log and the SMART data of {drives}.";
        return WithOut(new Finding("SLOW_DISK", Harm.Slowness, culprit.Name, cause), culprit, advice);
    }

    private static Finding DescribeOsd(Culprit culprit)
    {
        var cause = $"{culprit.Name} in {culprit.Osds[0].Host} is slow or overloaded.";
        var advice = "Check its disk, CPU, memory and log. A disk that has almost stopped reports no commit latency.";
        return WithOut(new Finding("SLOW_OSD", Harm.Slowness, culprit.Name, cause), culprit, advice);
    }

    private static Finding WithOut(Finding finding, Culprit culprit, string advice)
    {
        var osd = culprit.Osds[0];
        if (!osd.IsIn)
        {
            return finding with { Advice = "The OSD is already out. It delays writes until its PGs have moved." };
        }

        return IsMild(culprit)
            ? finding with { Advice = $"{advice} Plan to replace the disk if it becomes slower." }
            : finding with { Advice = $"{advice} If the fault remains, take the OSD out.", Fix = Wording.Ceph("osd out", osd.Id) };
    }

    private static Finding DescribeDbDevice(Culprit culprit)
    {
        var osd = culprit.Osds[0];
        return new Finding("SLOW_DB_DEVICE", Harm.Slowness, culprit.Name, $"The DB device {osd.Hardware.DbDevice} in {osd.Host} is slow.")
        {
            Evidence = [CountSlow(culprit, "that share it")],
            Advice = "Check the kernel log, and the wear and temperature of this device. If it fails, all of its OSDs are lost.",
        };
    }

    private static Finding DescribeHost(Culprit culprit)
    {
        var devices = culprit.Osds.Select(static osd => osd.Hardware.DbDevice).Distinct().ToList();
        var shared = devices is [{ Length: > 0 } device] ? $"their shared DB device {device}, " : "";
        return new Finding("SLOW_HOST", Harm.Slowness, culprit.Name, $"The host {culprit.Name} is slow.")
        {
            Evidence = [CountSlow(culprit, "in it")],
            Advice = $"Check what the OSDs have in common: {shared}the disk controller and its cache, CPU, memory and swap.",
        };
    }

    private static Finding DescribeNetwork(Culprit culprit)
    {
        var isHost = culprit.Osds.All(osd => osd.Host == culprit.Osds[0].Host);
        return new Finding("SLOW_NETWORK", Harm.Slowness, culprit.Name, $"The connections to and from {culprit.Name} are slow.")
        {
            Evidence = [CountSlow(culprit, isHost ? "in it" : "in its slow hosts")],
            Advice = isHost
                ? "Check its network interfaces and switch ports for errors, drops and saturation. A lack of CPU has the same effect."
                : "Check its switches and uplinks for errors, drops and saturation.",
        };
    }

    private static string CountSlow(Culprit culprit, string relation) =>
        $"Of {Wording.Count(culprit.Members, "OSD")} {relation}, {Wording.Osds(culprit.Osds.Select(static osd => osd.Id))} "
        + $"{(culprit.Osds.Count == 1 ? "is" : "are")} slow.";
}
