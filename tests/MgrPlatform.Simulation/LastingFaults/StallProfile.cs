using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>Which disks stall.</summary>
public enum StallScope
{
    OneDisk,

    /// <summary>Each disk stalls at its own times.</summary>
    EveryDisk,

    /// <summary>All disks stall at the same times.</summary>
    SharedStorage,
}

/// <summary>What happens to one monitor when the stalls begin.</summary>
public enum StallPrelude
{
    None,
    Restart,

    /// <summary>The monitor loses its store and must copy it.</summary>
    StoreSync,

    /// <summary>Its disk first fails several times, so that the monitor has the worst possible history.</summary>
    Failures,
}

/// <summary>
/// Stalls that a quorum must tolerate: any number of syncs below 3 s, or bursts below 10 s that take less than half of the time.
/// </summary>
/// <param name="Victim">The rank that the prelude affects, and with <see cref="StallScope.OneDisk"/> also the stalls.</param>
/// <param name="Longest">Each stall takes between half of this time and all of it.</param>
/// <param name="Burst">How many syncs in a row stall.</param>
/// <param name="Gap">After a burst, the disk is fast for one to two times as long as this.</param>
public sealed record StallProfile(int Size, int Victim, StallScope Scope, StallPrelude Prelude, TimeSpan Longest, int Burst, TimeSpan Gap)
{
    public static StallProfile Draw(ulong seed)
    {
        var random = new Randomness(seed).Fork();
        var size = random.Pick([3, 3, 3, 4, 5]);
        var longest = TimeSpan.FromMilliseconds(random.Pick([600, 1200, 2000, 2900, 3200, 4800, 6000, 8000, 9500]));
        var isLong = longest.TotalSeconds >= 3;
        var burst = isLong ? random.Pick([1, (int)(10 / longest.TotalSeconds)]) : random.Pick([1, 1, 3, 10]);
        return new StallProfile(
            size,
            Victim: random.Below(size),
            random.Pick(Enum.GetValues<StallScope>()),
            random.Pick(Enum.GetValues<StallPrelude>()),
            longest,
            burst,
            Gap: isLong ? longest * burst * random.Pick([1.2, 2, 6]) : TimeSpan.FromSeconds(random.Pick([0, 2, 15, 40])));
    }

    public override string ToString() =>
        $"{Size} monitors, {Scope}, {Prelude} of {ClusterLayout.NameOf(Victim)}, "
        + $"{Burst} x {Longest.TotalSeconds} s with gaps of {Gap.TotalSeconds} s";
}
