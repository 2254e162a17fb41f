namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>A module's lifecycle state; the diagram is in docs/internals/life-cycles.md.</summary>
public enum ModuleState
{
    /// <summary>It has no run and is not disabled: it was just found, or a standby does not load it.</summary>
    Discovered,

    /// <summary>Its first runner is coming up.</summary>
    Starting,

    /// <summary>Loaded but not started on a standby. It starts as soon as the manager becomes active.</summary>
    Warm,

    /// <summary>Handles commands.</summary>
    Running,

    /// <summary>Finishes the calls in progress, and then exits.</summary>
    Draining,

    /// <summary>Stopped because the host is stopping.</summary>
    Stopped,

    /// <summary>Failed recently or is blocked, and is restarted automatically after a delay.</summary>
    Backoff,

    /// <summary>Failed too often, or its code does not load; waits for a change or for <c>module reload</c>.</summary>
    Failed,

    /// <summary>Not enabled in the cluster.</summary>
    Disabled,

    /// <summary>Cannot run here: it reports that itself, or its language's runtime is missing.</summary>
    Unsupported,
}
