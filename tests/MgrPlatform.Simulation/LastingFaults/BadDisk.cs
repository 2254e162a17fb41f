using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>Which syncs of a bad disk are slow.</summary>
public enum DiskPattern
{
    Always,

    /// <summary>The next sync does not return until the disk is repaired.</summary>
    Hanging,

    /// <summary>Each sync is slow by chance.</summary>
    Sometimes,

    /// <summary>Slow and fast periods alternate.</summary>
    Periods,

    /// <summary>Each sync takes any time up to the maximum.</summary>
    Erratic,
}

/// <summary>The disk of the monitor with this rank, whose slow syncs take <paramref name="Sync"/>.</summary>
public sealed record BadDisk(int Rank, DiskPattern Pattern, TimeSpan Sync)
{
    public double Chance { get; init; } = 0.1;

    public TimeSpan Period { get; init; } = TimeSpan.FromSeconds(20);

    public static BadDisk Draw(int rank, Randomness random)
    {
        // No length is exactly at the limit of a long sync, where the drift of a monitor's clock would decide.
        var sync = TimeSpan.FromMilliseconds(random.Pick([300, 800, 1200, 1900, 3100, 4500, 8000, 8000, 15_000, 40_000]));
        return new BadDisk(rank, random.Pick(Enum.GetValues<DiskPattern>()), sync)
        {
            Chance = random.Pick([0.01, 0.1, 0.5]),
            Period = TimeSpan.FromSeconds(random.Pick([2, 15, 45])),
        };
    }

    /// <summary>Returns the length of a sync that starts this long after the disk went bad, or zero for a fast one.</summary>
    public TimeSpan NextSync(TimeSpan age, Randomness random) => Pattern switch
    {
        DiskPattern.Always => Sync,
        DiskPattern.Hanging => TimeSpan.MaxValue,
        DiskPattern.Sometimes => random.Chance(Chance) ? Sync : TimeSpan.Zero,
        DiskPattern.Periods => (int)(age / Period) % 2 == 0 ? Sync : TimeSpan.Zero,
        _ => random.Skewed(TimeSpan.FromMilliseconds(1), Sync),
    };

    public override string ToString() => $"{ClusterLayout.NameOf(Rank)} {Pattern} {Sync.TotalSeconds} s";
}
