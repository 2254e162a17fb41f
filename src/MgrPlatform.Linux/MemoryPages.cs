namespace MgrPlatform.Linux;

/// <summary>Returns memory to the operating system without waiting for the garbage collector, which may keep it for hours.</summary>
public static class MemoryPages
{
    private const int DontNeed = 4; // MADV_DONTNEED
    private const int PopulateWrite = 23; // MADV_POPULATE_WRITE

    /// <summary>Releases the pages that are entirely within the span. It stays valid to use, but its content is lost.</summary>
    public static void Discard(Span<byte> bytes) => Advise(bytes, DontNeed);

    /// <summary>Maps fresh pages in one call, which is cheaper than a page fault for each.</summary>
    public static void Populate(Span<byte> bytes) => Advise(bytes, PopulateWrite);

    private static unsafe void Advise(Span<byte> bytes, int advice)
    {
        var mask = (nuint)Environment.SystemPageSize - 1;
        fixed (byte* first = bytes)
        {
            var start = ((nuint)first + mask) & ~mask;
            var end = ((nuint)first + (nuint)bytes.Length) & ~mask;
            if (start < end)
            {
                _ = Libc.Advise(start, end - start, advice); // A failure costs only time or memory.
            }
        }
    }
}
