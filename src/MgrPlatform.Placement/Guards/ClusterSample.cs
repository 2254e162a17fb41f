using System.Collections.ObjectModel;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Guards;

/// <summary>One reading of a running cluster.</summary>
/// <param name="Map">It was read after the statistics, so it is not older than any of them.</param>
/// <param name="Statistics">Null if no manager has provided them.</param>
public sealed record ClusterSample(OsdMap Map, IPgStatistics? Statistics, ClusterDaemons Daemons, MgrMap Managers)
{
    public OsdSettings Settings { get; init; } = OsdSettings.Defaults;

    public long ElectionEpoch { get; init; }

    /// <summary>By OSD, the number of its last report: its <c>up_from</c> epoch, and 32 bits that count its process's reports.</summary>
    public IReadOnlyDictionary<int, ulong> Sequences { get; init; } = ReadOnlyDictionary<int, ulong>.Empty;

    /// <summary>By monitor, as in <c>mon.a</c>, how many connection attempts have failed so far.</summary>
    public IReadOnlyDictionary<string, int> FailedProbes { get; init; } = ReadOnlyDictionary<string, int>.Empty;

    internal IEnumerable<int> UpOsds => Enumerable.Range(0, Map.Client.OsdStates.Count).Where(Map.IsUp);

    internal IEnumerable<string> Quorum => Daemons.FindQuorum() ?? [];

    internal bool IsMdsRecovering => Daemons.Mdss.Any(static mds => mds.State is >= MdsState.Replay and <= MdsState.ClientReplay);

    /// <summary>Whether the same daemons run, with the same weights. Recovery also creates OSD maps, so the epoch cannot tell.</summary>
    public bool HasSameMembers(ClusterSample other) =>
        UpOsds.Select(osd => (osd, UpFrom(osd))).SequenceEqual(other.UpOsds.Select(osd => (osd, other.UpFrom(osd))))
        && Map.Client.OsdWeights.SequenceEqual(other.Map.Client.OsdWeights)
        && Map.Client.CrushVersion == other.Map.Client.CrushVersion
        && Managers.ActiveGid == other.Managers.ActiveGid
        && Quorum.SequenceEqual(other.Quorum)
        && Daemons.Names.SequenceEqual(other.Daemons.Names);

    internal uint UpFrom(int osd) => Map.Daemons.Infos.ElementAtOrDefault(osd).UpFrom;

    /// <summary>The global IDs under which a manager or an MDS runs. Each start gets a new one.</summary>
    internal IEnumerable<ulong> GidsOf(string name) => Managers.Standbys.Values
        .Select(static standby => (Name: $"mgr.{standby.Name}", standby.Gid))
        .Append((Name: $"mgr.{Managers.ActiveName}", Gid: Managers.ActiveGid))
        .Concat(Daemons.Mdss.Where(static mds => mds.LaggySince == default).Select(static mds => (Name: $"mds.{mds.Name}", mds.Gid)))
        .Where(daemon => daemon.Name == name)
        .Select(static daemon => daemon.Gid);

    internal bool IsRunning(string service) => Quorum.Contains(service) || GidsOf(service).Any();

    /// <param name="earlier">Its mapping is reused where the map has not changed.</param>
    internal Baseline ToBaseline(Baseline? earlier)
    {
        var usage = new ClusterUsage(new PgMapper(Map, earlier?.Usage.Mapper), Statistics);
        return new Baseline(Map, usage, Settings, osd => Daemons.HostOf($"osd.{osd}"), IsStale: false) { Daemons = Daemons };
    }
}
