using System.Buffers;
using System.Buffers.Text;
using System.Runtime.InteropServices;
using System.Text;

namespace MgrPlatform.Linux;

/// <summary>
/// Reads what the kernel reports about processes. It calls the C library because this runs several times a second: .NET's file API makes
/// twice as many system calls, and throws for every process that has exited or belongs to another user.
/// </summary>
public static class ProcessTable
{
    private const int StatLength = 1024;
    private const int MaxEnvironmentLength = 256 * 1024;

    /// <summary>The runtime's pool would keep such a buffer for every thread.</summary>
    private static readonly ArrayPool<byte> Environments = ArrayPool<byte>.Create(MaxEnvironmentLength, maxArraysPerBucket: 2);

    /// <summary>In a <c>struct dirent</c>, the name follows the inode, the offset, the length and the type.</summary>
    private static readonly int EntryNameOffset = (2 * nint.Size) + sizeof(ushort) + sizeof(byte);

    /// <summary>Null when the process is gone or hidden.</summary>
    public static ProcessStat? Stat(int processId) => ReadStat($"/proc/{processId}/stat");

    public static IEnumerable<ProcessStat> Threads(int processId) =>
        Numbers($"/proc/{processId}/task").Select(thread => ReadStat($"/proc/{processId}/task/{thread}/stat")).OfType<ProcessStat>();

    /// <summary>The entries of a directory in /proc whose names are numbers; none if it cannot be read.</summary>
    public static unsafe List<int> Numbers(string directory)
    {
        List<int> numbers = [];
        var stream = Libc.OpenDirectory(directory);
        if (stream == 0)
        {
            return numbers;
        }

        for (var entry = Libc.ReadDirectory(stream); entry != 0; entry = Libc.ReadDirectory(stream))
        {
            var name = MemoryMarshal.CreateReadOnlySpanFromNullTerminated((byte*)entry + EntryNameOffset);
            if (Utf8Parser.TryParse(name, out int number, out var length) && length == name.Length)
            {
                numbers.Add(number);
            }
        }

        _ = Libc.CloseDirectory(stream);
        return numbers;
    }

    /// <summary>The exact CPU time of all threads, with one system call. Null if there is no such process, or it is a thread.</summary>
    public static long? CpuNanoseconds(int processId) =>
        Libc.GetClockTime(CpuClockOf(processId), out var time) == 0 ? time.TotalNanoseconds : null;

    /// <summary>The clock id that clock_getcpuclockid(3) computes.</summary>
    internal static int CpuClockOf(int processId) => (~processId << 3) | 2;

    /// <summary>Negative when the process is gone.</summary>
    public static int SessionOf(int processId) => Libc.SessionOf(processId);

    /// <summary>The id that was last given to a process or thread; 0 if unknown.</summary>
    public static long LastProcessId()
    {
        Span<byte> buffer = stackalloc byte[128];
        var text = buffer[..Read("/proc/loadavg", buffer)];
        return ParseNumber(text[(text.LastIndexOf((byte)' ') + 1)..]);
    }

    /// <summary>The part of the resident memory that is mapped from files in memory.</summary>
    public static long SharedBytes(int processId)
    {
        Span<byte> buffer = stackalloc byte[4096];
        var status = buffer[..Read($"/proc/{processId}/status", buffer)];
        var label = "\nRssShmem:"u8;
        var start = status.IndexOf(label);
        return start >= 0 ? ParseNumber(status[(start + label.Length)..].TrimStart("\t "u8)) * 1024 : 0;
    }

    /// <summary>A variable of the environment with which the process was started.</summary>
    public static string? Variable(int processId, string name)
    {
        var buffer = Environments.Rent(MaxEnvironmentLength);
        ReadOnlySpan<byte> environment = buffer.AsSpan(0, Read($"/proc/{processId}/environ", buffer));
        var wanted = Encoding.UTF8.GetBytes($"{name}=");
        string? value = null;
        foreach (var range in environment.Split((byte)0))
        {
            if (value is null && environment[range].StartsWith(wanted))
            {
                value = Encoding.UTF8.GetString(environment[range][wanted.Length..]);
            }
        }

        buffer.AsSpan(0, environment.Length).Clear(); // It may hold another process's secrets.
        Environments.Return(buffer);
        return value;
    }

    /// <summary>Open files that have no name: memfds, and files that were deleted.</summary>
    public static List<UnnamedFile> UnnamedFiles(int processId, List<int> descriptors)
    {
        List<UnnamedFile> files = [];
        Span<byte> buffer = stackalloc byte[4096];
        foreach (var descriptor in descriptors)
        {
            var link = $"/proc/{processId}/fd/{descriptor}";
            var target = buffer[..(int)Math.Max(0, Libc.ReadLink(link, buffer, buffer.Length))];
            if (target.EndsWith(" (deleted)"u8) && Posix.TryStat(link, followLink: true) is { IsFile: true } stat)
            {
                files.Add(new UnnamedFile(Encoding.UTF8.GetString(target), stat.Inode, stat.AllocatedBytes));
            }
        }

        return files;
    }

    /// <summary>The start of what a descriptor refers to, such as <c>socket:[123]</c>. Null if it is closed or hidden.</summary>
    internal static string? LinkTarget(int processId, int descriptor)
    {
        Span<byte> buffer = stackalloc byte[64];
        var length = (int)Libc.ReadLink($"/proc/{processId}/fd/{descriptor}", buffer, buffer.Length);
        return length > 0 ? Encoding.UTF8.GetString(buffer[..length]) : null;
    }

    private static ProcessStat? ReadStat(string path)
    {
        Span<byte> buffer = stackalloc byte[StatLength];
        return ProcessStat.Parse(buffer[..Read(path, buffer)]);
    }

    private static long ParseNumber(ReadOnlySpan<byte> text) => Utf8Parser.TryParse(text, out long number, out _) ? number : 0;

    /// <returns>The number of bytes; 0 if the file cannot be read. /proc fills the buffer in one call.</returns>
    private static int Read(string path, Span<byte> buffer)
    {
        var file = Libc.Open(path, Libc.ReadOnly | Libc.CloseOnExec);
        if (file < 0)
        {
            return 0;
        }

        var length = Libc.Read(file, buffer, buffer.Length);
        Libc.Close(file);
        return (int)Math.Max(0, length);
    }
}
