using System.Runtime.InteropServices;
using System.Text;

namespace MgrPlatform.Modules.Sandbox.Kernel;

/// <summary>
/// An O_PATH descriptor, so that a check and a change apply to the same file whatever happens to its name. Paths here have one
/// character for each byte, because a file name need not be UTF-8. A failure throws a Win32Exception with the errno.
/// </summary>
internal sealed unsafe class PinnedFile : IDisposable
{
    public const int CurrentDirectory = -100, NoFollow = 0x100, EmptyPath = 0x1000, MaxPathBytes = 4096;

    private const int PathOnly = 0x200000;
    private const uint BasicStatus = 0x7FF;

    private readonly int _descriptor;

    private PinnedFile(int descriptor) => _descriptor = descriptor;

    /// <summary>A path for the calls that do not accept an O_PATH descriptor. For a symbolic link, it names the link itself.</summary>
    public byte[] ProcPath => ToBytes($"/proc/self/fd/{_descriptor}");

    private static int OpenNoFollow => RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x8000 : 0x20000;

    public static byte[] ToBytes(string text) => Encoding.Latin1.GetBytes(text + '\0');

    public static PinnedFile Open(string path, bool followsLink = true, PinnedFile? directory = null)
    {
        var flags = PathOnly | Libc.CloseOnExec | (followsLink ? 0 : OpenNoFollow);
        fixed (byte* name = ToBytes(path))
        {
            var descriptor = Libc.Call(SystemCall.OpenAt, directory?._descriptor ?? CurrentDirectory, (nint)name, flags);
            return new PinnedFile(Libc.Check(descriptor, "openat"));
        }
    }

    public PinnedFile Duplicate() => Open($"/proc/self/fd/{_descriptor}");

    /// <summary>The absolute path without symbolic links.</summary>
    public string ReadPath()
    {
        var buffer = stackalloc byte[MaxPathBytes];
        fixed (byte* link = ProcPath)
        {
            var length = Libc.Call(SystemCall.ReadLinkAt, CurrentDirectory, (nint)link, (nint)buffer, MaxPathBytes);
            return Encoding.Latin1.GetString(buffer, Libc.Check(length, "readlinkat"));
        }
    }

    public Status ReadStatus()
    {
        var status = default(Status);
        Libc.Check(Libc.Statx(_descriptor, "", EmptyPath, BasicStatus, &status), "statx");
        return status;
    }

    public void Dispose() => Libc.Close(_descriptor);

    /// <summary><c>struct statx</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    public struct Status
    {
        [FieldOffset(20)]
        public uint User;

        [FieldOffset(24)]
        public uint Group;

        [FieldOffset(28)]
        public ushort Mode;

        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(136)]
        public ulong Device;

        public readonly bool IsDirectory => (Mode & 0xF000) == 0x4000;

        public readonly bool IsSameFile(Status other) => Inode == other.Inode && Device == other.Device;
    }
}
