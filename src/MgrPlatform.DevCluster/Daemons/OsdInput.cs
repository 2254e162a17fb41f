using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.DevCluster.Daemons;

/// <summary>An input to the state machine of a recorded OSD.</summary>
internal closed record OsdInput
{
    public sealed record MapSeen(OsdMap Map) : OsdInput;

    /// <summary>A new monitor session has opened. Messages that were sent in the previous one may be lost.</summary>
    public sealed record SessionOpened : OsdInput;

    public sealed record TimePassed : OsdInput;

    public sealed record StopRequested : OsdInput;
}
