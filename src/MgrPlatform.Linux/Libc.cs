using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

/// <summary>The functions of the C library that mgrp calls, each declared once. The structures are valid on x86-64 and arm64.</summary>
internal static unsafe partial class Libc
{
    private const string Library = "libc";

    /// <summary>Makes a system call directly, for those that the C library does not wrap in every supported version.</summary>
    public static nint Call(SystemCall call, nint first = 0, nint second = 0, nint third = 0, nint fourth = 0, nint fifth = 0) =>
        Syscall(call.Number, first, second, third, fourth, fifth);

    [LibraryImport(Library, EntryPoint = "madvise")]
    public static partial int Advise(nuint address, nuint length, int advice);

    [LibraryImport(Library, EntryPoint = "clock_gettime")]
    public static partial int GetClockTime(int clock, out TimeSpec time);

    [LibraryImport(Library, EntryPoint = "getpgrp")]
    public static partial int GetProcessGroup();

    [LibraryImport(Library, EntryPoint = "tcgetpgrp")]
    public static partial int GetTerminalGroup(int descriptor);

    [LibraryImport(Library, EntryPoint = "res_search", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SearchDns(string name, int @class, int type, Span<byte> reply, int length);

    /// <summary>The same function before glibc 2.34.</summary>
    [LibraryImport("libresolv.so.2", EntryPoint = "__res_search", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SearchDnsWithLibresolv(string name, int @class, int type, Span<byte> reply, int length);

    [LibraryImport(Library, EntryPoint = "syscall", SetLastError = true)]
    private static partial nint Syscall(nint number, nint first, nint second, nint third, nint fourth, nint fifth);

    /// <summary><c>struct timespec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct TimeSpec(nint Seconds, nint Nanoseconds)
    {
        public long TotalNanoseconds => (Seconds * 1_000_000_000L) + Nanoseconds;
    }
}
