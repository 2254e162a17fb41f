using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands for a stuck or lost PG: <c>pg repeer</c> and <c>osd force-create-pg</c>.</summary>
internal static class PgRepairCommands
{
    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer) => new CommandHandlers()
        .Write("pg repeer", call => Repeer(writer.Pending, writer.Pending.Pg(call.Arguments)))
        .Write("osd force-create-pg", call => Create(writer, call))
        .Commands;

    /// <summary>
    /// Forces peering by setting a <c>pg_temp</c> that differs from the acting set. The primary then requests the right one.
    /// </summary>
    private static CommandOutcome Repeer(PendingOsdMap map, PgId pg)
    {
        var place = new PgMapper(map.Preview()).Map(pg);
        Refuse.If(place.ActingPrimary < 0, Errno.TryAgain, "pg currently has no primary");
        var pool = map.FindPool(pg.Pool)!;
        var other = DifferentActingSet(map, pool, place);
        Refuse.If(other.SequenceEqual(place.Acting), Errno.TryAgain, "not enough up OSDs in the cluster to force repeer");
        map.NewPgTemp[pg] = pool.ToPgTemp(other);
        return CommandOutcome.AfterCommit("");
    }

    private static int[] DifferentActingSet(PendingOsdMap map, PgPool pool, PgPlacement place)
    {
        var primary = place.ActingPrimary;
        if (pool.Type == PoolType.Erasure)
        {
            // Each shard must keep its position.
            return [.. place.Acting.Select(osd => osd == primary ? osd : CrushMapper.NoDevice)];
        }

        if (place.Acting.Count > 1)
        {
            return [primary];
        }

        return [primary, .. Enumerable.Range(0, map.MaxOsd).Where(osd => osd != primary && map.IsUp(osd)).Take(1)];
    }

    private static CommandOutcome Create(OsdMapWriter writer, CommandCall call)
    {
        var map = writer.Pending;
        var pg = map.Pg(call.Arguments);
        Refuse.If(
            !call.Arguments.Flag("yes_i_really_mean_it"),
            Errno.PermissionDenied,
            $"This recreates PG {pg} empty and permanently discards all its objects. If no copy is left, pass --yes-i-really-mean-it");
        if (writer.PendingCreations.Contains(pg))
        {
            return CommandOutcome.AfterCommit($"pg {pg} already creating");
        }

        var pool = map.FindPool(pg.Pool)!;
        map.NewPools[pg.Pool] = pool with { Flags = pool.Flags | PoolFlags.Creating };
        writer.PendingCreations.Order(pg.Pool, pg.Seed, pg.Seed + 1, new PgCreation(map.Epoch, writer.Context.Now));
        return CommandOutcome.AfterCommit($"pg {pg} now creating, ok");
    }
}
