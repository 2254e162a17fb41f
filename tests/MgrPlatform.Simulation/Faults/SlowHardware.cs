using MgrPlatform.Simulation.Members;
using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.Faults;

/// <summary>A seed's slow disks and links: those of all members or of some, with a constant or a varying delay.</summary>
public sealed class SlowHardware(Randomness random)
{
    private static readonly TimeSpan HealthySync = TimeSpan.FromMilliseconds(1);

    // One bit per member.
    private readonly ulong _slowDisks = random.Chance(0.5) ? ulong.MaxValue : random.Next();
    private readonly ulong _slowLinks = random.Chance(0.5) ? ulong.MaxValue : random.Next();
    private readonly double _jitter = random.Pick([0, 0.2, 0.7]);

    /// <summary>Below 3 s, from which a disk counts as failing and its monitor rightly leaves the quorum.</summary>
    public TimeSpan MaxSync { get; } = TimeSpan.FromMilliseconds(random.Pick([1, 300, 600, 1000, 2000, 2900]));

    /// <summary>In each direction.</summary>
    public TimeSpan MaxLinkDelay { get; } = TimeSpan.FromMilliseconds(random.Pick([0, 0, 100, 250, 500]));

    /// <summary>A member whose next sync does not return.</summary>
    public MemberProcess? Hung { get; set; }

    /// <summary>While this is set, all disks are fast.</summary>
    public bool AreDisksHealthy { get; set; }

    public TimeSpan SyncTime(MemberProcess member)
    {
        if (member == Hung)
        {
            return TimeSpan.MaxValue;
        }

        return !AreDisksHealthy && Has(_slowDisks, member) ? Vary(MaxSync) : HealthySync * member.DiskSlowness;
    }

    public TimeSpan LinkDelay(MemberProcess from, MemberProcess to) =>
        Has(_slowLinks, from) || Has(_slowLinks, to) ? Vary(MaxLinkDelay) : TimeSpan.Zero;

    public override string ToString() => $"syncs of {MaxSync.TotalMilliseconds} ms, links of {MaxLinkDelay.TotalMilliseconds} ms";

    private static bool Has(ulong members, MemberProcess member) => ((members >> member.Index) & 1) == 1;

    private TimeSpan Vary(TimeSpan max) => random.Between(max * (1 - _jitter), max);
}
