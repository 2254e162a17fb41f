using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Commands that place single groups elsewhere than CRUSH would. What would be removed again at once, because it breaks the pool's rule, is
/// refused with the reason.
/// </summary>
internal sealed class UpmapCommands(OsdMapService service)
{
    private const string NothingLeft = "no valid upmap items(pairs) is specified";

    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service)
    {
        var words = new UpmapCommands(service);
        return new CommandHandlers()
            .Write("osd pg-upmap", words.Set)
            .Write("osd rm-pg-upmap", words.Remove)
            .Write("osd pg-upmap-items", words.SetItems)
            .Write("osd rm-pg-upmap-items", words.RemoveItems)
            .Commands;
    }

    private PendingOsdMap Pending => service.Pending;

    private CommandOutcome Set(CommandCall call)
    {
        var (pg, pool) = RequireGroup(call);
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
        var twice = string.Concat(
            named.Where((osd, i) => Array.IndexOf(named, osd) < i).Select(static osd => $"osd.{osd} already exists, "));
        if (Pending.NewPgUpmap.ContainsKey(pg) || Pending.OldPgUpmap.Contains(pg))
        {
            return CommandOutcome.Retry;
        }

        Pending.NewPgUpmap[pg] = osds;
        if (new UpmapCheck(Pending.Preview()).FindFault(pg) is { } fault)
        {
            Pending.NewPgUpmap.Remove(pg);
            throw Refused(pg, osds, twice, fault);
        }

        return After($"{twice}set {pg} pg_upmap mapping to [{string.Join(',', osds)}]");
    }

    private CommandOutcome Remove(CommandCall call)
    {
        var (pg, _) = RequireGroup(call);
        Pending.NewPgUpmap.Remove(pg);
        Pending.OldPgUpmap.Add(pg);
        return After($"clear {pg} pg_upmap mapping");
    }

    private CommandOutcome SetItems(CommandCall call)
    {
        var (pg, pool) = RequireGroup(call);
        var named = Osds(call);
        if (named.Length == 0 || named.Length % 2 != 0)
        {
            throw new CommandException(Errno.Invalid, "you must specify pairs of osd ids to be remapped");
        }

        if (named.Length / 2 > pool.Size)
        {
            throw new CommandException(Errno.Invalid, $"num of osd pairs ({named.Length / 2}) > pool size ({pool.Size})");
        }

        var said = "";
        List<(int From, int To)> pairs = [];
        foreach (var pair in named.Chunk(2).Select(static pair => (From: pair[0], To: pair[1])))
        {
            if (pair.From == pair.To)
            {
                said += $"from osd.{pair.From} == to osd.{pair.To}, ";
                continue;
            }

            RequireOsds([pair.From, pair.To]);
            if (pairs.Contains(pair))
            {
                said += $"osd.{pair.From} -> osd.{pair.To} already exists, ";
                continue;
            }

            pairs.Add(pair);
        }

        if (pairs.Count == 0)
        {
            throw new CommandException(Errno.Invalid, said + NothingLeft);
        }

        if (Pending.NewPgUpmapItems.ContainsKey(pg) || Pending.OldPgUpmapItems.Contains(pg))
        {
            return CommandOutcome.Retry;
        }

        Pending.NewPgUpmapItems[pg] = [.. pairs];
        if (new UpmapCheck(Pending.Preview()).FindFault(pg) is { } fault)
        {
            Pending.NewPgUpmapItems.Remove(pg);
            throw Refused(pg, pairs.Select(static pair => pair.To), said, fault);
        }

        var shown = string.Join(',', pairs.Select(static pair => $"{pair.From}->{pair.To}"));
        return After($"{said}set {pg} pg_upmap_items mapping to [{shown}]");
    }

    private CommandOutcome RemoveItems(CommandCall call)
    {
        var (pg, _) = RequireGroup(call);
        Pending.NewPgUpmapItems.Remove(pg);
        Pending.OldPgUpmapItems.Add(pg);
        return After($"clear {pg} pg_upmap_items mapping");
    }

    private static CommandException Refused(PgId pg, IEnumerable<int> osds, string said, string fault) => new(
        Errno.Invalid,
        $"{said}{pg} cannot be mapped to {string.Join(", ", osds.Select(static osd => $"osd.{osd}"))}: {fault}. "
        + $"'ceph pg map {pg}' says where it lies, 'ceph osd crush rule dump' what the pool's rule allows");

    private static int[] Osds(CommandCall call) => [.. call.Arguments.Strings("id").Select(OsdArguments.Id)];

    private (PgId Pg, PgPool Pool) RequireGroup(CommandCall call)
    {
        var least = Pending.NewRequireMinCompatClient ?? Pending.Current.Daemons.RequireMinCompatClient;
        if (least < Release.Luminous)
        {
            throw new CommandException(
                Errno.PermissionDenied,
                $"min_compat_client {Wire.Maps.ReleaseNames.ToName(least)} < luminous, which is required for pg-upmap. "
                + "Try 'ceph osd set-require-min-compat-client luminous' before using the new interface");
        }

        var pg = call.Arguments.Pg();
        return Pending.FindPool(pg.Pool) is { } pool && pg.Seed < pool.PgCount
            ? (pg, pool)
            : throw new CommandException(Errno.NotFound, $"pgid '{pg}' does not exist");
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

    private static CommandOutcome After(string status) => CommandOutcome.AfterCommit(CommandResult.Said(status));
}
