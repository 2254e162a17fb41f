using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

/// <summary><c>struct statx</c>, which is the same on every architecture.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal struct FileStatus
{
    /// <summary>STATX_BASIC_STATS.</summary>
    public const uint BasicFields = 0x7FF;

    /// <summary>STATX_INO. The device is always filled in.</summary>
    public const uint InodeField = 0x100;

    [FieldOffset(20)]
    public uint User;

    [FieldOffset(24)]
    public uint Group;

    [FieldOffset(28)]
    public ushort Mode;

    [FieldOffset(32)]
    public ulong Inode;

    [FieldOffset(40)]
    public ulong Size;

    /// <summary>In units of 512 bytes.</summary>
    [FieldOffset(48)]
    public long Blocks;

    /// <summary>The time of the last status change.</summary>
    [FieldOffset(96)]
    public long ChangedSeconds;

    [FieldOffset(104)]
    public uint ChangedNanoseconds;

    /// <summary>The major and the minor number.</summary>
    [FieldOffset(136)]
    public ulong Device;

    public readonly bool IsDirectory => (Mode & 0xF000) == 0x4000;

    public readonly bool IsSameFile(FileStatus other) => Inode == other.Inode && Device == other.Device;
}
