using System.Runtime.InteropServices;

namespace MgrPlatform.Commands;

/// <summary>Returns memory to the operating system without waiting for the garbage collector, which may keep it for hours.</summary>
public static partial class MemoryPages
{
    private const int DontNeed = 4; // MADV_DONTNEED

    /// <summary>Releases the pages that are entirely within the span. It stays valid to use, but its content is lost.</summary>
    public static unsafe void Discard(Span<byte> bytes)
    {
        var mask = (nuint)Environment.SystemPageSize - 1;
        fixed (byte* first = bytes)
        {
            var start = ((nuint)first + mask) & ~mask;
            var end = ((nuint)first + (nuint)bytes.Length) & ~mask;
            if (OperatingSystem.IsLinux() && start < end)
            {
                _ = Advise(start, end - start, DontNeed); // If it fails, the memory is only released later.
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nuint address, nuint length, int advice);
}
