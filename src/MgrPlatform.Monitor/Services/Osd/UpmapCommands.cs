using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The <c>pg-upmap</c> commands, which override the CRUSH mapping of single PGs. An upmap that the cleanup would remove at once,
/// for example because it breaks the pool's rule, is rejected with the reason.
/// </summary>
internal sealed class UpmapCommands(OsdMapWriter writer)
{
    private const string NoValidPairs = "no valid upmap items(pairs) is specified";

    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new UpmapCommands(writer);
        return new CommandHandlers()
            .Write("osd pg-upmap", handlers.Set)
            .Write("osd rm-pg-upmap", handlers.Remove)
            .Write("osd pg-upmap-items", handlers.SetItems)
            .Write("osd rm-pg-upmap-items", handlers.RemoveItems)
            .Write("osd pg-upmap-primary", handlers.SetPrimary)
            .Write("osd rm-pg-upmap-primary", handlers.RemovePrimary)
            .Write("osd rm-pg-upmap-primary-all", _ => handlers.RemovePrimaries())
            .Commands;
    }

    private PendingOsdMap Pending => writer.Pending;

    private CommandOutcome Set(CommandCall call)
    {
        var (pg, pool) = RequirePg(call);
        var named = Osds(call);
        if (named.Length < pool.MinSize)
        {
            throw new CommandException(Errno.Invalid, $"num of osds ({named.Length}) < pool min size ({pool.MinSize})");
        }

        if (named.Length > pool.Size)
        {
            throw new CommandException(Errno.Invalid, $"num of osds ({named.Length}) > pool size ({pool.Size})");
        }

        RequireOsds(named);
        var osds = named.Distinct().ToArray();
        var duplicates = string.Concat(
            named.Where((osd, i) => Array.IndexOf(named, osd) < i).Select(static osd => $"osd.{osd} already exists, "));
        if (SetIfValid(Pending.NewPgUpmap, Pending.OldPgUpmap, pg, osds) is { } fault)
        {
            throw Refused(pg, osds, duplicates, fault);
        }

        return CommandOutcome.AfterCommit($"{duplicates}set {pg} pg_upmap mapping to [{string.Join(',', osds)}]");
    }

    private CommandOutcome Remove(CommandCall call)
    {
        var (pg, _) = RequirePg(call);
        Pending.NewPgUpmap.Remove(pg);
        Pending.OldPgUpmap.Add(pg);
        return CommandOutcome.AfterCommit($"clear {pg} pg_upmap mapping");
    }

    private CommandOutcome SetItems(CommandCall call)
    {
        var (pg, pool) = RequirePg(call);
        var named = Osds(call);
        if (named.Length == 0 || named.Length % 2 != 0)
        {
            throw new CommandException(Errno.Invalid, "you must specify pairs of osd ids to be remapped");
        }

        if (named.Length / 2 > pool.Size)
        {
            throw new CommandException(Errno.Invalid, $"num of osd pairs ({named.Length / 2}) > pool size ({pool.Size})");
        }

        var warnings = "";
        List<(int From, int To)> pairs = [];
        foreach (var pair in named.Chunk(2).Select(static pair => (From: pair[0], To: pair[1])))
        {
            if (pair.From == pair.To)
            {
                warnings += $"from osd.{pair.From} == to osd.{pair.To}, ";
                continue;
            }

            RequireOsds([pair.From, pair.To]);
            if (pairs.Contains(pair))
            {
                warnings += $"osd.{pair.From} -> osd.{pair.To} already exists, ";
                continue;
            }

            pairs.Add(pair);
        }

        if (pairs.Count == 0)
        {
            throw new CommandException(Errno.Invalid, warnings + NoValidPairs);
        }

        if (SetIfValid(Pending.NewPgUpmapItems, Pending.OldPgUpmapItems, pg, [.. pairs]) is { } fault)
        {
            throw Refused(pg, pairs.Select(static pair => pair.To), warnings, fault);
        }

        var shown = string.Join(',', pairs.Select(static pair => $"{pair.From}->{pair.To}"));
        return CommandOutcome.AfterCommit($"{warnings}set {pg} pg_upmap_items mapping to [{shown}]");
    }

    private CommandOutcome RemoveItems(CommandCall call)
    {
        var (pg, _) = RequirePg(call);
        Pending.NewPgUpmapItems.Remove(pg);
        Pending.OldPgUpmapItems.Add(pg);
        return CommandOutcome.AfterCommit($"clear {pg} pg_upmap_items mapping");
    }

    private CommandOutcome SetPrimary(CommandCall call)
    {
        var ((pg, pool), osd) = (RequirePg(call, Release.Reef), call.Arguments.Osd());
        Refuse.If(Pending.OsdRelease < Release.Reef, Errno.PermissionDenied, "this needs 'ceph osd require-osd-release reef' first");
        Refuse.If(pool.Type != PoolType.Replicated, Errno.Invalid, "pg-upmap-primary is only supported for replicated pools");
        RequireOsds([osd]);
        var place = new PgMapper(Pending.Placement.View()).Map(pg);
        Refuse.If(place.ActingPrimary == osd, Errno.Invalid, $"osd.{osd} is already primary for pg {pg}");
        Refuse.If(!place.Acting.Contains(osd), Errno.Invalid, $"osd.{osd} is not in acting set for pg {pg}");
        Pending.OldPgUpmapPrimaries.Remove(pg);
        Pending.NewPgUpmapPrimaries[pg] = osd;
        return CommandOutcome.AfterCommit($"change primary for pg {pg} to osd.{osd}");
    }

    private CommandOutcome RemovePrimary(CommandCall call)
    {
        var pg = Pending.Pg(call.Arguments);
        Pending.Upmaps.DropPrimary(pg);
        return CommandOutcome.AfterCommit($"clear {pg} pg_upmap_primary mapping");
    }

    private CommandOutcome RemovePrimaries()
    {
        Pending.Upmaps.DropAllPrimaries();
        return CommandOutcome.AfterCommit("cleared all pg_upmap_primary mappings");
    }

    /// <summary>Replaces the PG's pending change. If the new upmap is invalid, restores that change and returns the reason.</summary>
    private string? SetIfValid<T>(SortedDictionary<PgId, T[]> added, SortedSet<PgId> removed, PgId pg, T[] upmap)
    {
        var wasRemoved = removed.Remove(pg);
        var earlier = added.GetValueOrDefault(pg);
        added[pg] = upmap;
        if (FindFault(pg) is not { } fault)
        {
            return null;
        }

        if (earlier is null)
        {
            added.Remove(pg);
        }
        else
        {
            added[pg] = earlier;
        }

        if (wasRemoved)
        {
            removed.Add(pg);
        }

        return fault;
    }

    private string? FindFault(PgId pg) => writer.AcceptsInvalidUpmaps ? null : new UpmapCheck(Pending.Placement.View()).Judge(pg).Fault;

    private static CommandException Refused(PgId pg, IEnumerable<int> osds, string warnings, string fault) => new(
        Errno.Invalid,
        $"{warnings}{pg} cannot be mapped to {string.Join(", ", osds.Select(static osd => $"osd.{osd}"))}: {fault}. "
        + $"'ceph pg map {pg}' shows its current mapping, and 'ceph osd crush rule dump' shows the pool's rule");

    private static int[] Osds(CommandCall call) => [.. call.Arguments.Strings("id").Select(OsdArguments.Id)];

    private (PgId Pg, PgPool Pool) RequirePg(CommandCall call, Release needed = Release.Luminous)
    {
        var min = Pending.RequireMinCompatClient;
        if (min < needed)
        {
            throw new CommandException(
                Errno.PermissionDenied,
                $"min_compat_client {min.ToName()} < {needed.ToName()}, which is required for pg-upmap. "
                + $"Try 'ceph osd set-require-min-compat-client {needed.ToName()}' before using the new interface");
        }

        var pg = Pending.Pg(call.Arguments);
        return (pg, Pending.FindPool(pg.Pool)!);
    }

    private void RequireOsds(IEnumerable<int> osds)
    {
        foreach (var osd in osds)
        {
            if (!Pending.Exists(osd))
            {
                throw OsdArguments.NoSuchOsd(osd);
            }
        }
    }
}
