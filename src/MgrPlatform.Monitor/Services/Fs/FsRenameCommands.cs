using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary><c>fs rename</c> and <c>fs swap</c>. The pools' tags change in the same proposal as the names.</summary>
internal static class FsRenameCommands
{
    public static CommandOutcome Rename(FsWriter writer, CommandCall call)
    {
        var release = writer.Release;
        ReleaseRequirement.Check(release, Release.Quincy, "'fs rename'");
        if (!writer.CanChangeOsdMap)
        {
            return CommandOutcome.Retry;
        }

        var name = call.Arguments.String("fs_name");
        var newName = call.Arguments.String("new_fs_name");
        var isTaken = writer.Pending.Find(newName) is not null;
        if (isTaken && writer.Pending.Find(name) is null)
        {
            return CommandOutcome.AfterCommit($"file system '{name}' does not exist, but '{newName}' does; assuming that it was renamed");
        }

        var filesystem = FsChangeCommands.Find(writer.Pending, call);
        Refuse.If(isTaken, Errno.Invalid, $"a file system named '{newName}' already exists");
        Refuse.If(
            newName.Length == 0 || !newName.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.'),
            Errno.Invalid,
            $"'{newName}' is not a valid file system name; use letters, digits, '-', '_' and '.'");
        // Releases before Squid can rename a file system while it is online.
        CheckRenamable(filesystem, call, mustBeOffline: release >= Release.Squid);
        SetName(writer, filesystem, newName);
        return CommandOutcome.AfterCommit($"renamed file system '{name}' to '{newName}'; authorize its clients for the new name");
    }

    public static CommandOutcome Swap(FsWriter writer, CommandCall call)
    {
        ReleaseRequirement.Check(writer.Release, Release.Reef, "'fs swap'");
        if (!writer.CanChangeOsdMap)
        {
            return CommandOutcome.Retry;
        }

        var first = FsChangeCommands.Find(writer.Pending, call, "fs1_name");
        var second = FsChangeCommands.Find(writer.Pending, call, "fs2_name");
        var firstName = first.MdsMap.FsName;
        var secondName = second.MdsMap.FsName;
        var ids = (call.Arguments.Integer("fs1_id"), call.Arguments.Integer("fs2_id"));
        var swapsIds = FsSettings.IsTrue(call.Arguments.String("swap_fscids"));
        Refuse.If(first.Id == second.Id, Errno.Invalid, $"cannot swap file system '{firstName}' with itself");
        if (ids == (second.Id, first.Id))
        {
            return CommandOutcome.AfterCommit("the IDs are the other way around; assuming that the file systems were swapped");
        }

        Refuse.If(ids != (first.Id, second.Id), Errno.Invalid, $"wrong ID: '{firstName}' has {first.Id}, and '{secondName}' {second.Id}");
        CheckRenamable(first, call, mustBeOffline: true);
        CheckRenamable(second, call, mustBeOffline: true);
        SetName(writer, first, secondName);
        SetName(writer, second, firstName);
        if (swapsIds)
        {
            SwapIds(writer.Pending, first.Id, second.Id);
        }

        return CommandOutcome.AfterCommit($"swapped the {(swapsIds ? "names and IDs" : "names")} of '{firstName}' and '{secondName}'");
    }

    private static void CheckRenamable(Filesystem filesystem, CommandCall call, bool mustBeOffline)
    {
        var map = filesystem.MdsMap;
        var name = filesystem.MdsMap.FsName;
        Refuse.If(filesystem.MirrorInfo.Mirrored, Errno.PermissionDenied, $"file system '{name}' is mirrored; disable mirroring first");
        Refuse.If(
            !call.Arguments.Flag("yes_i_really_mean_it"),
            Errno.PermissionDenied,
            $"clients whose capabilities name '{name}' will lose access to its data; pass --yes-i-really-mean-it to continue");
        if (mustBeOffline)
        {
            Refuse.If(map.Daemons.Count > 0, Errno.PermissionDenied, $"file system '{name}' is online; run 'ceph fs fail {name}' first");
            Refuse.If(
                !map.Flags.HasFlag(MdsMapFlags.RefuseClientSession),
                Errno.PermissionDenied,
                $"file system '{name}' accepts clients; run 'ceph fs set {name} refuse_client_session true' first");
        }
    }

    private static void SetName(FsWriter writer, Filesystem filesystem, string name)
    {
        foreach (var pool in filesystem.MdsMap.DataPools)
        {
            Tag(pool, "data");
        }

        Tag(filesystem.MdsMap.MetadataPool, "metadata");
        writer.Pending.ChangeFilesystem(filesystem.Id, map => map with { FsName = name });

        // A file system from an old cluster can list a pool that was deleted.
        void Tag(long pool, string key)
        {
            if (writer.PendingOsdMap.FindPool(pool) is not null)
            {
                FsPools.Tag(writer, pool, key, name);
            }
        }
    }

    // Neither file system has a daemon, so no entry of MdsRoles refers to these IDs.
    private static void SwapIds(PendingFsMap pending, int first, int second)
    {
        Filesystem[] swapped = [pending.Find(first)! with { Id = second }, pending.Find(second)! with { Id = first }];
        var others = pending.Map.Filesystems.Where(filesystem => filesystem.Id != first && filesystem.Id != second);
        pending.Change(map => map with { Filesystems = [.. others.Concat(swapped).OrderBy(static filesystem => filesystem.Id)] });
    }
}
