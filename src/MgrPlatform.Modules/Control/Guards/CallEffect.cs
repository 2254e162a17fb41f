namespace MgrPlatform.Modules.Control.Guards;

/// <summary>The most that a runner's call can do. It decides which guards the host applies. The values are in ascending order.</summary>
internal enum CallEffect
{
    /// <summary>It changes nothing, so it is also allowed on a standby and before the module is enabled.</summary>
    Read,

    /// <summary>It gives the run a socket or a librados client, or takes one back. A standby's modules have these too.</summary>
    Connection,

    /// <summary>It changes what the run reports or collects, such as health checks. A standby refuses this and the rest.</summary>
    Report,

    /// <summary>It changes the module's store, options or jobs. That waits for the run's turn in a reload.</summary>
    OwnData,

    /// <summary>It changes the cluster or another module. That waits for the run's turn, and observe mode prevents it.</summary>
    Change,
}
