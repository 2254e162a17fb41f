namespace MgrPlatform.Monitor.Services;

/// <summary>What only the driver of a monitor knows about its loop. Without one, a step is limited only by how much it sends.</summary>
public interface ILoopPressure
{
    /// <summary>The current step has used its share of real time.</summary>
    bool IsStepOverdue { get; }

    /// <summary>More messages from other monitors are queued. One of them may be a heartbeat.</summary>
    bool HasMonitorInputs { get; }
}
