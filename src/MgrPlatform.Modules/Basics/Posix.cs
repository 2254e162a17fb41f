using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace MgrPlatform.Modules.Basics;

/// <summary>The few C library calls that have no .NET equivalent.</summary>
internal static partial class Posix
{
    private const int FollowNoLinks = 0x100; // AT_SYMLINK_NOFOLLOW
    private const int CurrentDirectory = -100; // AT_FDCWD
    private const uint BasicStats = 0x7ff; // STATX_BASIC_STATS
    private const int StatxLength = 256;

    public const int SignalKill = 9;
    public const int SignalUser1 = 10;

    public static uint EffectiveUser { get; } = GetEffectiveUser();

    /// <summary>Owner and mode of a file, of a link itself unless it is to be followed; null when there is none.</summary>
    public static FileStat? TryStat(string path, bool followLink = false)
    {
        Span<byte> buffer = stackalloc byte[StatxLength];
        if (Statx(CurrentDirectory, path, followLink ? 0 : FollowNoLinks, BasicStats, ref MemoryMarshal.GetReference(buffer)) != 0)
        {
            return null;
        }

        // struct statx is the same on every architecture: uid at 20, gid at 24, mode at 28, inode at 32, blocks of 512 bytes at 48.
        return new FileStat(
            BinaryPrimitives.ReadUInt64LittleEndian(buffer[32..]),
            BinaryPrimitives.ReadInt64LittleEndian(buffer[48..]) * 512,
            BinaryPrimitives.ReadUInt32LittleEndian(buffer[20..]),
            BinaryPrimitives.ReadUInt32LittleEndian(buffer[24..]),
            BinaryPrimitives.ReadUInt16LittleEndian(buffer[28..]));
    }

    /// <summary>What changes when a file, its owner or its mode changes. Follows links. The default value if there is no file.</summary>
    /// <param name="path">UTF-8, with a terminating zero.</param>
    public static FileVersion VersionOf(byte[] path)
    {
        Span<byte> buffer = stackalloc byte[StatxLength];
        if (Statx(CurrentDirectory, in path[0], 0, BasicStats, ref MemoryMarshal.GetReference(buffer)) != 0)
        {
            return default;
        }

        // The inode is at 32, the size at 40, and the time of the last status change at 96.
        return new FileVersion(
            MemoryMarshal.Read<ulong>(buffer[32..]),
            MemoryMarshal.Read<ulong>(buffer[40..]),
            MemoryMarshal.Read<long>(buffer[96..]),
            MemoryMarshal.Read<uint>(buffer[104..]));
    }

    /// <summary>ENOSPC or EDQUOT: on Linux, .NET puts the errno into the HResult.</summary>
    public static bool IsDiskFull(Exception error) => error is IOException { HResult: 28 or 122 };

    /// <summary>Sends a signal; a negative id names a process group. Nothing happens when it is gone.</summary>
    public static void Signal(int processId, int signal) => _ = Kill(processId, signal);

    /// <summary>Gives a process the lowest CPU priority. Does nothing if it has exited.</summary>
    public static void Defer(int processId) => _ = SetPriority(0, processId, 19);

    [LibraryImport("libc", EntryPoint = "setpriority")]
    private static partial int SetPriority(int which, int processId, int niceness);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint mask, ref byte buffer);

    [LibraryImport("libc", EntryPoint = "statx")]
    private static partial int Statx(int directory, in byte path, int flags, uint mask, ref byte buffer);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int processId, int signal);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetEffectiveUser();

    public readonly record struct FileVersion(ulong Inode, ulong Size, long ChangedSeconds, uint ChangedNanoseconds);

    public readonly record struct FileStat(ulong Inode, long AllocatedBytes, uint Owner, uint Group, ushort Mode)
    {
        /// <summary>A file of bytes: no folder, and no pipe, socket or device, which a reader may wait for.</summary>
        public bool IsFile => (Mode & 0xF000) == 0x8000;

        public bool IsDirectory => (Mode & 0xF000) == 0x4000;

        public bool IsLink => (Mode & 0xF000) == 0xA000;

        public bool IsSticky => (Mode & 0x200) != 0;

        public bool GroupMayWrite => (Mode & 0x10) != 0;

        public bool OthersMayWrite => (Mode & 0x2) != 0;
    }
}
