using System.Runtime.CompilerServices;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>
/// The part of a <see cref="PgStat"/> that changes with client I/O, as a row of 64-bit words, most of them zero. The row begins with the
/// object counts, in the order of <see cref="ObjectStat"/>.
/// </summary>
[InlineArray(WordCount)]
public struct PgCounters
{
    /// <summary>At most 64, so that one bit mask can select words.</summary>
    public const int WordCount = LastPeeredAt + 1;

    /// <summary>The positions of the two words that order a PG's reports.</summary>
    public const int ReportedSequenceAt = OndiskLogStartAt + 2;

    /// <inheritdoc cref="ReportedSequenceAt"/>
    public const int ReportedEpochAt = ReportedSequenceAt + 1;

    private const int VersionAt = ObjectStatSum.Count;
    private const int LogStartAt = VersionAt + 2;
    private const int OndiskLogStartAt = LogStartAt + 2;
    private const int LogSizeAt = ReportedEpochAt + 1;
    private const int OndiskLogSizeAt = LogSizeAt + 1;
    private const int LogDupsSizeAt = OndiskLogSizeAt + 1;
    private const int LastFreshAt = LogDupsSizeAt + 1;
    private const int LastActiveAt = LastFreshAt + 1;
    private const int LastCleanAt = LastActiveAt + 1;
    private const int LastUnstaleAt = LastCleanAt + 1;
    private const int LastUndegradedAt = LastUnstaleAt + 1;
    private const int LastFullsizedAt = LastUndegradedAt + 1;
    private const int LastPeeredAt = LastFullsizedAt + 1;

    private long _first;

    public EVersion Version { readonly get => GetVersion(VersionAt); set => SetVersion(VersionAt, value); }

    public EVersion LogStart { readonly get => GetVersion(LogStartAt); set => SetVersion(LogStartAt, value); }

    public EVersion OndiskLogStart { readonly get => GetVersion(OndiskLogStartAt); set => SetVersion(OndiskLogStartAt, value); }

    public ulong ReportedSequence { readonly get => (ulong)this[ReportedSequenceAt]; set => this[ReportedSequenceAt] = (long)value; }

    public uint ReportedEpoch { readonly get => (uint)this[ReportedEpochAt]; set => this[ReportedEpochAt] = value; }

    public long LogSize { readonly get => this[LogSizeAt]; set => this[LogSizeAt] = value; }

    public long OndiskLogSize { readonly get => this[OndiskLogSizeAt]; set => this[OndiskLogSizeAt] = value; }

    public long LogDupsSize { readonly get => this[LogDupsSizeAt]; set => this[LogDupsSizeAt] = value; }

    /// <summary>Set it before the other times. They are stored relative to it, so that they are zero while the PG is healthy.</summary>
    public UTime LastFresh { readonly get => ToTime(this[LastFreshAt]); internal set => this[LastFreshAt] = ToWord(value); }

    public UTime LastActive { readonly get => GetTime(LastActiveAt); internal set => SetTime(LastActiveAt, value); }

    public UTime LastClean { readonly get => GetTime(LastCleanAt); internal set => SetTime(LastCleanAt, value); }

    public UTime LastUnstale { readonly get => GetTime(LastUnstaleAt); internal set => SetTime(LastUnstaleAt, value); }

    public UTime LastUndegraded { readonly get => GetTime(LastUndegradedAt); internal set => SetTime(LastUndegradedAt, value); }

    public UTime LastFullsized { readonly get => GetTime(LastFullsizedAt); internal set => SetTime(LastFullsizedAt, value); }

    public UTime LastPeered { readonly get => GetTime(LastPeeredAt); internal set => SetTime(LastPeeredAt, value); }

    public readonly long CountOf(ObjectStat stat) => this[(int)stat];

    private static UTime ToTime(long word) => new((uint)word, (uint)(word >> 32));

    private static long ToWord(UTime time) => ((long)time.Nanoseconds << 32) | time.Seconds;

    private readonly UTime GetTime(int at) => ToTime(this[at] ^ this[LastFreshAt]);

    private void SetTime(int at, UTime time) => this[at] = ToWord(time) ^ this[LastFreshAt];

    private readonly EVersion GetVersion(int at) => new((ulong)this[at], (uint)this[at + 1]);

    private void SetVersion(int at, EVersion version)
    {
        this[at] = (long)version.Version;
        this[at + 1] = version.Epoch;
    }
}
