using System.Collections.Immutable;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>What became of the moves that a job has started. Immutable.</summary>
internal sealed class MoveWatch(ImmutableDictionary<string, MoveWatch.Entry> entries)
{
    /// <summary>The monitors also remove an upmap for valid reasons, such as an OSD that is marked out, but only once.</summary>
    private const int MaxReverts = 2;

    private static readonly TimeSpan PeeringTimeout = TimeSpan.FromMinutes(1);

    // A sidecar fetches the statistics of a large cluster only about once a minute.
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RetryAfterReverts = TimeSpan.FromHours(1);
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    public enum Phase
    {
        /// <summary>The PG has not been seen active with its new OSDs.</summary>
        Peering,
        Copying,
        Finished,

        /// <summary>Another client has restored the old mapping.</summary>
        Reverted,
    }

    public static MoveWatch Empty { get; } = new([]);

    public MoveWatch With(IEnumerable<Remap> sent, DateTimeOffset time)
    {
        var next = entries.ToBuilder();
        foreach (var move in sent)
        {
            // A cancellation is never taken back, but another client can revert it too.
            var phase = move.IsCancellation ? Phase.Finished : Phase.Peering;
            next[move.Pg] = new Entry(move, phase, time, next.GetValueOrDefault(move.Pg)?.Reverts ?? 0);
        }

        return new MoveWatch(next.ToImmutable());
    }

    public MoveWatch Update(ClusterView view)
    {
        var next = ImmutableDictionary.CreateBuilder<string, Entry>();
        foreach (var (pg, entry) in In(view.Model))
        {
            if (Advance(pg, entry, view.Now) is { } advanced)
            {
                next[pg.Id] = advanced;
            }
        }

        return new MoveWatch(next.ToImmutable());
    }

    public Remap? FindUnfinished(PlacementPg pg) =>
        entries.GetValueOrDefault(pg.Id) is { Phase: Phase.Peering or Phase.Copying } entry ? entry.Move : null;

    /// <summary>The moves that have left their PG without I/O although all its OSDs are up.</summary>
    public List<(PlacementPg Pg, Remap Move)> FindInactive(ClusterView view)
    {
        return [.. In(view.Model).Where(found => IsOverdue(found.Pg, found.Entry)).Select(static found => (found.Pg, found.Entry.Move))];

        bool IsOverdue(PlacementPg pg, Entry entry)
        {
            if (entry.Phase != Phase.Peering || !pg.IsPeering() || !pg.Mapped.All(pg.Up.Contains))
            {
                return false;
            }

            var isRefused = pg.Mapped.Except(entry.Move.From).Any(target => PgLimit.IsReached(view.Model.Osds[target]));
            return isRefused || view.Now - entry.Since >= (pg.IsUnreported() ? ReportTimeout : PeeringTimeout);
        }
    }

    /// <summary>A PG whose upmap another client keeps removing.</summary>
    public string? FindContested(DateTimeOffset now) => entries.Values
        .Where(entry => entry is { Phase: Phase.Reverted, Reverts: >= MaxReverts } && now - entry.Since < RetryAfterReverts)
        .Select(static entry => entry.Move.Pg)
        .Min(StringComparer.Ordinal);

    private static Entry? Advance(PlacementPg pg, Entry entry, DateTimeOffset now)
    {
        if (entry.Phase is Phase.Finished or Phase.Reverted && now - entry.Since > MaxAge)
        {
            return null;
        }

        if (entry.Phase == Phase.Reverted)
        {
            return entry;
        }

        if (!pg.IsMappedTo(entry.Move.To))
        {
            var isReverted = pg.IsMappedTo(entry.Move.From) || pg.IsMappedTo(pg.Crush);
            return isReverted ? new Entry(entry.Move, Phase.Reverted, now, entry.Reverts + 1) : null;
        }

        return entry.Phase switch
        {
            not Phase.Finished when pg.HasArrived() => entry with { Phase = Phase.Finished, Since = now },
            Phase.Peering when pg.IsPeered() => entry with { Phase = Phase.Copying, Since = now },
            _ => entry,
        };
    }

    private IEnumerable<(PlacementPg Pg, Entry Entry)> In(PlacementModel model) =>
        entries.IsEmpty ? [] : model.Pgs.Where(pg => entries.ContainsKey(pg.Id)).Select(pg => (pg, entries[pg.Id]));

    /// <param name="Since">When the phase began.</param>
    internal sealed record Entry(Remap Move, Phase Phase, DateTimeOffset Since, int Reverts);
}
