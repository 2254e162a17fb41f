using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>The host's users and groups. After a failure, the errno is the last P/Invoke error. Lookups are not thread-safe.</summary>
public static unsafe class Accounts
{
    /// <summary>For <see cref="TryChangeOwner"/>: keeps the file's user or group.</summary>
    public const uint Unchanged = uint.MaxValue;

    private const int SetDumpable = 4; // PR_SET_DUMPABLE

    public static UserAccount? FindUser(string name) => Copy(Libc.FindUser(name));

    public static UserAccount? FindUser(uint id) => Copy(Libc.FindUser(id));

    public static uint? FindGroup(string name)
    {
        var entry = Libc.FindGroup(name);
        return entry is null ? null : entry->Id;
    }

    public static bool TryChangeOwner(SafeFileHandle file, uint user, uint group) => Libc.ChangeOwner(file, user, group) == 0;

    /// <summary>Switches all threads of this process to another user and group.</summary>
    /// <param name="userName">The account whose supplementary groups replace the current ones; null for no such groups.</param>
    public static bool TrySwitchTo(uint user, uint group, string? userName)
    {
        var result = userName is null ? Libc.SetGroups(0, null) : Libc.JoinGroups(userName, group);
        if (result != 0 || Libc.SetGroup(group) != 0 || Libc.SetUser(user) != 0)
        {
            return false;
        }

        _ = Libc.ControlProcess(SetDumpable, 1); // Otherwise root would still own /proc/self.
        return true;
    }

    private static UserAccount? Copy(Libc.UserEntry* entry) => entry is null
        ? null
        : new UserAccount(Marshal.PtrToStringUTF8(entry->Name), entry->Id, entry->Group, Marshal.PtrToStringUTF8(entry->Home));
}
