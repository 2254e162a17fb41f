using MgrPlatform.Commands;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Commands;

/// <summary>Scrub, deep-scrub and repair of a PG, an OSD or a pool, sent as messages to the primary OSDs.</summary>
internal static class ScrubCommands
{
    public static BuiltInReply OfPg(CommandCall call, BuiltInContext context)
    {
        var what = LastWord(call);
        var text = call.Arguments.Find("pgid") ?? "";
        if (!PgId.TryParse(text, out var id))
        {
            return BuiltInReply.Refuse(Errno.Invalid, $"invalid pgid '{text}'");
        }

        var shards = new PrimaryShards(context.Map.OsdMap);
        if (!shards.Exists(id))
        {
            return BuiltInReply.Refuse(Errno.NotFound, $"pg {id} does not exist");
        }

        var (primary, group) = shards.Of(id);
        if (primary == -1)
        {
            return BuiltInReply.Refuse(Errno.TryAgain, $"pg {id} has no primary osd");
        }

        if (!context.IsConnected(primary))
        {
            return BuiltInReply.Refuse(Errno.TryAgain, $"pg {id} primary osd.{primary} is not currently connected");
        }

        return Instruct(
            [Order(context, primary, [group], what)],
            $"instructing pg {PrimaryShards.Text(group)} on osd.{primary} to {what}");
    }

    public static BuiltInReply OfOsd(CommandCall call, BuiltInContext context)
    {
        var what = LastWord(call);
        var map = context.Map.OsdMap;
        var who = call.Arguments.Find("who") ?? "";
        SortedSet<int> osds;
        if (who is "*" or "all" or "any")
        {
            osds = [.. Enumerable.Range(0, map.Client.OsdStates.Count).Where(map.IsUp)];
        }
        else if (OsdIds.Parse(who, out var complaint) is not { } osd)
        {
            return BuiltInReply.Refuse(Errno.Invalid, $"{complaint}invalid osd '{who}'");
        }
        else if (!map.IsUp(osd))
        {
            return BuiltInReply.Refuse(Errno.TryAgain, $"osd.{osd} is not up");
        }
        else
        {
            osds = [osd];
        }

        var connected = osds.Where(context.IsConnected).ToArray();
        if (connected.Length == 0 && osds.Count > 0)
        {
            // Ceph prints this message but still returns 0.
            return BuiltInReply.Text("", $"failed to instruct osd(s) {OsdIds.Join(osds)} to {what} (not connected)");
        }

        var shards = new PrimaryShards(map);
        var led = context.Map.PgInfos
            .Select(group => shards.Of(group.Key))
            .ToLookup(static shard => shard.Primary, static shard => shard.Pg);
        var lost = osds.Except(connected).ToArray();
        return Instruct(
            [.. connected.Select(osd => Order(context, osd, [.. led[osd]], what))],
            $"instructed osd(s) {OsdIds.Join(connected)} to {what}"
            + (lost.Length > 0 ? $"; osd(s) {OsdIds.Join(lost)} were not connected" : ""));
    }

    public static BuiltInReply OfPool(CommandCall call, BuiltInContext context)
    {
        var groups = new List<PgId>();
        if (PoolNames.AddPools(call, context, groups) is { } refusal)
        {
            return refusal;
        }

        var shards = new PrimaryShards(context.Map.OsdMap);
        var byPrimary = groups.Select(shards.Of).Where(static shard => shard.Primary >= 0)
            .ToLookup(static shard => shard.Primary, static shard => shard.Pg);
        var orders = new List<BuiltInEffect>();
        foreach (var led in byPrimary.OrderBy(static group => group.Key))
        {
            if (!context.IsConnected(led.Key))
            {
                return new BuiltInReply(CommandResult.Failure(Errno.TryAgain, $"osd.{led.Key} is not currently connected"), orders);
            }

            orders.Add(Order(context, led.Key, [.. led], LastWord(call)));
        }

        return Instruct(orders, "");
    }

    private static BuiltInReply Instruct(IReadOnlyList<BuiltInEffect> orders, string status) =>
        new(CommandResult.Success("", status), orders);

    private static BuiltInEffect.Send Order(BuiltInContext context, int osd, IReadOnlyList<ShardedPgId> groups, string what) => new(
        osd,
        new MOSDScrub2(
            context.Map.OsdMap.Client.Fsid, context.Map.OsdMap.Epoch, groups, Repair: what == "repair", Deep: what == "deep-scrub"));

    private static string LastWord(CommandCall call) => call.Prefix[(call.Prefix.LastIndexOf(' ') + 1)..];
}
