using System.Runtime.InteropServices;
using System.Text;

namespace MgrPlatform.Linux;

/// <summary>Small operations on files and processes that .NET has no API for.</summary>
public static class Posix
{
    public const int SignalKill = 9;
    public const int SignalUser1 = 10;

    private const int FollowNoLinks = 0x100; // AT_SYMLINK_NOFOLLOW
    private const int CurrentDirectory = -100; // AT_FDCWD

    public static uint EffectiveUser { get; } = Libc.EffectiveUser();

    /// <summary>The owner and mode of a file; null if it does not exist. By default, a symbolic link is not followed.</summary>
    public static unsafe FileStat? TryStat(string path, bool followLink = false)
    {
        var status = default(FileStatus);
        if (Libc.Statx(CurrentDirectory, path, followLink ? 0 : FollowNoLinks, FileStatus.BasicFields, &status) != 0)
        {
            return null;
        }

        return new FileStat(status.Inode, status.Blocks * 512, status.User, status.Group, status.Mode)
        {
            Version = new FileVersion(status.Inode, status.Size, status.ChangedSeconds, status.ChangedNanoseconds),
        };
    }

    /// <summary>What changes when a file, its owner or its mode changes. Follows links. The default value if there is no file.</summary>
    /// <param name="path">UTF-8, with a terminating zero.</param>
    public static unsafe FileVersion VersionOf(byte[] path)
    {
        var status = default(FileStatus);
        fixed (byte* name = &path[0])
        {
            if (Libc.Statx(CurrentDirectory, name, 0, FileStatus.BasicFields, &status) != 0)
            {
                return default;
            }
        }

        return new FileVersion(status.Inode, status.Size, status.ChangedSeconds, status.ChangedNanoseconds);
    }

    /// <summary>The file that a path names now. Follows links. The default value if there is no file.</summary>
    public static unsafe FileIdentity IdentityOf(string path)
    {
        var status = default(FileStatus);
        var exists = Libc.Statx(CurrentDirectory, path, 0, FileStatus.InodeField, &status) == 0;
        return exists ? new FileIdentity(status.Device, status.Inode) : default;
    }

    /// <summary>The path without symbolic links; null if it does not exist or its links form a loop.</summary>
    public static string? RealPath(string path)
    {
        const int MaxPathLength = 4096;
        Span<byte> resolved = stackalloc byte[MaxPathLength];
        return Libc.RealPath(path, resolved) == 0 ? null : Encoding.UTF8.GetString(resolved[..resolved.IndexOf((byte)0)]);
    }

    /// <summary>Only a read-only mount keeps this process from writing to the path.</summary>
    public static bool IsMountedReadOnly(string path)
    {
        const int Write = 2;
        const int ReadOnlyFileSystem = 30;
        return Libc.Access(path, Write) != 0 && Marshal.GetLastPInvokeError() == ReadOnlyFileSystem;
    }

    /// <summary>Creates a hard link. After a failure, the errno is the last P/Invoke error.</summary>
    public static bool TryLink(string existing, string created) => Libc.Link(existing, created) == 0;

    /// <summary>Renames a file over another, whose mode it takes. It also takes the owner, if this process may give it away.</summary>
    public static void ReplaceFile(string fresh, string path)
    {
        if (TryStat(path, followLink: true) is { IsFile: true } old && TryStat(fresh) is { } own)
        {
            using var file = File.OpenHandle(fresh);
            _ = Accounts.TryChangeOwner(file, old.Owner, old.Group);

            // Some file systems give all files one mode, and refuse to set it.
            if (own.Mode != old.Mode)
            {
                File.SetUnixFileMode(file, (UnixFileMode)(old.Mode & 0x1FF));
            }
        }

        File.Move(fresh, path, overwrite: true);
    }

    /// <summary>Whether a path is a directory or is below it. Compares the text only, so both must be normalized.</summary>
    public static bool IsWithin(string path, string directory) =>
        path == directory || directory == "/" || path.StartsWith(directory + "/", StringComparison.Ordinal);

    /// <summary>ENOSPC or EDQUOT: on Linux, .NET puts the errno into the HResult.</summary>
    public static bool IsDiskFull(Exception error) => error is IOException { HResult: 28 or 122 };

    /// <summary>The disk is full, has failed (EIO) or is read-only (EROFS).</summary>
    public static bool IsDiskUnwritable(Exception error) => IsDiskFull(error) || error is IOException { HResult: 5 or 30 };

    /// <summary>Sends a signal; a negative id names a process group. Does nothing if the process has exited.</summary>
    public static void Signal(int processId, int signal) => _ = Libc.Kill(processId, signal);

    /// <summary>Gives a process the lowest CPU priority. Does nothing if it has exited.</summary>
    public static void Defer(int processId) => _ = Libc.SetPriority(0, processId, 19);

    public readonly record struct FileIdentity(ulong Device, ulong Inode);

    public readonly record struct FileVersion(ulong Inode, ulong Size, long ChangedSeconds, uint ChangedNanoseconds);

    public readonly record struct FileStat(ulong Inode, long AllocatedBytes, uint Owner, uint Group, ushort Mode)
    {
        public FileVersion Version { get; init; }

        /// <summary>A regular file. Reading a pipe, socket or device could block.</summary>
        public bool IsFile => (Mode & 0xF000) == 0x8000;

        public bool IsDirectory => (Mode & 0xF000) == 0x4000;

        public bool IsLink => (Mode & 0xF000) == 0xA000;

        public bool IsSticky => (Mode & 0x200) != 0;

        public bool GroupMayWrite => (Mode & 0x10) != 0;

        public bool OthersMayWrite => (Mode & 0x2) != 0;
    }
}
