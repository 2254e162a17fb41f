using MgrPlatform.Placement.Copies;
using MgrPlatform.Placement.Safety;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>The OSD map and the location of the data, as a script changes them. Data moves only while the script waits.</summary>
internal sealed class Timeline(Baseline baseline, Outlook before)
{
    // The state after the last wait. Steps are compared with it, so that harm to a PG that has recovered counts again.
    private Outlook _settled = before;
    private ClusterUsage _settledUsage = baseline.Usage;
    private Movement? _finished;
    private List<Reason>? _reasons = [];

    public Baseline First { get; } = baseline;

    public Outlook Before { get; } = before;

    /// <summary>The options and the PGs' copies at this point.</summary>
    public Baseline Current { get; private set; } = baseline;

    public Outlook Now { get; private set; } = before;

    /// <summary>The PGs whose upmaps the monitors remove without being asked to.</summary>
    public int DroppedUpmaps { get; private set; }

    /// <summary>What the script has made worse since its last wait.</summary>
    public List<Reason> Reasons => _reasons ??= new Judge(Current, _settled, Now, MovementTo(Now, estimatesHold: false)).FindReasons();

    public bool HasWaited => _settled != Before;

    /// <summary>Whether an OSD has started since the last wait. Ceph's reports may not show that yet.</summary>
    public bool HasRestarts => _settled.Osds.Any(osd => _settled.States.IsUp(osd) && Now.States.IsUp(osd)
        && Now.States.Map.Daemons.Infos[osd].UpFrom != _settled.States.Map.Daemons.Infos[osd].UpFrom);

    /// <summary>The answer after the last wait, which Ceph can repeat until the PGs have reported the later steps.</summary>
    public bool WasSafeToDestroy(SortedSet<int> osds) =>
        _settledUsage.Statistics is { } reports && new DestroyCheck(reports, _settled.Map, osds).Code == 0;

    /// <summary>Null without real reports to start from.</summary>
    public IPgStatistics? PredictReports() =>
        First.Usage.Statistics is null || Now == Before ? First.Usage.Statistics : new PgForecast(Current.Usage, Now).AfterPeering();

    public Timeline Copy() => (Timeline)MemberwiseClone();

    /// <summary>A copy whose <see cref="Reasons"/> are only those of further changes.</summary>
    public Timeline StartAgain()
    {
        var copy = Copy();
        (copy._settled, copy._reasons) = (Now, []);
        return copy;
    }

    public void Configure(OsdSettings settings) => Current = Current with { Settings = settings };

    public Movement MovementTo(Outlook outlook, bool estimatesHold) => new(_settledUsage, outlook, estimatesHold, _finished);

    /// <summary>The timeline is not changed.</summary>
    public Outlook Follow(OsdMap map) => new(new PgMapper(map, Now.Mapper), Now.States.Then(map), Current);

    public void Advance(OsdMap map, bool removesUpmaps = false)
    {
        var old = Now.Map.Client;
        var gone = old.PgUpmapItems.Keys.Except(map.Client.PgUpmapItems.Keys).Union(old.PgUpmap.Keys.Except(map.Client.PgUpmap.Keys));
        DroppedUpmaps += removesUpmaps ? 0 : gone.Count();

        // The writes that an OSD misses matter once another one stops, or once it returns.
        var osds = Enumerable.Range(0, old.OsdStates.Count).ToList();
        if (osds.Exists(osd => _settled.Map.IsUp(osd) && !Now.Map.IsUp(osd)) && osds.Exists(osd => Now.Map.IsUp(osd) != map.IsUp(osd)))
        {
            Assume(new PgForecast(Current.Usage, Now).AfterWrites());
        }

        Now = Follow(map);
        _reasons = null;
    }

    /// <summary>Lets recovery and backfill run as far as they can.</summary>
    /// <param name="movesMisplaced">False if the wait ends as soon as no PG lacks a copy.</param>
    /// <param name="osds">Only the PGs of these OSDs recover; null for all PGs.</param>
    public void Recover(bool movesMisplaced, IReadOnlySet<int>? osds = null)
    {
        var hasAllOsds = Before.States.FindDown() is [_, ..] down && Array.TrueForAll(down, Now.States.IsUp)
            && Now.States.FindDown().Length == 0 && Now.States.GivenUp is null;
        var reports = new PgForecast(Current.Usage, Now).AfterRecovery(hasAllOsds, movesMisplaced, osds);
        var stuck = reports.PgsInState(static state => !state.IsKnownClean()).ToHashSet();
        var stillNeeded = Now.States.GivenUp?.Where(osd => !Now.Map.IsUp(osd) || reports.PgsOf(osd).Any(stuck.Contains)).ToHashSet();
        _finished = MovementTo(Now, estimatesHold: false);
        Assume(reports);
        Now = new Outlook(Now.Mapper, Now.States with { GivenUp = stillNeeded }, Current);
        (_settled, _settledUsage, _reasons) = (Now, Current.Usage, []);
    }

    private void Assume(IPgStatistics reports) => Current = Current with { Usage = new ClusterUsage(First.Usage, Now.Mapper, reports) };
}
