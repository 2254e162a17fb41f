namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>
/// Where a run is between its load and its exit. A run is one instance of a module's code. Its predecessors are the earlier runs of the
/// module that have not exited. A run <i>acts</i> when it changes the cluster or its stored data, and only one may act at a time.
/// </summary>
public enum RunPhase
{
    /// <summary>Its process starts and its constructor runs. Such a run is the module's <i>candidate</i>.</summary>
    Loading,

    /// <summary>It is now the module's <i>current</i> run, but a predecessor has not exited, or the manager is a standby.</summary>
    Waiting,

    /// <summary>Requests outlive a process, so this waits for the predecessors' last writes, and blocklists their clients.</summary>
    Fencing,

    /// <summary>The writes of its constructor are stored, and it converts stored data of an earlier version.</summary>
    Migrating,

    /// <summary>It gets the state that its predecessor had in memory.</summary>
    Importing,

    /// <summary>It is <i>open</i> for all calls and notifications, and has been asked to start its <c>serve</c> and its mounts.</summary>
    Starting,

    /// <summary>Schedules and jobs can run too.</summary>
    Serving,

    /// <summary>Its constructor has read data that has changed since. It never opens, and calls wait for the next load.</summary>
    Superseded,

    /// <summary>It takes no new calls, and finishes those in progress.</summary>
    Draining,

    /// <summary>Like <see cref="Draining"/>, for a run that never got its predecessor's state. It may not act.</summary>
    Dismissed,

    /// <summary>A dismissed run without calls. Its <c>shutdown</c> acts, so that waits until the other runs have exited.</summary>
    Drained,

    /// <summary>It runs its <c>shutdown</c>, and exports its state.</summary>
    ShuttingDown,

    /// <summary>Only its exit is still awaited.</summary>
    Killed,
}
