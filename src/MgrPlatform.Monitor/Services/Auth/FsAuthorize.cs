using System.Text;
using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>Builds a client's caps for <c>fs authorize</c>, from a file system and pairs of a path and its permissions.</summary>
internal static class FsAuthorize
{
    private const string RootSquash = "root_squash";

    // The permissions in the MDS grammar, in their required order: r (read), w (write), p (layouts and quotas), s (snapshots).
    private static readonly string[] Known = ["r", "rw", "rwp", "rws", "rwps"];

    /// <param name="filesystems">The names of the existing file systems.</param>
    /// <param name="arguments">
    /// For each path: the path, its permissions and an optional <c>root_squash</c>. A final path without permissions is ignored.
    /// </param>
    /// <exception cref="CommandException">The arguments are invalid. The message is the same as Ceph's.</exception>
    public static IReadOnlyDictionary<string, string> Caps(
        IReadOnlyCollection<string> filesystems, string filesystem, IReadOnlyList<string> arguments)
    {
        var isAll = filesystem is "all" or "*";
        if (!isAll && !filesystems.Contains(filesystem))
        {
            throw new CommandException(Errno.Invalid, $"filesystem {filesystem} does not exist.");
        }

        var only = isAll ? "" : $" fsname={filesystem}";
        var mayWrite = false;
        var mds = new StringBuilder();
        for (var i = 0; i + 1 < arguments.Count; i += 2)
        {
            var path = arguments[i];
            var permissions = arguments[i + 1];
            Check(permissions);
            mayWrite |= permissions.Contains('w', StringComparison.Ordinal);
            var grant = $"allow {permissions}{only}{(path == "/" ? "" : $" path={path}")}";
            if (!Known.Contains(permissions))
            {
                var read = Known.Where(known => permissions.StartsWith(known, StringComparison.Ordinal)).Max(static known => known.Length);
                throw Unparsed($"{permissions[read..]}{only}", grant);
            }

            if (path.Length == 0)
            {
                throw Unparsed("path=", grant);
            }

            if (i + 2 < arguments.Count && arguments[i + 2] == RootSquash)
            {
                grant += " " + RootSquash;
                i++;
            }

            mds.Append(mds.Length == 0 ? "" : ", ").Append(grant);
        }

        if (mds.Length == 0)
        {
            throw Unparsed("", "");
        }

        return new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["mds"] = mds.ToString(),
            ["mon"] = "allow r" + only,
            ["osd"] = $"allow {(mayWrite ? "rw" : "r")} tag cephfs data={filesystem}",
        };
    }

    private static void Check(string permissions)
    {
        if (!permissions.StartsWith('r') || (permissions.Length > 1 && permissions[1] != 'w'))
        {
            throw new CommandException(Errno.Invalid, "Permission flags must start with 'r' or 'rw'.");
        }

        foreach (var flag in permissions.Skip(2))
        {
            if (flag is not ('p' or 's'))
            {
                throw new CommandException(Errno.Invalid, $"Unknown permission flag '{flag}'.");
            }
        }
    }

    private static CommandException Unparsed(string rest, string grant) =>
        new(Errno.Invalid, $"mds capability parse failed, stopped at '{rest}' of '{grant}'");
}
