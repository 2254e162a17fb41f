using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>
/// Finds the file systems that a command changes, from the names of its declared arguments. A new command therefore needs no check of
/// its own. If it has none of these arguments, it needs a grant for all file systems.
/// </summary>
internal static class FsTargets
{
    private const string AllFilesystems = "";

    private static readonly string[] NameArguments = ["fs_name", "fs1_name", "fs2_name", "vol_name"];
    private static readonly string[] DaemonArguments = ["role", "role_or_gid", "gid"];

    // These change no existing file system, and Ceph allows them to every key that may write.
    private static readonly string[] Defaults = ["fs flag set", "mds compat rm_compat", "mds compat rm_incompat"];

    /// <summary>The file systems that the call names, whether they exist or not.</summary>
    public static string[] Named(CommandDeclaration command, CommandArguments arguments) =>
        [.. Declared(command, NameArguments).Select(argument => arguments.String(argument, AllFilesystems))];

    /// <param name="map">The map that the handler will change.</param>
    public static string[] Changed(CommandDeclaration command, CommandArguments arguments, FsMap map)
    {
        var owners = Declared(command, DaemonArguments).Select(argument => OwnerOf(argument, arguments, map));
        string[] targets = [.. Named(command, arguments), .. owners.OfType<string>()];
        var hasTarget = Declared(command, [.. NameArguments, .. DaemonArguments]).Any();
        return hasTarget || Defaults.Contains(arguments.Prefix) ? targets : [AllFilesystems];
    }

    private static IEnumerable<string> Declared(CommandDeclaration command, string[] names) =>
        command.DeclaredArguments().Select(static argument => argument.Name).Intersect(names);

    /// <returns>Null if the role or daemon does not exist. The handler reports that, and changes nothing.</returns>
    private static string? OwnerOf(string argument, CommandArguments arguments, FsMap map)
    {
        if (argument == "role")
        {
            return PendingFsMap.ParseRole(map, arguments.String(argument))?.Filesystem.MdsMap.FsName;
        }

        var daemon = argument == "gid"
            ? PendingFsMap.Find(map, (ulong)arguments.Integer(argument))
            : PendingFsMap.Resolve(map, arguments.String(argument));
        if (daemon is null)
        {
            return null;
        }

        // Every file system relies on a standby.
        var owner = map.Filesystems.FirstOrDefault(filesystem => filesystem.MdsMap.Daemons.ContainsKey(daemon.Gid));
        return owner?.MdsMap.FsName ?? AllFilesystems;
    }
}
