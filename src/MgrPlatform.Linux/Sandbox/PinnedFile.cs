using System.Text;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>
/// An O_PATH descriptor, so that a check and a change apply to the same file whatever happens to its name. Paths here have one
/// character for each byte, because a file name need not be UTF-8. A failure throws a Win32Exception with the errno.
/// </summary>
internal sealed unsafe class PinnedFile : IDisposable
{
    public const int CurrentDirectory = -100, NoFollow = 0x100, EmptyPath = 0x1000, MaxPathBytes = 4096;

    private readonly int _descriptor;

    private PinnedFile(int descriptor) => _descriptor = descriptor;

    /// <summary>A path for the calls that do not accept an O_PATH descriptor. For a symbolic link, it names the link itself.</summary>
    public byte[] ProcPath => ToBytes($"/proc/self/fd/{_descriptor}");

    public static byte[] ToBytes(string text) => Encoding.Latin1.GetBytes(text + '\0');

    public static PinnedFile Open(string path, bool followsLink = true, PinnedFile? directory = null)
    {
        var flags = Libc.PathOnly | Libc.CloseOnExec | (followsLink ? 0 : Libc.NoFollow);
        fixed (byte* name = ToBytes(path))
        {
            var descriptor = Libc.Call(SystemCall.OpenAt, directory?._descriptor ?? CurrentDirectory, (nint)name, flags);
            return new PinnedFile(SandboxError.Check(descriptor, "openat"));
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
            return Encoding.Latin1.GetString(buffer, SandboxError.Check(length, "readlinkat"));
        }
    }

    public FileStatus ReadStatus()
    {
        var status = default(FileStatus);
        SandboxError.Check(Libc.Statx(_descriptor, "", EmptyPath, FileStatus.BasicFields, &status), "statx");
        return status;
    }

    public void Dispose() => Libc.Close(_descriptor);
}
