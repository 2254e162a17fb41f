using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>The state of the OSDs and PGs, in which each kind of cause looks for the PGs that it explains.</summary>
internal sealed class PgSurvey
{
    /// <summary>An entry of <c>pg ls</c> has about 3 KB.</summary>
    private const int MaxDetails = 10_000;

    private readonly Dictionary<PgStates, int> _counts = [];

    private PgSurvey(ClusterData cluster, Diagnosis diagnosis, PlacementModel model, string? statisticsProblem)
    {
        StatisticsProblem = statisticsProblem;
        Cluster = cluster;
        Diagnosis = diagnosis;
        Model = model;
        Dictionary<string, PgStates> parsed = [];
        Func<int, bool> isUp = IsUp;
        foreach (var pg in model.Pgs)
        {
            if (!parsed.TryGetValue(pg.State, out var states))
            {
                states = PgStateNames.Parse(pg.State);
                parsed[pg.State] = states;
            }

            // During an outage of the manager, a sidecar still has the last statistics.
            states = HasStatistics ? states : PgStates.Unknown;
            _counts[states] = _counts.GetValueOrDefault(states) + 1;
            if (!TroubledPg.IsHealthy(states))
            {
                Pgs.Add(new TroubledPg(pg, states, isUp));
            }
        }
    }

    public ClusterData Cluster { get; }

    public Diagnosis Diagnosis { get; }

    public PlacementModel Model { get; }

    public required OsdMapFacts Map { get; init; }

    public required CephOptions Options { get; init; }

    /// <summary>For a file, the time at which it was saved.</summary>
    public required DateTimeOffset Now { get; init; }

    public required bool IsLive { get; init; }

    public List<TroubledPg> Pgs { get; } = [];

    /// <summary>Why there are no current statistics; otherwise null.</summary>
    public string? StatisticsProblem { get; }

    public bool HasStatistics => StatisticsProblem is null;

    /// <summary>How long a PG may peer, or an OSD may be down, before it counts as a fault.</summary>
    public TimeSpan Grace => Options.Grace;

    /// <summary>The OSDs that block the writes to their pools.</summary>
    public HashSet<int> FullOsds => field ??= [.. Model.Osds.Keys.Where(osd => Model.Osds[osd].IsIn && Map.HasState(osd, "full"))];

    public IEnumerable<string> EmptyHosts => Model.Buckets.Keys.Where(name => Model.Buckets[name] is { Type: "host", Osds: [] });

    private Dictionary<string, double?> BytesPerWeight => field ??= Model.Osds.Values.Where(static osd => osd.CrushWeight > 0)
        .GroupBy(static osd => osd.DeviceClass ?? "", static osd => osd.Size / osd.CrushWeight)
        .ToDictionary(static osds => osds.Key, static osds => osds.Average());

    private Dictionary<string, TroubledPg> ById => field ??= Pgs.ToDictionary(static pg => pg.Id);

    public static async Task<PgSurvey> LoadAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var model = await cluster.GetPlacementAsync();
        var problem = model.StatisticsError;
        var status = problem is null && !model.IsComplete ? await cluster.GetAsync("stats_status") : default;
        if (status.At("collecting").ValueKind == JsonValueKind.True)
        {
            problem = "no manager has current PG statistics";
        }

        return new PgSurvey(cluster, diagnosis, model, problem)
        {
            Map = new OsdMapFacts(await cluster.GetAsync("osd_map")),
            Options = await cluster.GetOptionsAsync(),
            Now = await cluster.GetNowAsync(),
            IsLive = await cluster.IsLiveAsync(),
        };
    }

    /// <summary>Also for a PG that looks healthy, which gets the state <see cref="PgStates.Active"/> alone.</summary>
    public TroubledPg Find(PlacementPg pg) => ById.GetValueOrDefault(pg.Id) ?? new TroubledPg(pg, PgStates.Active, IsUp);

    /// <summary>Ceph hides the size of an OSD that is out, so that is estimated from its CRUSH weight.</summary>
    public double? SizeOf(int osd) =>
        Model.Osds[osd].Size ?? (Model.Osds[osd].CrushWeight * BytesPerWeight.GetValueOrDefault(Model.Osds[osd].DeviceClass ?? ""));

    public bool IsUp(int osd) => Model.Osds.TryGetValue(osd, out var found) && found.IsUp;

    /// <summary>Its primary reports to the manager, but has never reported this PG, and so does not have it.</summary>
    public bool IsAbsent(TroubledPg pg) => HasStatistics && pg is { States: PgStates.Unknown, Placement.ShardBytes: null }
        && Model.Osds.GetValueOrDefault(pg.Primary)?.Size > 0;

    public bool IsRaised(string code) => Diagnosis.Health?.Checks.ContainsKey(code) == true;

    public bool IsRecent(DateTimeOffset? time) => Now - time < Grace;

    /// <summary>An OSD outside any host counts as its own.</summary>
    public string HostOf(int osd) => Model.Osds.GetValueOrDefault(osd)?.Location.GetValueOrDefault("host") ?? $"osd.{osd}";

    public void Add(Finding finding)
    {
        Diagnosis.Findings.Add(finding);
        Diagnosis.BlockedPools.UnionWith(finding.Blocks.Select(static place => place.Pool));
    }

    public void Skip(string reason) => Diagnosis.Skipped.Add(new SkippedAnalysis(PgAnalysis.Name, reason));

    /// <summary>Sets <see cref="TroubledPg.Details"/>, unless that needs too large a reply.</summary>
    public async Task LoadDetailsAsync(IEnumerable<TroubledPg> pgs)
    {
        var wanted = pgs.Where(static pg => pg.Details.ValueKind == JsonValueKind.Undefined)
            .Select(static pg => PgStateNames.MostSpecific(pg.States))
            .Distinct()
            .ToList();
        if (wanted.Count == 0 || !HasStatistics)
        {
            return;
        }

        var states = wanted.Aggregate(PgStates.None, static (all, entry) => all | entry.State);
        var names = wanted.Select(static entry => entry.Name).Concat(states.HasFlag(PgStates.Unknown) ? ["stale"] : []).Distinct().ToList();
        if (_counts.Where(count => (count.Key & states) != 0).Sum(static count => count.Value) > MaxDetails)
        {
            Skip($"the details of the PGs that are {Wording.List(names)} were not read, because there are more than {MaxDetails:N0}");
            return;
        }

        try
        {
            await ListAsync(names);
        }
        catch (MissingDataException error)
        {
            Skip(error.Message);
        }
    }

    private async Task ListAsync(List<string> states)
    {
        var names = new JsonArray([.. states.Select(static name => (JsonNode)name)]);
        var listing = await Cluster.QueryAsync(CephTarget.Mgr, new() { ["prefix"] = "pg ls", ["states"] = names });
        foreach (var entry in listing.Items("pg_stats"))
        {
            ById.GetValueOrDefault(entry.Text("pgid"))?.Details = entry;
        }
    }
}
