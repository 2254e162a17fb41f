using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Features.Supervision;

/// <param name="OwnBytes">The resident memory of the host's own process.</param>
/// <param name="Processes">The resident memory of everything that can be restarted, by any key that identifies it.</param>
internal sealed record MemorySample(TimeSpan Time, CgroupMemory Cgroup, long OwnBytes, IReadOnlyDictionary<object, long> Processes);

internal abstract record MemoryVerdict
{
    public sealed record Enough : MemoryVerdict;

    public sealed record Restart(IReadOnlyList<(object Process, long GrowthBytes)> Processes) : MemoryVerdict;

    /// <summary>Memory is low, and the modules are not the cause.</summary>
    /// <param name="IsOwnGrowth">The host's own process accounts for at least half of the growth.</param>
    public sealed record Report(bool IsOwnGrowth) : MemoryVerdict;
}

/// <summary>
/// Decides which module to restart when the cgroup is nearly full. Growth is counted from the baseline: the last sample in which twice
/// the reserve was free. That works for a leak of any speed, and ignores what a module allocated before memory became scarce.
/// </summary>
internal sealed record MemoryPolicy
{
    /// <summary>Smaller changes do not show that a process is still growing.</summary>
    private const long NoiseBytes = 1 << 20;

    /// <summary>How long the kernel may need to free the memory of a killed process.</summary>
    private static readonly TimeSpan ReleaseTime = TimeSpan.FromSeconds(2);

    public MemoryVerdict Verdict { get; private init; } = new MemoryVerdict.Enough();

    /// <summary>Less than twice the reserve is free.</summary>
    public bool IsScarce { get; private init; }

    private MemorySample? Last { get; init; }

    private MemorySample? Baseline { get; init; }

    private MemorySample? LastRestart { get; init; }

    private long LastRiseBytes { get; init; }

    private ImmutableDictionary<object, Growth> Growths { get; init; } = ImmutableDictionary<object, Growth>.Empty;

    public MemoryPolicy Next(MemorySample sample)
    {
        // One rise may be a single allocation. Two in a row are expected to continue until the next sample.
        var rise = sample.Cgroup.UsedBytes - (Last ?? sample).Cgroup.UsedBytes;
        var margin = sample.Cgroup.MarginBytes - Math.Max(0, Math.Min(rise, LastRiseBytes));
        var isBaseline = margin >= sample.Cgroup.ReserveBytes;
        var baseline = isBaseline ? sample : Baseline ?? sample;
        var next = this with
        {
            IsScarce = !isBaseline,
            Last = sample,
            LastRiseBytes = rise,
            Baseline = baseline,
            LastRestart = IsReleasing(sample) ? LastRestart : null,
            Growths = sample.Processes.ToImmutableDictionary(
                static process => process.Key,
                process => !isBaseline && Growths.TryGetValue(process.Key, out var known)
                    ? known.Next(process.Value, sample.Time)
                    : new Growth(process.Value, process.Value, null)),
        };
        var verdict = margin > 0 || next.LastRestart is not null ? new MemoryVerdict.Enough() : next.Decide(sample, baseline, margin);
        return next with { Verdict = verdict, LastRestart = verdict is MemoryVerdict.Restart ? sample : next.LastRestart };
    }

    /// <summary>The usage has not dropped since the last restart, and has not risen much either.</summary>
    private bool IsReleasing(MemorySample sample) => LastRestart is { } restart
        && sample.Time - restart.Time < ReleaseTime
        && sample.Cgroup.UsedBytes >= restart.Cgroup.UsedBytes
        && sample.Cgroup.UsedBytes - restart.Cgroup.UsedBytes < sample.Cgroup.ReserveBytes / 4;

    private MemoryVerdict Decide(MemorySample sample, MemorySample baseline, long margin)
    {
        // A process is stable if it has not grown in the second half of the time since the baseline.
        var stableSince = sample.Time - ((sample.Time - baseline.Time) / 2);
        var growing = Growths.Where(process => process.Value.LastRise >= stableSince && process.Value.Bytes > 0).ToList();
        var remaining = growing.Sum(static process => process.Value.Bytes);
        List<(object, long)> restarts = [];
        foreach (var (process, growth) in growing.OrderByDescending(static process => process.Value.Bytes))
        {
            // The total has grown by about one reserve since the baseline. Modules are the cause if they added over half of that.
            if (margin > 0 || remaining <= sample.Cgroup.ReserveBytes / 2)
            {
                break;
            }

            restarts.Add((process, growth.Bytes));
            remaining -= growth.Bytes;
            margin += growth.Bytes;
        }

        if (restarts.Count > 0)
        {
            return new MemoryVerdict.Restart(restarts);
        }

        var ownGrowth = sample.OwnBytes - baseline.OwnBytes;
        return new MemoryVerdict.Report(ownGrowth > NoiseBytes && ownGrowth * 2 >= sample.Cgroup.UsedBytes - baseline.Cgroup.UsedBytes);
    }

    /// <param name="FromBytes">The size at the baseline, or in the first sample of a process that started later.</param>
    private readonly record struct Growth(long FromBytes, long ToBytes, TimeSpan? LastRise)
    {
        public long Bytes => ToBytes - FromBytes;

        public Growth Next(long bytes, TimeSpan now) => bytes >= ToBytes + NoiseBytes
            ? this with { ToBytes = bytes, LastRise = now }
            : this with { ToBytes = Math.Min(ToBytes, bytes) };
    }
}
