using System.ComponentModel;
using System.Runtime.InteropServices;

namespace MgrPlatform.Modules.Sandbox.Kernel;

/// <summary>The functions of the C library that confine, start and supervise a process.</summary>
internal static unsafe partial class Libc
{
    public const int CloseOnExec = 0x80000;
    public const int NonBlocking = 0x800;
    public const int Interrupted = 4;
    public const short Readable = 1, HungUp = 0x10;

    // Before glibc 2.34, libc does not have the thread functions. Later versions keep this library and forward to libc.
    private const string Threads = "libpthread.so.0";

    /// <summary>Returns a call's result, or throws for a negative one.</summary>
    public static int Check(long result, string what) => result >= 0 ? (int)result : throw Failure(Marshal.GetLastPInvokeError(), what);

    public static Win32Exception Failure(int errno, string what) =>
        new(errno, $"cannot set up the sandbox: {what} failed: {Marshal.GetPInvokeErrorMessage(errno)}");

    public static nint Call(SystemCall call, nint first = 0, nint second = 0, nint third = 0, nint fourth = 0, nint fifth = 0) =>
        Syscall(call.Number, first, second, third, fourth, fifth);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    public static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    public static partial void Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    public static partial int Poll(PollEntry* entries, nint count, int milliseconds);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    public static partial int EventFd(uint initial, int flags);

    [LibraryImport("libc", EntryPoint = "eventfd_read")]
    public static partial int ReadEvent(int descriptor, out ulong count);

    [LibraryImport("libc", EntryPoint = "getsid")]
    public static partial int SessionOf(int processId);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    public static partial uint EffectiveUser();

    [LibraryImport("libc", EntryPoint = "getegid")]
    public static partial uint EffectiveGroup();

    [LibraryImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    public static partial int WaitPid(int processId, out int status, int options);

    [LibraryImport(Threads, EntryPoint = "pthread_create")]
    public static partial int CreateThread(out nint thread, nint attributes, void* start, void* argument);

    [LibraryImport(Threads, EntryPoint = "pthread_join")]
    public static partial int JoinThread(nint thread, nint result);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    public static partial int InitActions(void* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_adddup2")]
    public static partial int AddDuplicate(void* actions, int from, int to);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_addclose")]
    public static partial int AddClose(void* actions, int descriptor);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    public static partial void DestroyActions(void* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    public static partial int InitAttributes(void* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    public static partial int SetFlags(void* attributes, short flags);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    public static partial int Statx(int directory, string path, int flags, uint mask, void* buffer);

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    public static partial int Link(string existing, string created);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint Syscall(nint number, nint first, nint second, nint third, nint fourth, nint fifth);

    /// <summary><c>struct pollfd</c>. A negative descriptor is skipped.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct PollEntry(int descriptor)
    {
        public int Descriptor = descriptor;
        public short Wanted = Readable;
        public short Events = 0;
    }
}
