using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>What changes in the map when an OSD starts. Pure.</summary>
internal static class OsdBoot
{
    /// <summary>Why an OSD may not get up, as the end of a sentence: it would not do what the map says. Null when it may.</summary>
    /// <param name="features">None when it does not say.</param>
    public static string? FindFault(OsdMap map, Features features, Release? release)
    {
        if (release >= Release.Pacific && release < map.Daemons.RequireOsdRelease)
        {
            return $"require_osd_release is {ReleaseNames.ToName(map.Daemons.RequireOsdRelease)}: upgrade it";
        }

        if (features == Features.None)
        {
            return null;
        }

        if (map.Daemons.RequireOsdRelease >= Release.Pacific && !features.HasFlag(Features.ServerPacific))
        {
            return "it is older than 16.2, and require_osd_release is pacific: upgrade it";
        }

        return map.Daemons.RangeBlocklist.Count > 0 && !features.HasFlag(Features.RangeBlocklist)
            ? "it does not support the blocklisted ranges in 'ceph osd blocklist ls': upgrade it"
            : null;
    }

    public static void Apply(PendingOsdMap map, MOSDBoot boot, EntityAddressVector clientAddresses, OsdMapOptions options, UTime now)
    {
        var osd = boot.Superblock.WhoAmI;
        var before = map.StateOf(osd);
        map.NewUpClient[osd] = clientAddresses;
        map.NewUpCluster[osd] = boot.ClusterAddresses;
        map.NewHeartbeatBackUp[osd] = boot.HeartbeatBackAddresses;
        map.NewHeartbeatFrontUp[osd] = boot.HeartbeatFrontAddresses;
        if (map.Current.Daemons.Uuids[osd] != boot.Superblock.OsdFsid)
        {
            map.NewUuid[osd] = boot.Superblock.OsdFsid;
        }

        ApplyHistory(map, boot.Superblock);
        map.NewExtraInfo[osd] = Lagginess(map.ExtraInfoOf(osd), boot, options, now) with { Features = boot.Features };
        var comesIn = (before.HasFlag(OsdState.AutoOut) && options.Config.Get(MonitorKeys.MarksAutoOutIn))
            || (before.HasFlag(OsdState.New) && options.Config.Get(MonitorKeys.MarksNewIn))
            || (!map.IsIn(osd) && options.Config.Get(MonitorKeys.MarksAnyIn));
        if (comesIn && !map.Forbids(osd, OsdMapFlags.NoIn, OsdState.NoIn))
        {
            map.MarkIn(osd);
        }
    }

    private static void ApplyHistory(PendingOsdMap map, OsdSuperblock superblock)
    {
        var osd = superblock.WhoAmI;
        var info = map.InfoOf(osd);
        if (superblock.NewestMap == 0 && info.UpFrom > info.LostAt)
        {
            map.NewLost[osd] = map.Current.Epoch; // A new disk under an old number: what it had is lost.
        }

        // Since when until when it served without a break before it stopped in order.
        var isNewer = superblock.Mounted > info.LastCleanBegin
            || (superblock.Mounted == info.LastCleanBegin && superblock.CleanThru > info.LastCleanEnd);
        if (superblock.Mounted > 0 && isNewer)
        {
            map.NewLastCleanInterval[osd] = (superblock.Mounted, superblock.CleanThru);
        }
    }

    // An OSD that comes back in the same start was not dead, only slow: reports about it are believed less.
    private static OsdExtraInfo Lagginess(OsdExtraInfo info, MOSDBoot boot, OsdMapOptions options, UTime now)
    {
        var weight = options.LaggyWeight;
        if (boot.BootEpoch == 0)
        {
            return info.WithLaggyShare((float)(info.LaggyShare() * (1 - weight))) with
            {
                LaggyInterval = (uint)(info.LaggyInterval * (1 - weight)),
            };
        }

        if (info.DownStamp.IsZero)
        {
            return info;
        }

        // One long outage must not make peers wait for hours when the OSD really fails.
        var longest = options.Config.Get(MonitorKeys.LaggyMaxSeconds) is > 0 and var limit ? limit : uint.MaxValue;
        var interval = Math.Min(now.Seconds > info.DownStamp.Seconds ? now.Seconds - info.DownStamp.Seconds : 0, longest);
        return info.WithLaggyShare((float)(weight + (info.LaggyShare() * (1 - weight)))) with
        {
            LaggyInterval = (uint)((interval * weight) + (info.LaggyInterval * (1 - weight))),
        };
    }
}
