using System.Runtime.InteropServices;
using System.Runtime.InteropServices.Marshalling;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

// Files, directories and descriptors.
internal static unsafe partial class Libc
{
    public const int ReadOnly = 0; // O_RDONLY
    public const int NonBlocking = 0x800; // O_NONBLOCK
    public const int CloseOnExec = 0x80000; // O_CLOEXEC
    public const int PathOnly = 0x200000; // O_PATH

    public const short Readable = 1; // POLLIN
    public const short HungUp = 0x10; // POLLHUP

    public static int NoFollow => RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x8000 : 0x20000; // O_NOFOLLOW

    [LibraryImport(Library, EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    public static partial int Open(string path, int flags);

    [LibraryImport(Library, EntryPoint = "close")]
    public static partial void Close(int descriptor);

    [LibraryImport(Library, EntryPoint = "read")]
    public static partial nint Read(int descriptor, Span<byte> buffer, nint length);

    public static nint Read(SafeFileHandle file, Span<byte> buffer)
    {
        var isReferenced = false;
        file.DangerousAddRef(ref isReferenced);
        try
        {
            return Read((int)file.DangerousGetHandle(), buffer, buffer.Length);
        }
        finally
        {
            file.DangerousRelease();
        }
    }

    [LibraryImport(Library, EntryPoint = "dup2")]
    public static partial int Duplicate(int descriptor, int target);

    [LibraryImport(Library, EntryPoint = "fcntl", SetLastError = true)]
    public static partial int ControlFile(SafeFileHandle file, int command, nint argument);

    [LibraryImport(Library, EntryPoint = "fsync", SetLastError = true)]
    public static partial int Sync(SafeFileHandle file);

    [LibraryImport(Library, EntryPoint = "fdatasync", SetLastError = true)]
    public static partial int SyncData(SafeFileHandle file);

    [LibraryImport(Library, EntryPoint = "fchown", SetLastError = true)]
    public static partial int ChangeOwner(SafeFileHandle file, uint user, uint group);

    [LibraryImport(Library, EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    public static partial int Link(string existing, string created);

    [LibraryImport(Library, EntryPoint = "mkfifo", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int MakeFifo(string path, uint mode);

    /// <param name="resolved">At least PATH_MAX bytes.</param>
    [LibraryImport(Library, EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint RealPath(string path, Span<byte> resolved);

    [LibraryImport(Library, EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    public static partial int Access(string path, int mode);

    [LibraryImport(Library, EntryPoint = "readlink", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint ReadLink(string path, Span<byte> buffer, nint length);

    [LibraryImport(Library, EntryPoint = "statx", SetLastError = true)]
    public static partial int Statx(int directory, byte* path, int flags, uint mask, FileStatus* status);

    public static int Statx(int directory, string path, int flags, uint mask, FileStatus* status)
    {
        scoped Utf8StringMarshaller.ManagedToUnmanagedIn utf8 = new();
        try
        {
            utf8.FromManaged(path, stackalloc byte[Utf8StringMarshaller.ManagedToUnmanagedIn.BufferSize]);
            return Statx(directory, utf8.ToUnmanaged(), flags, mask, status);
        }
        finally
        {
            utf8.Free();
        }
    }

    [LibraryImport(Library, EntryPoint = "statfs")]
    public static partial int Statfs(ReadOnlySpan<byte> path, Span<byte> status);

    [LibraryImport(Library, EntryPoint = "opendir", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint OpenDirectory(string path);

    [LibraryImport(Library, EntryPoint = "readdir")]
    public static partial nint ReadDirectory(nint stream);

    [LibraryImport(Library, EntryPoint = "closedir")]
    public static partial int CloseDirectory(nint stream);

    [LibraryImport(Library, EntryPoint = "inotify_init1")]
    public static partial int CreateInotify(int flags);

    [LibraryImport(Library, EntryPoint = "inotify_add_watch")]
    public static partial int AddWatch(SafeFileHandle inotify, ReadOnlySpan<byte> path, uint mask);

    [LibraryImport(Library, EntryPoint = "epoll_create1", SetLastError = true)]
    public static partial int CreateEpoll(int flags);

    [LibraryImport(Library, EntryPoint = "epoll_ctl")]
    public static partial int ControlEpoll(SafeFileHandle epoll, int operation, SafeHandle descriptor, ReadOnlySpan<byte> wanted);

    [LibraryImport(Library, EntryPoint = "epoll_wait")]
    public static partial int WaitForEpoll(SafeFileHandle epoll, Span<byte> events, int capacity, int milliseconds);

    [LibraryImport(Library, EntryPoint = "poll", SetLastError = true)]
    public static partial int Poll(PollEntry* entries, nint count, int milliseconds);

    [LibraryImport(Library, EntryPoint = "eventfd", SetLastError = true)]
    public static partial int EventFd(uint initial, int flags);

    [LibraryImport(Library, EntryPoint = "eventfd_read")]
    public static partial int ReadEvent(int descriptor, out ulong count);

    /// <summary><c>struct pollfd</c>. A negative descriptor is skipped.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct PollEntry(int descriptor)
    {
        public int Descriptor = descriptor;
        public short Wanted = Readable;
        public short Events = 0;
    }
}
