using System.Buffers;
using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd.Texts;

/// <summary>The OSD map as <c>osd dump</c> prints it.</summary>
internal static class OsdMapText
{
    private const double UnitWeight = 0x10000;
    private const uint FullAffinity = 0x10000;

    public static byte[] Of(OsdMap map) => OutputBuffer.Collect(text => AppendMap(text, map));

    /// <summary>The lines of some OSDs, as <c>osd info</c> prints them.</summary>
    public static byte[] Of(OsdMap map, IEnumerable<int> osds) => OutputBuffer.Collect(text =>
    {
        foreach (var osd in osds)
        {
            AppendOsd(text, map, osd);
        }
    });

    private static void AppendMap(IBufferWriter<byte> text, OsdMap map)
    {
        var (client, daemons) = (map.Client, map.Daemons);
        text.Append($"epoch {map.Epoch}\nfsid {client.Fsid}\ncreated {client.Created}\nmodified {client.Modified}\n");
        text.Append($"flags {string.Join(',', client.Flags.ToNames())}\ncrush_version {client.CrushVersion}\n");
        text.Append($"full_ratio {Ratio(daemons.FullRatio)}\nbackfillfull_ratio {Ratio(daemons.BackfillFullRatio)}\n");
        text.Append($"nearfull_ratio {Ratio(daemons.NearFullRatio)}\n");
        text.Append($"require_min_compat_client {ReleaseNames.ToName(daemons.RequireMinCompatClient)}\n");
        text.Append($"min_compat_client {ReleaseNames.ToName(map.MinimumClient())}\n");
        text.Append($"require_osd_release {ReleaseNames.ToName(daemons.RequireOsdRelease)}\n");
        text.Append($"stretch_mode_enabled {(daemons.Stretch.Enabled ? "true" : "false")}\n");
        foreach (var id in client.Pools.Keys)
        {
            text.Append($"{PoolLine.Of(map, id)}\n");
            foreach (var line in PoolLine.Snapshots(client.Pools[id]))
            {
                text.Append($"{line}\n");
            }
        }

        text.Append($"max_osd {client.MaxOsd}\n");
        for (var osd = 0; osd < client.MaxOsd; osd++)
        {
            if (map.Exists(osd))
            {
                AppendOsd(text, map, osd);
            }
        }

        AppendExceptions(text, client);
        foreach (var (address, until) in daemons.Blocklist)
        {
            text.Append($"blocklist {address.ToAddressAndNonce()} expires {until}\n");
        }

        foreach (var (range, until) in daemons.RangeBlocklist)
        {
            text.Append($"range blocklist {range.ToString()} expires {until}\n");
        }
    }

    private static void AppendOsd(IBufferWriter<byte> text, OsdMap map, int osd)
    {
        var info = map.Daemons.Infos[osd];
        var affinity = map.PrimaryAffinityOf(osd);
        text.Append($"osd.{osd}{(map.IsUp(osd) ? " up  " : " down")}{(map.IsIn(osd) ? " in " : " out")}");
        text.Append($" weight {FormatWeight(map.WeightOf(osd))}");
        if (affinity != FullAffinity)
        {
            text.Append($" primary_affinity {NumberFormat.Number(affinity / UnitWeight)}");
        }

        text.Append($" up_from {info.UpFrom} up_thru {info.UpThru} down_at {info.DownAt}");
        text.Append($" last_clean_interval [{info.LastCleanBegin},{info.LastCleanEnd})");
        text.Append($" {map.Client.ClientAddresses[osd]} {map.Daemons.ClusterAddresses[osd]}");
        text.Append($" {string.Join(',', OsdFlagNames.ToStateNames(map.Client.OsdStates[osd]))}");
        if (map.Daemons.Uuids[osd] != Guid.Empty)
        {
            text.Append($" {map.Daemons.Uuids[osd]}");
        }

        text.Write("\n"u8);
    }

    // Nearly every OSD has the weight 1, and formatting a double is slow.
    private static string FormatWeight(long weight) => weight == UnitWeight ? "1" : NumberFormat.Number(weight / UnitWeight);

    private static void AppendExceptions(IBufferWriter<byte> text, OsdMapClientPart client)
    {
        foreach (var (pg, osds) in client.PgUpmap)
        {
            text.Append($"pg_upmap {pg} [{string.Join(',', osds)}]\n");
        }

        foreach (var (pg, pairs) in client.PgUpmapItems)
        {
            text.Append($"pg_upmap_items {pg} [");
            var separator = "";
            foreach (var pair in pairs)
            {
                text.Append($"{separator}{pair.From},{pair.To}");
                separator = ",";
            }

            text.Write("]\n"u8);
        }

        foreach (var (pg, osd) in client.PgUpmapPrimaries)
        {
            text.Append($"pg_upmap_primary {pg} {osd}\n");
        }

        foreach (var (pg, osds) in client.PgTemp)
        {
            text.Append($"pg_temp {pg} [{string.Join(',', osds.Select(Name))}]\n");
        }

        foreach (var (pg, osd) in client.PrimaryTemp)
        {
            text.Append($"primary_temp {pg} {osd}\n");
        }
    }

    private static string Name(int osd) =>
        osd == CrushMapper.NoDevice ? "NONE" : osd.ToString(CultureInfo.InvariantCulture);

    private static string Ratio(float ratio) => NumberFormat.Number(ratio);
}
