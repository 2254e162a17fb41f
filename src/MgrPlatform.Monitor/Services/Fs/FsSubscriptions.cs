using System.Globalization;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>
/// Serves the FS map subscriptions. Managers get the whole map (<c>fsmap</c>), clients get the file system names
/// (<c>fsmap.user</c>), and MDS daemons and mounts get one file system (<c>mdsmap</c>).
/// </summary>
internal static class FsSubscriptions
{
    private const string All = "fsmap";
    private const string User = "fsmap.user";
    private const string One = "mdsmap";

    public static bool Offers(string subscription) =>
        subscription is All or User or One || subscription.StartsWith(One + ".", StringComparison.Ordinal);

    public static void Update(MonitorContext monitor, FsMap whole, MonitorSession session, SessionSubscription subscription)
    {
        switch (subscription.What)
        {
            case All when subscription.Next <= whole.Epoch:
                monitor.Deliver(session, subscription, new MFSMap(whole.Epoch, VisibleTo(session, whole)), whole.Epoch);
                break;
            case User when subscription.Next <= whole.Epoch:
                var names = VisibleTo(session, whole).Filesystems
                    .Select(static filesystem => new FilesystemName(filesystem.Id, filesystem.MdsMap.FsName))
                    .ToArray();
                monitor.Deliver(
                    session, subscription, new MFSMapUser(whole.Epoch, new FsMapUser(whole.Epoch, whole.DefaultFilesystem, names)),
                    whole.Epoch);
                break;
            case All or User:
                break;
            default:
                if (Find(whole, session, subscription.What) is { } map && subscription.Next <= map.Epoch)
                {
                    monitor.Deliver(session, subscription, new MMDSMap(monitor.Fsid, map.Epoch, map, map.FsName), map.Epoch);
                }

                break;
        }
    }

    /// <summary>Filters the map for a session. A client whose caps name specific file systems sees no others.</summary>
    public static FsMap VisibleTo(MonitorSession session, FsMap map)
    {
        if (session.Caps.Filesystems is not { Count: > 0 } names)
        {
            return map;
        }

        var visible = map.Filesystems.Where(filesystem => names.Contains(filesystem.MdsMap.FsName)).ToArray();
        var hidden = map.Filesystems.Except(visible).Select(static filesystem => filesystem.Id).ToHashSet();
        return map with
        {
            Filesystems = visible,
            MdsRoles = new SortedDictionary<ulong, int>(map.MdsRoles.Where(role => !hidden.Contains(role.Value)).ToDictionary()),
        };
    }

    private static MdsMap? Find(FsMap whole, MonitorSession session, string what)
    {
        if (session.Type != EntityType.Mds)
        {
            return FindNamed(VisibleTo(session, whole), what.Length > One.Length ? what[(One.Length + 1)..] : "")?.MdsMap;
        }

        // Find the MDS by its addresses, because it may have reconnected with a new session.
        var info = PendingFsMap.All(whole).FirstOrDefault(info => info.Addresses.Equals(session.Addresses));
        if (info is null)
        {
            return new MdsMap { Epoch = whole.Epoch, Compat = whole.Compat };
        }

        if (whole.MdsRoles.TryGetValue(info.Gid, out var fs) && fs >= 0)
        {
            return whole.Filesystems.First(filesystem => filesystem.Id == fs).MdsMap;
        }

        // A standby gets a map that contains only itself and belongs to no file system.
        return new MdsMap
        {
            Epoch = whole.StandbyEpochs.TryGetValue(info.Gid, out var epoch) ? epoch : whole.Epoch,
            Compat = whole.Compat,
            Daemons = new SortedDictionary<ulong, MdsInfo> { [info.Gid] = info },
        };
    }

    // Ceph's clients look up a name in fsmap.user, and then subscribe with the ID that they found there.
    public static Filesystem? FindNamed(FsMap map, string which)
    {
        if (which.Length == 0)
        {
            return map.Filesystems.FirstOrDefault(filesystem => filesystem.Id == map.DefaultFilesystem);
        }

        var isNumber = int.TryParse(which, NumberStyles.None, CultureInfo.InvariantCulture, out var id);
        return (isNumber ? map.Filesystems.FirstOrDefault(filesystem => filesystem.Id == id) : null)
            ?? map.Filesystems.FirstOrDefault(filesystem => filesystem.MdsMap.FsName == which);
    }
}
