using System.Runtime.InteropServices;

namespace MgrPlatform.Cli.AsCeph;

/// <summary><c>--setuser</c> and <c>--setgroup</c>. The C library changes all threads of the process.</summary>
internal static unsafe partial class DaemonUser
{
    private const int SetDumpable = 4; // PR_SET_DUMPABLE

    /// <summary>Each by name or number, empty for no change. As in Ceph, who is not root stays who he is.</summary>
    /// <exception cref="CommandLineException">There is no such account, or the kernel refuses.</exception>
    public static void SwitchTo(string user, string group)
    {
        if (user.Length + group.Length == 0 || !Environment.IsPrivilegedProcess)
        {
            return;
        }

        var isNumber = uint.TryParse(user, out var userId) || user.Length == 0;
        var account = isNumber ? FindUser(userId) : FindUser(user);
        userId = account is not null ? account->Id : isNumber ? userId : throw Unknown("user", user);
        if (!uint.TryParse(group, out var groupId))
        {
            var found = group.Length > 0 ? FindGroup(group) : null;
            groupId = found is not null ? found->Id
                : group.Length > 0 ? throw Unknown("group", group)
                : account is not null ? account->Group : userId;
        }

        // Modules inherit them.
        var name = account is null ? null : Marshal.PtrToStringUTF8(account->Name);
        Environment.SetEnvironmentVariable("HOME", account is null ? "/" : Marshal.PtrToStringUTF8(account->Home));
        Environment.SetEnvironmentVariable("USER", name);
        Environment.SetEnvironmentVariable("LOGNAME", name);

        // Root's other groups must go; the account's may be what lets it read ceph.conf.
        if ((name is null ? SetGroups(0, null) : JoinGroups(name, groupId)) != 0 || SetGroup(groupId) != 0 || SetUser(userId) != 0)
        {
            throw new CommandLineException($"cannot switch to {user}:{group}: {Marshal.GetLastPInvokeErrorMessage()}", ExitCode.Failure);
        }

        _ = Control(SetDumpable, 1); // Else /proc/self stays root's.
    }

    private static CommandLineException Unknown(string kind, string name) =>
        new($"there is no {kind} '{name}' on this host; create it, or change --set{kind}", ExitCode.Failure);

    [LibraryImport("libc", EntryPoint = "getpwnam", StringMarshalling = StringMarshalling.Utf8)]
    private static partial UserEntry* FindUser(string name);

    [LibraryImport("libc", EntryPoint = "getpwuid")]
    private static partial UserEntry* FindUser(uint id);

    [LibraryImport("libc", EntryPoint = "getgrnam", StringMarshalling = StringMarshalling.Utf8)]
    private static partial GroupEntry* FindGroup(string name);

    [LibraryImport("libc", EntryPoint = "initgroups", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int JoinGroups(string user, uint group);

    [LibraryImport("libc", EntryPoint = "setgroups", SetLastError = true)]
    private static partial int SetGroups(nuint count, uint* groups);

    [LibraryImport("libc", EntryPoint = "setgid", SetLastError = true)]
    private static partial int SetGroup(uint id);

    [LibraryImport("libc", EntryPoint = "setuid", SetLastError = true)]
    private static partial int SetUser(uint id);

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nuint value);

    /// <summary>The beginning of struct passwd.</summary>
    private readonly record struct UserEntry(nint Name, nint Password, uint Id, uint Group, nint Comment, nint Home);

    /// <summary>The beginning of struct group.</summary>
    private readonly record struct GroupEntry(nint Name, nint Password, uint Id);
}
