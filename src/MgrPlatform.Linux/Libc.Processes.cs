using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

// Processes, threads and signals.
internal static unsafe partial class Libc
{
    // Before glibc 2.34, libc does not have the thread functions. Later versions keep this library and forward to libc.
    private const string Threads = "libpthread.so.0";

    [LibraryImport(Library, EntryPoint = "execv", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    public static partial int Execute(string path, string?[] arguments);

    [LibraryImport(Library, EntryPoint = "waitpid", SetLastError = true)]
    public static partial int WaitPid(int processId, out int status, int options);

    [LibraryImport(Library, EntryPoint = "getsid")]
    public static partial int SessionOf(int processId);

    [LibraryImport(Library, EntryPoint = "setpriority")]
    public static partial int SetPriority(int which, int processId, int niceness);

    [LibraryImport(Library, EntryPoint = "prctl")]
    public static partial int ControlProcess(int option, nint value);

    [LibraryImport(Library, EntryPoint = "kill")]
    public static partial int Kill(int processId, int signal);

    [LibraryImport(Library, EntryPoint = "signal")]
    public static partial nint SetSignalAction(int signal, nint action);

    [LibraryImport(Threads, EntryPoint = "pthread_create")]
    public static partial int CreateThread(out nint thread, nint attributes, void* start, void* argument);

    [LibraryImport(Threads, EntryPoint = "pthread_join")]
    public static partial int JoinThread(nint thread, nint result);

    [LibraryImport(Library, EntryPoint = "posix_spawn_file_actions_init")]
    public static partial int InitActions(void* actions);

    [LibraryImport(Library, EntryPoint = "posix_spawn_file_actions_adddup2")]
    public static partial int AddDuplicate(void* actions, int from, int to);

    [LibraryImport(Library, EntryPoint = "posix_spawn_file_actions_addclose")]
    public static partial int AddClose(void* actions, int descriptor);

    [LibraryImport(Library, EntryPoint = "posix_spawn_file_actions_destroy")]
    public static partial void DestroyActions(void* actions);

    [LibraryImport(Library, EntryPoint = "posix_spawnattr_init")]
    public static partial int InitAttributes(void* attributes);

    [LibraryImport(Library, EntryPoint = "posix_spawnattr_setflags")]
    public static partial int SetFlags(void* attributes, short flags);
}
