using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>A monitor that the client may connect to, with its retry state.</summary>
internal sealed class MonitorCandidate(string name, EntityAddress address, ushort priority, ushort weight)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(0.1);

    // A quorum that lost its leader accepts clients again after about a second. Doubling would retry at 0.7 s and then not until
    // 1.5 s.
    private const double Growth = 1.5;
    private const double MaxGrowthFactor = 32; // The delay is at most 3.2 s.

    /// <summary>The monitor's name, or empty if its address did not come from a monmap.</summary>
    public string Name => name;

    public EntityAddress Address => address;

    /// <summary>Monitors with a lower value are tried first.</summary>
    public ushort Priority => priority;

    /// <summary>
    /// The relative chance of being chosen among monitors of the same priority. If all weights are zero, the chances are equal.
    /// </summary>
    public ushort Weight => weight;

    /// <summary>Whether this monitor has been tried since the client last cycled through all of them.</summary>
    public bool WasTried { get; set; }

    public TimeSpan RetryAt { get; set; }

    public int Failures { get; private set; }

    /// <summary>The auth method to use if the monitor rejected the preferred one; otherwise null.</summary>
    public AuthMethod? Method { get; set; }

    public void Fail(TimeSpan now)
    {
        RetryAt = now + (FirstDelay * Math.Min(Math.Pow(Growth, Failures), MaxGrowthFactor));
        Failures++;
    }

    public void Succeed() => Failures = 0;

    /// <summary>Copies the retry state from the previous monmap's monitor at the same address.</summary>
    public void TakeOver(MonitorCandidate earlier)
    {
        WasTried = earlier.WasTried;
        RetryAt = earlier.RetryAt;
        Failures = earlier.Failures;
        Method = earlier.Method;
    }
}
