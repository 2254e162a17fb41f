using System.Runtime.InteropServices;
using MgrPlatform.Linux;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>Implements <c>--setuser</c> and <c>--setgroup</c>.</summary>
internal static class DaemonUser
{
    /// <summary>Each is a name, a number or empty. As in Ceph, both are ignored unless the process runs as root.</summary>
    /// <exception cref="CommandLineException">There is no such account, or the kernel refuses.</exception>
    public static void SwitchTo(string user, string group)
    {
        if (user.Length + group.Length == 0 || !Environment.IsPrivilegedProcess)
        {
            return;
        }

        var isNumber = uint.TryParse(user, out var number) || user.Length == 0;
        var account = isNumber ? Accounts.FindUser(number) : Accounts.FindUser(user);
        if (account is null && !isNumber)
        {
            throw Unknown("user", user);
        }

        var userId = account?.Id ?? number;
        var groupId = group.Length > 0 ? FindGroup(group) : account?.Group ?? userId;

        // Modules inherit these variables.
        Environment.SetEnvironmentVariable("HOME", account is null ? "/" : account.Home);
        Environment.SetEnvironmentVariable("USER", account?.Name);
        Environment.SetEnvironmentVariable("LOGNAME", account?.Name);

        // Root's supplementary groups must be dropped. The account may need its own to read ceph.conf.
        if (!Accounts.TrySwitchTo(userId, groupId, account?.Name))
        {
            throw new CommandLineException($"cannot switch to {user}:{group}: {Marshal.GetLastPInvokeErrorMessage()}", ExitCode.Failure);
        }
    }

    private static uint FindGroup(string group) =>
        uint.TryParse(group, out var id) ? id : Accounts.FindGroup(group) ?? throw Unknown("group", group);

    private static CommandLineException Unknown(string kind, string name) =>
        new($"there is no {kind} '{name}' on this host; create it, or change --set{kind}", ExitCode.Failure);
}
