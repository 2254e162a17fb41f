using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>Generates the stalls of a profile for one disk, which several monitors may share.</summary>
internal sealed class StallingDisk(StallProfile profile, Randomness random)
{
    private TimeSpan _stalledUntil;
    private TimeSpan _fastUntil;
    private int _stalls;

    /// <summary>Returns the length of a sync that starts now, or zero for a fast one.</summary>
    public TimeSpan NextSync(TimeSpan now)
    {
        if (now >= _fastUntil)
        {
            _stalledUntil = now + random.Between(profile.Longest / 2, profile.Longest);
            var endsBurst = ++_stalls % profile.Burst == 0;
            _fastUntil = _stalledUntil + (endsBurst ? random.Between(profile.Gap, profile.Gap * 2) : TimeSpan.Zero);
        }

        return now < _stalledUntil ? _stalledUntil - now : TimeSpan.Zero;
    }
}
