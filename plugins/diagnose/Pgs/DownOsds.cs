using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Diagnose.Network;
using MgrPlatform.Plugins.Diagnose.Remedies;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Finds the OSDs that are down and for which each PG waits.</summary>
internal sealed class DownOsds(PgSurvey survey, List<DownGroup> groups, Dictionary<int, OsdEvent> failures)
{
    private const int MaxQueries = 8;
    private const PgStates Halted = PgStates.Down | PgStates.Incomplete;

    private readonly Dictionary<int, DownGroup> _groupOf =
        groups.SelectMany(static group => group.Osds.Select(osd => (osd.Id, group))).ToDictionary();

    private readonly DownFindings _findings = new(survey, failures);
    private readonly Impact _removed = new();
    private readonly SortedSet<int> _removedIds = [];
    private readonly Impact _unfound = new();
    private IReadOnlyDictionary<string, IReadOnlyList<int>>? _beforeOut;

    /// <summary>The OSDs of the hosts that a network fault affects, whether they are up or down.</summary>
    public required IReadOnlySet<int> Disconnected { get; init; }

    public IReadOnlyList<DownGroup> Groups => groups;

    public static async Task<DownOsds> LoadAsync(PgSurvey survey)
    {
        var failures = await new FailureHistory(survey).ReadFailuresAsync();
        var partition = await Partition.FindAsync(survey, failures);
        var disconnected = survey.Model.Osds.Keys.Where(osd => partition?.Hosts.Contains(survey.HostOf(osd)) == true)
            .Where(osd => survey.IsUp(osd) || failures.GetValueOrDefault(osd)?.Kind == OsdEventKind.StillRunning)
            .ToHashSet();
        var down = survey.Model.Osds.Values.Where(static osd => !osd.IsUp).OrderBy(static osd => osd.Id).ToList();
        var dead = down.FindAll(osd => !disconnected.Contains(osd.Id));
        var metadata = dead.Count > 1 ? await survey.Cluster.FindAsync("osd_metadata") : default;
        var groups = dead.Count > 0 ? DownGroup.Of(dead, survey.Model, metadata) : [];
        if (partition is not null)
        {
            groups.Add(new DownGroup(partition.Subject, partition.Statement, [.. down.Except(dead)]) { Partition = partition });
        }

        return new DownOsds(survey, groups, failures) { Disconnected = disconnected };
    }

    /// <summary>The impacts of the groups to which these OSDs belong.</summary>
    public IEnumerable<Impact> ImpactsOf(IEnumerable<int> osds) => osds.Select(osd => _groupOf[osd].Impact).Distinct();

    public bool MayMarkOut(DownGroup group) => _findings.MayMarkOut(group);

    public async Task AttributeAsync()
    {
        foreach (var pg in survey.Pgs)
        {
            var lacksShards = pg.Harm == Harm.BlockedIo && !pg.Placement.ServesIo && !pg.BlockedBy.Any();
            Blame(pg.Placement.Mapped, pg, lacksShards ? Harm.BlockedIo : Milder(pg.Harm));
            Blame(pg.Placement.Acting, pg, lacksShards ? Harm.BlockedIo : Milder(pg.Harm));
            Blame(pg.BlockedBy, pg, Harm.BlockedIo);
        }

        if (groups.Find(static group => group.Partition is not null) is { } network)
        {
            survey.Pgs.FindAll(pg => pg.AwaitsPeer && pg.Osds.Any(Disconnected.Contains))
                .ForEach(pg => network.Impact.Add(pg, Harm.BlockedIo));
        }

        await AttributeUnfoundAsync();

        // A new manager does not know where the PGs were whose OSDs are all down and out.
        foreach (var pg in survey.Pgs.Where(pg => survey.HasStatistics && !pg.IsExplained && pg.Is(PgStates.Unknown | Halted)))
        {
            var earlier = await MapBeforeOutAsync(pg);
            var needed = pg.Is(Halted) ? pg.Pool.MinSize : pg.Pool.DataShards;
            if (earlier.Count(survey.IsUp) < needed && (pg.Is(Halted) || pg.Placement.ShardBytes is null))
            {
                Blame(earlier, pg, Harm.BlockedIo);
            }
        }

        await AttributeRemovedAsync();

        static Harm Milder(Harm harm) => harm == Harm.BlockedIo ? Harm.LostRedundancy : harm;
    }

    public void Report(PlacementRemedies remedies)
    {
        MinSizes.Find(survey, groups.SelectMany(static group => group.Impact.With(Harm.BlockedIo)));
        foreach (var finding in groups.Where(IsReported).SelectMany(group => _findings.Describe(group, remedies)))
        {
            survey.Add(finding);
        }

        survey.Diagnosis.RuleOut("No OSD that is down is still in, and no PG waits for one.", _findings.Checks);
        if (_removedIds.Count > 0)
        {
            var cause = $"PGs need data from {Wording.Osds(_removedIds)}, which {Wording.Has(_removedIds.Count)} been removed.";
            survey.Add(_removed.ToFinding("OSD_REMOVED", Wording.OsdSubject(_removedIds), cause) with
            {
                Advice = "Do not erase the removed disks, because they may have the only copy. ceph-objectstore-tool can export their PGs.",
                Link = Procedures.DownPgs,
            });
        }

        if (_unfound.Pgs.Count > 0)
        {
            var pools = string.Join(',', _unfound.Pgs.Select(static pg => pg.Pool.Name).Distinct());
            var objects = Wording.Count(_unfound.Pgs.Sum(static pg => pg.UnfoundObjects), "object");
            var cause = $"No OSD that is up has the latest version of {objects}, and no other is known to have it.";
            var start = _groupOf.Count > 0 ? $"First try to start {Wording.Osds(_groupOf.Keys)}, which may have held these PGs. " : "";
            survey.Add(_unfound.ToFinding("OBJECTS_UNFOUND", pools, cause, "OBJECT_UNFOUND", "PG_DAMAGED") with
            {
                Advice = $"{start}'ceph pg {_unfound.Pgs.First().Id} list_unfound' names the objects. Do not erase any disk.",
                Link = Procedures.Unfound,
            });
        }
    }

    /// <summary>Reports the groups that are down and out, and whose copies these PGs are rebuilding.</summary>
    /// <returns>Their subjects.</returns>
    public async Task<List<string>> ReportLostAsync(List<TroubledPg> recovering)
    {
        var lost = groups.Where(static group => !IsReported(group)).ToHashSet();
        if (lost.Count == 0)
        {
            return [];
        }

        foreach (var pg in recovering)
        {
            var earlier = await MapBeforeOutAsync(pg);
            Blame(earlier.Where(osd => _groupOf.TryGetValue(osd, out var group) && lost.Contains(group)), pg, Harm.LostRedundancy);
        }

        var blamed = lost.Where(IsReported).ToList();
        blamed.ForEach(group => survey.Add(_findings.DescribeLost(group)));
        return blamed.ConvertAll(static group => group.Subject);
    }

    private static bool IsReported(DownGroup group) =>
        group.Partition is not null || group.Impact.Harm != Harm.None || group.Osds.Exists(static osd => osd.IsIn);

    private void Blame(IEnumerable<int> osds, TroubledPg pg, Harm harm)
    {
        foreach (var osd in osds)
        {
            if (_groupOf.TryGetValue(osd, out var group))
            {
                group.Impact.Add(pg, harm);
            }
            else if (osd >= 0 && harm == Harm.BlockedIo && !survey.Model.Osds.ContainsKey(osd))
            {
                _removed.Add(pg, harm);
                _removedIds.Add(osd);
            }
        }
    }

    /// <summary>A purge leaves no trace in the current map, so this looks at older ones, in steps that double.</summary>
    private async Task AttributeRemovedAsync()
    {
        var lost = survey.Pgs.FindAll(pg => pg.Explained != Harm.BlockedIo && (pg.Is(Halted) || survey.IsAbsent(pg)));
        var maps = new OlderMaps(survey.Cluster, survey.Model.Osds.Count);
        for (var step = 1; lost.Count > 0 && await maps.FindAsync(survey.Model.Epoch - step) is { } map; step *= 2)
        {
            var removed = map.Items("osds").Select(static osd => (int)osd.Number("osd")).Except(survey.Model.Osds.Keys).ToList();
            lost.RemoveAll(pg => !map.Items("pools").Any(pool => pool.Number("pool") == pg.Pool.Id));
            lost.ForEach(pg => Blame(removed, pg, Harm.BlockedIo));
        }
    }

    private async Task AttributeUnfoundAsync()
    {
        // The state shows unfound objects only when nothing else is left to recover.
        var states = survey.IsRaised("OBJECT_UNFOUND") ? PgStates.Unfound | PgStates.Recovering | PgStates.RecoveryWait : PgStates.Unfound;
        var suspects = survey.Pgs.FindAll(pg => pg.Is(states));
        await survey.LoadDetailsAsync(suspects);
        var queries = survey.IsLive ? MaxQueries : 0;
        foreach (var pg in suspects.Where(static pg => pg.UnfoundObjects > 0 || pg.Is(PgStates.Unfound)))
        {
            var holders = queries > 0 ? await QueryHoldersAsync(pg) : null;
            queries = holders is null ? 0 : queries - 1;
            holders ??= [.. pg.Placement.Mapped.Concat(await MapBeforeOutAsync(pg))];
            pg.Harm = Harm.BlockedIo;
            pg.IsStopped = true;
            Blame(holders, pg, Harm.BlockedIo);
            if (!pg.IsExplained)
            {
                _unfound.Add(pg, Harm.BlockedIo);
            }
        }
    }

    /// <summary>The OSDs that may have the unfound objects. Null if the primary does not tell, as with a read-only key.</summary>
    private async Task<List<int>?> QueryHoldersAsync(TroubledPg pg)
    {
        try
        {
            var command = new JsonObject { ["prefix"] = "list_unfound", ["pgid"] = pg.Id };
            var listing = await survey.Cluster.TryQueryAsync(CephTarget.Osd(pg.Placement.Acting.FirstOrDefault(survey.IsUp)), command);
            return listing.At("available_might_have_unfound").ValueKind == JsonValueKind.True
                ? [.. listing.Items("might_have_unfound").Select(static entry => OsdOf(entry.Text("osd")))]
                : null;
        }
        catch (MissingDataException)
        {
            return null;
        }

        static int OsdOf(string shard) => int.TryParse(shard.Split('(')[0], out var osd) ? osd : PlacementModel.NoOsd;
    }

    /// <summary>The OSDs that the PG had before those that are down were marked out.</summary>
    private async Task<IReadOnlyList<int>> MapBeforeOutAsync(TroubledPg pg)
    {
        if (_beforeOut is null)
        {
            var weights = groups.SelectMany(static group => group.Osds)
                .Where(static osd => !osd.IsIn)
                .ToDictionary(static osd => osd.Id, static _ => 1.0);
            _beforeOut = weights.Count == 0
                ? new Dictionary<string, IReadOnlyList<int>>()
                : (await survey.Model.WhatIfAsync(new PlacementChange { Reweights = weights }, survey.Cluster.CancellationToken)).Mapped;
        }

        return _beforeOut.GetValueOrDefault(pg.Id) ?? pg.Placement.Mapped;
    }
}
