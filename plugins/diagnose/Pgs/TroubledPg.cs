using System.Text.Json;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>A PG that is not known to be healthy.</summary>
internal sealed class TroubledPg
{
    private const PgStates Blocking = PgStates.Stale | PgStates.Laggy | PgStates.Unfound;
    private const PgStates Exposed = PgStates.Degraded | PgStates.Undersized | PgStates.Inconsistent;

    public TroubledPg(PlacementPg placement, PgStates states, Func<int, bool> isUp)
    {
        Placement = placement;
        States = states;
        Available = placement.Copies ?? placement.Acting.Count(isUp);
        Harm = Is(PgStates.Unknown) ? HarmByMaps() : HarmByState();
    }

    public PlacementPg Placement { get; }

    public string Id => Placement.Id;

    public PlacementPool Pool => Placement.Pool;

    /// <summary><see cref="PgStates.Unknown"/> also if the last report is about an earlier mapping, as for a stale PG.</summary>
    public PgStates States { get; }

    /// <summary>Its complete shards on OSDs that are up. Without statistics, this is an upper bound.</summary>
    public int Available { get; }

    public Harm Harm { get; set; }

    /// <summary>The worst harm to it for which a cause has been found.</summary>
    public Harm Explained { get; set; } = Harm.None;

    /// <summary>Whether a cause keeps its recovery or backfill from going on, whatever its state claims.</summary>
    public bool IsStopped { get; set; }

    /// <summary>Its entry in <c>pg ls</c>, if that has been loaded.</summary>
    public JsonElement Details { get; set; }

    public bool IsExplained => Explained <= Harm && Explained != Harm.None;

    /// <summary>The OSDs that still lack their shard.</summary>
    public IEnumerable<int> Targets => Placement.Up.Where((osd, position) => osd != PlacementModel.NoOsd
        && (Pool.IsErasure ? Placement.Acting.ElementAtOrDefault(position) != osd : !Placement.Acting.Contains(osd)));

    /// <summary>The acting set and the up set.</summary>
    public IEnumerable<int> Osds => Placement.Acting.Union(Placement.Up).Where(static osd => osd != PlacementModel.NoOsd);

    public int Primary => Placement.Up.FirstOrDefault(static osd => osd >= 0, PlacementModel.NoOsd);

    /// <summary>It waits for a message from one of its OSDs.</summary>
    public bool AwaitsPeer => Is(PgStates.Peering | PgStates.Activating | PgStates.Laggy);

    public IEnumerable<int> BlockedBy => Details.Items("blocked_by").Select(static osd => osd.GetInt32());

    public long UnfoundObjects => (long)Details.At("stat_sum").Number("num_objects_unfound");

    public static bool IsHealthy(PgStates states) => states == (PgStates.Active | PgStates.Clean);

    public bool Is(PgStates any) => (States & any) != 0;

    private Harm HarmByMaps()
    {
        if (!Placement.ServesIo)
        {
            return Harm.BlockedIo;
        }

        return Available < Pool.Size ? Harm.LostRedundancy : Harm.None;
    }

    private Harm HarmByState()
    {
        if (!Is(PgStates.Active) || Is(Blocking))
        {
            return Harm.BlockedIo;
        }

        return Is(Exposed) ? Harm.LostRedundancy : Harm.Slowness;
    }
}
