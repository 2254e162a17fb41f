using System.Globalization;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Primitives;

/// <summary>
/// Ceph's <c>utime_t</c>: seconds since 1970 (UTC) and nanoseconds. Small values are durations, and zero means "never".
/// </summary>
public readonly record struct UTime(uint Seconds, uint Nanoseconds) : IWireType<UTime>, IComparable<UTime>
{
    // Ceph prints values below ten years as durations.
    private const uint OldestDate = 60 * 60 * 24 * 365 * 10;
    private const long NanosecondsPerSecond = 1_000_000_000;
    private const long NanosecondsPerTick = 100;

    /// <summary>Bytes that <see cref="Format"/> needs, even if a peer sent an out-of-range nanosecond value.</summary>
    public const int MaxTextLength = 32;

    public static readonly UTime Zero;

    public static int MinimumSize => 8;

    public bool IsZero => this == Zero;

    public static UTime Decode(ref WireReader reader) => new(reader.ReadUInt32(), reader.ReadUInt32());

    public void Encode(WireWriter writer)
    {
        writer.WriteUInt32(Seconds);
        writer.WriteUInt32(Nanoseconds);
    }

    public static UTime From(DateTimeOffset time) => From(time - DateTimeOffset.UnixEpoch);

    /// <summary>Converts a duration, clamped to the format's range of 0 to 136 years.</summary>
    public static UTime From(TimeSpan duration)
    {
        var ticks = Math.Max(duration.Ticks, 0);
        var seconds = ticks / TimeSpan.TicksPerSecond;
        return seconds > uint.MaxValue
            ? new UTime(uint.MaxValue, 0)
            : new UTime((uint)seconds, (uint)(ticks % TimeSpan.TicksPerSecond * NanosecondsPerTick));
    }

    /// <summary>Nanoseconds since 1970, or of a duration.</summary>
    public long ToNanoseconds() => (Seconds * NanosecondsPerSecond) + Nanoseconds;

    /// <summary>Converts nanoseconds, clamped to the format's range of 0 to 136 years.</summary>
    public static UTime FromNanoseconds(long nanoseconds)
    {
        var (seconds, rest) = Math.DivRem(Math.Max(nanoseconds, 0), NanosecondsPerSecond);
        return seconds > uint.MaxValue ? new UTime(uint.MaxValue, 0) : new UTime((uint)seconds, (uint)rest);
    }

    public TimeSpan ToTimeSpan() =>
        TimeSpan.FromTicks((Seconds * TimeSpan.TicksPerSecond) + (Nanoseconds / NanosecondsPerTick));

    public DateTimeOffset ToDateTimeOffset() => DateTimeOffset.UnixEpoch + ToTimeSpan();

    public int CompareTo(UTime other) =>
        ToNanoseconds().CompareTo(other.ToNanoseconds());

    /// <summary>As in Ceph's JSON: <c>2026-11-22T16:10:22.123456+0000</c>, or <c>3.500000</c> for a duration.</summary>
    public override string ToString()
    {
        Span<byte> text = stackalloc byte[MaxTextLength];
        return System.Text.Encoding.ASCII.GetString(text[..Format(text)]);
    }

    /// <summary>Writes the text of <see cref="ToString"/> without allocating, and returns its length.</summary>
    public int Format(Span<byte> text)
    {
        var isDate = Seconds >= OldestDate;
        int length;
        if (isDate)
        {
            DateTime.UnixEpoch.AddTicks(Seconds * TimeSpan.TicksPerSecond).TryFormat(text, out length, "s", CultureInfo.InvariantCulture);
        }
        else
        {
            Seconds.TryFormat(text, out length, default, CultureInfo.InvariantCulture);
        }

        text[length++] = (byte)'.';
        (Nanoseconds / 1000).TryFormat(text[length..], out var digits, "D6", CultureInfo.InvariantCulture);
        var zone = isDate ? "+0000"u8 : default;
        zone.CopyTo(text[(length + digits)..]);
        return length + digits + zone.Length;
    }

    public static bool operator <(UTime left, UTime right) => left.CompareTo(right) < 0;

    public static bool operator >(UTime left, UTime right) => left.CompareTo(right) > 0;

    public static bool operator <=(UTime left, UTime right) => left.CompareTo(right) <= 0;

    public static bool operator >=(UTime left, UTime right) => left.CompareTo(right) >= 0;
}
