using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Daemons;

/// <summary>An effect of a recorded OSD's state machine.</summary>
internal closed record OsdEffect
{
    /// <summary>Asks to be marked up.</summary>
    public sealed record Boot(uint Epoch) : OsdEffect;

    /// <summary>Asks to be marked down, because it is stopping.</summary>
    public sealed record MarkMeDown(uint Epoch) : OsdEffect;

    public sealed record Beacon(uint Epoch) : OsdEffect;

    /// <summary>A PG has been created.</summary>
    public sealed record Created(uint Epoch, PgId Pg) : OsdEffect;

    /// <summary>A line for the log.</summary>
    public sealed record Noted(string Text) : OsdEffect;

    public sealed record Ended(string Reason) : OsdEffect;
}
