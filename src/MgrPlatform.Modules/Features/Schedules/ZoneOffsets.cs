using System.Buffers.Binary;
using System.Text;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>
/// A time zone's offsets from UTC, from its file (RFC 8536). <see cref="TimeZoneInfo"/> reads the same file, but from its last listed
/// change on, it changes the clocks on the wrong day in zones such as Africa/Cairo and America/Santiago. All values are seconds.
/// </summary>
/// <param name="offsets">The offset before the first change, and then the one after each change.</param>
internal sealed class ZoneOffsets(long[] changes, int[] offsets, YearlyClockChanges? later)
{
    private const int HeaderBytes = 44;
    private const int TypeBytes = 6;

    /// <param name="zone">.NET has found and validated its file.</param>
    public static ZoneOffsets Of(TimeZoneInfo zone) => zone.Id == "UTC"
        ? new ZoneOffsets([], [0], later: null)
        : Parse(File.ReadAllBytes(Path.Join(Environment.GetEnvironmentVariable("TZDIR") ?? "/usr/share/zoneinfo", zone.Id)));

    public long At(long time)
    {
        var found = Array.BinarySearch(changes, time);
        var passed = found < 0 ? ~found : found + 1;
        return passed == changes.Length && later is not null ? later.OffsetAt(time) : offsets[passed];
    }

    private static ZoneOffsets Parse(byte[] file)
    {
        int Int32At(int position) => BinaryPrimitives.ReadInt32BigEndian(file.AsSpan(position));

        var header = file.AsSpan().LastIndexOf("TZif"u8); // The second part has 64-bit times.
        var count = Int32At(header + 32);
        var times = header + HeaderBytes;
        var typeIndexes = times + (sizeof(long) * count);
        var types = typeIndexes + count;
        var indexes = Enumerable.Range(0, count);
        var lastLine = Encoding.ASCII.GetString(file.AsSpan(file.AsSpan(..^1).LastIndexOf((byte)'\n') + 1));
        return new ZoneOffsets(
            [.. indexes.Select(index => BinaryPrimitives.ReadInt64BigEndian(file.AsSpan(times + (sizeof(long) * index))))],
            [Int32At(types), .. indexes.Select(index => Int32At(types + (TypeBytes * file[typeIndexes + index])))],
            YearlyClockChanges.Parse(lastLine));
    }
}
