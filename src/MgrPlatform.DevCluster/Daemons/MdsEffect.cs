using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.DevCluster.Daemons;

/// <summary>An effect of a recorded metadata server's state machine.</summary>
internal closed record MdsEffect
{
    public sealed record Beacon(ulong Sequence, ulong Epoch, MdsState State, CompatSet Compat) : MdsEffect;

    /// <summary>Its state in the map has changed.</summary>
    public sealed record Moved(MdsState State) : MdsEffect;

    /// <param name="Restarts">It restarts with a new identity, because the cluster removed it from the map.</param>
    public sealed record Ended(string Reason, bool Restarts) : MdsEffect;
}
