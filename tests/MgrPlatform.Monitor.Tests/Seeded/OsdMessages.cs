using System.Globalization;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Monitor.Tests.Services.Osd;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>The messages that an OSD with a given map sends to the monitors.</summary>
internal static class OsdMessages
{
    public static MOSDBoot Boot(OsdMap map, int osd, EntityAddressVector addresses) => new()
    {
        PaxosVersion = map.Epoch,
        Superblock = new OsdSuperblock
        {
            ClusterFsid = TestQuorum.Fsid,
            WhoAmI = osd,
            OsdFsid = map.Daemons.Uuids[osd] == Guid.Empty ? OsdCluster.Uuid(osd) : map.Daemons.Uuids[osd],
            CurrentEpoch = map.Epoch,
            NewestMap = map.Epoch,
        },
        ClusterAddresses = addresses,
        Metadata = new SortedDictionary<string, string> { ["hostname"] = $"h{osd / 2}" },
        Features = Features.Default,
    };

    /// <summary>An OSD exits instead of booting if its map shows it as removed or destroyed.</summary>
    public static bool CanBoot(OsdMap map, int osd) => map.Exists(osd) && !map.StateOf(osd).HasFlag(OsdState.Destroyed);

    public static MOSDMarkMeDown Stop(OsdMap map, int osd, EntityAddressVector addresses) =>
        new(map.Epoch, TestQuorum.Fsid, osd, addresses, map.Epoch, RequestAck: false, DownAndDead: true);

    public static MOSDFailure Failure(OsdMap map, int target, bool isImmediate)
    {
        var flags = isImmediate ? OsdFailureFlags.Failed | OsdFailureFlags.Immediate : OsdFailureFlags.Failed;
        return new(map.Epoch, TestQuorum.Fsid, target, map.Client.ClientAddresses[target], map.Epoch, flags, 25);
    }

    public static MOSDPGTemp PgTemp(OsdMap map, PgId pg, int[] acting) =>
        new(map.Epoch, map.Epoch, new Dictionary<PgId, int[]> { [pg] = acting }, Forced: false);

    public static bool IsMessage(string line) => line.StartsWith("osd.", StringComparison.Ordinal);

    /// <summary>Sends a line of a history such as <c>osd.5 boot</c>, unless an OSD with this map would not send it.</summary>
    public static void Send(SeededCluster cluster, OsdMap map, string line)
    {
        var words = line["osd.".Length..].Split(' ');
        var osd = Number(words[0]);
        var process = map.IsUp(osd) ? map.Client.ClientAddresses[osd].Addresses[0].Nonce : cluster.NewGlobalId();
        var session = new SeededSession(cluster, new EntityName(EntityType.Osd, words[0]), process);
        Message? message = words[1..] switch
        {
            ["boot"] => CanBoot(map, osd) && !map.IsUp(osd) ? Boot(map, osd, session.Addresses) : null,
            _ when !map.IsUp(osd) => null,
            ["stop"] => Stop(map, osd, session.Addresses),
            ["alive"] => new MOSDAlive(map.Epoch, map.Epoch),
            ["full"] => new MOSDFull(map.Epoch, map.Epoch, OsdState.NearFull),
            ["report", var target] => map.IsUp(Number(target)) ? Failure(map, Number(target), isImmediate: true) : null,
            _ => throw new ArgumentException($"'{line}' is not an OSD message"),
        };
        if (message is not null)
        {
            session.Send(message);
        }
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
