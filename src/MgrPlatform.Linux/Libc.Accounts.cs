using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

// Users and groups.
internal static unsafe partial class Libc
{
    [LibraryImport(Library, EntryPoint = "geteuid")]
    public static partial uint EffectiveUser();

    [LibraryImport(Library, EntryPoint = "getegid")]
    public static partial uint EffectiveGroup();

    [LibraryImport(Library, EntryPoint = "getpwnam", StringMarshalling = StringMarshalling.Utf8)]
    public static partial UserEntry* FindUser(string name);

    [LibraryImport(Library, EntryPoint = "getpwuid")]
    public static partial UserEntry* FindUser(uint id);

    [LibraryImport(Library, EntryPoint = "getgrnam", StringMarshalling = StringMarshalling.Utf8)]
    public static partial GroupEntry* FindGroup(string name);

    [LibraryImport(Library, EntryPoint = "initgroups", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    public static partial int JoinGroups(string user, uint group);

    [LibraryImport(Library, EntryPoint = "setgroups", SetLastError = true)]
    public static partial int SetGroups(nuint count, uint* groups);

    [LibraryImport(Library, EntryPoint = "setgid", SetLastError = true)]
    public static partial int SetGroup(uint id);

    [LibraryImport(Library, EntryPoint = "setuid", SetLastError = true)]
    public static partial int SetUser(uint id);

    /// <summary>The first fields of <c>struct passwd</c>.</summary>
    public readonly record struct UserEntry(nint Name, nint Password, uint Id, uint Group, nint Comment, nint Home);

    /// <summary>The first fields of <c>struct group</c>.</summary>
    public readonly record struct GroupEntry(nint Name, nint Password, uint Id);
}
