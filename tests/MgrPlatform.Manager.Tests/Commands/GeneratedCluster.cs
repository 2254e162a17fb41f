using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Tests.Pg;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Commands;

/// <summary>The OSDs of <see cref="RackMap"/> with one pool of any size, whose PGs are variations of a recorded one.</summary>
internal static class GeneratedCluster
{
    private static readonly PgMapImage Recorded = PgScene.Load("healthy").Image;
    private static readonly OsdMap Racks = RackMap.Load();

    public static int OsdCount => Racks.Client.OsdStates.Count;

    public static PgStat On(params int[] osds) =>
        Recorded.Pgs.Values.First() with { Up = osds, Acting = osds, UpPrimary = osds[0], ActingPrimary = osds[0] };

    public static PgMapSnapshot Of(int pgCount, Func<int, PgStat> statOf)
    {
        var pool = Racks.Client.Pools[RackMap.ByHost] with { PgCount = (uint)pgCount, PgpCount = (uint)pgCount, MinSize = 2 };
        var map = Racks with { Client = Racks.Client with { Pools = new Dictionary<long, PgPool> { [RackMap.ByHost] = pool } } };
        return PgMap.Restore(map, Recorded with
        {
            Pgs = Enumerable.Range(0, pgCount).ToDictionary(static seed => new PgId(RackMap.ByHost, (uint)seed), statOf),
        });
    }

    public static CommandResult Run(PgMapSnapshot map, string command) =>
        BuiltInCommands.Reply(JsonNode.Parse(command)!.AsObject(), new BuiltInContext(map, map.Stamp))!.Result!;
}
