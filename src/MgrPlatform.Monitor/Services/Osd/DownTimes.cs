using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Measures for how long each OSD has been down and in. Peons measure it too, so that the interval also ends while the leader keeps
/// changing.
/// </summary>
internal sealed class DownTimes(OsdMapWriter writer)
{
    // The epoch of the OSD's last boot shows a peon that the OSD was up between two ticks.
    private readonly Dictionary<int, (TimeSpan Since, uint UpFrom)> _down = [];

    private FailureClock Clock => field ??= new FailureClock(() => writer.Options.DownOutInterval, _down.Clear);

    public void OnElection() => Clock.Pause(writer.Context.Elapsed);

    public void OnBoot(int osd) => _down.Remove(osd);

    /// <summary>Returns the OSDs that are down and may be marked out once they have been down for long enough.</summary>
    public List<(int Osd, TimeSpan DownFor)> Update(PendingOsdMap map)
    {
        Clock.Resume(writer.Context.Elapsed);
        var now = Clock.Read(writer.Context.Elapsed);
        var subtrees = new SortedDictionary<int, bool>();
        List<(int Osd, TimeSpan DownFor)> found = [];
        for (var osd = 0; osd < map.MaxOsd; osd++)
        {
            if (map.IsUp(osd) || !map.IsIn(osd))
            {
                _down.Remove(osd);
                continue;
            }

            // If a whole subtree is down, the cause is probably the network or the power. Its OSDs are not marked out, and each
            // gets the full interval to start when the first one returns.
            var isSubtreeDown = IsSubtreeDown(map, osd, subtrees);

            // As in Ceph, the interval also starts again when the noout flag of an OSD or its host is removed after maintenance.
            var isKeptIn = map.Forbids(osd, OsdMapFlags.NoOut, OsdState.NoOut);
            var isInMaintenance = isKeptIn && !map.Flags.HasFlag(OsdMapFlags.NoOut);
            var upFrom = map.InfoOf(osd).UpFrom;
            if (!_down.TryGetValue(osd, out var down) || down.UpFrom != upFrom || isSubtreeDown || isInMaintenance)
            {
                _down[osd] = down = (now, upFrom);
            }

            if (!isSubtreeDown && !isKeptIn)
            {
                found.Add((osd, now - down.Since));
            }
        }

        return found;
    }

    // Whether all OSDs are down below the nearest ancestor whose type is mon_osd_down_out_subtree_limit or higher.
    private bool IsSubtreeDown(PendingOsdMap map, int osd, SortedDictionary<int, bool> known)
    {
        var crush = map.Crush;
        if (crush.FindType(writer.Options.DownOutSubtreeLimit) is not (> 0 and var limit)
            || crush.AncestorsOf(osd).FirstOrDefault(bucket => bucket.Type >= limit) is not { } subtree)
        {
            return false;
        }

        if (!known.TryGetValue(subtree.Id, out var isDown))
        {
            known[subtree.Id] = isDown = crush.DevicesBelow(subtree.Id).All(below => !map.IsUp(below));
        }

        return isDown;
    }
}
