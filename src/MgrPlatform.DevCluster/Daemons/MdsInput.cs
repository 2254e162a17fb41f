using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.DevCluster.Daemons;

/// <summary>An input to the state machine of a recorded metadata server.</summary>
internal closed record MdsInput
{
    /// <summary>The map of its file system, or an otherwise empty map if it has none.</summary>
    public sealed record MapSeen(MdsMap Map) : MdsInput;

    public sealed record SessionOpened : MdsInput;

    /// <summary>The monitors have acknowledged this beacon.</summary>
    public sealed record Acknowledged(ulong Sequence) : MdsInput;

    public sealed record TimePassed : MdsInput;

    public sealed record StopRequested : MdsInput;
}
