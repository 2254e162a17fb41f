namespace MgrPlatform.Monitor.Services;

/// <summary>The driver's view of how busy its loop is. Without it, a step is limited only by how much it sends.</summary>
public interface ILoopPressure
{
    /// <summary>The current step has used its share of real time.</summary>
    bool IsStepOverdue { get; }

    /// <summary>More messages from other monitors are queued. One of them may be a heartbeat.</summary>
    bool HasMonitorInputs { get; }

    /// <summary>More messages from clients are queued. Their writes can join the next proposal.</summary>
    bool HasClientInputs { get; }

    /// <summary>Whether a client has yet to read much of what earlier steps have sent it.</summary>
    bool IsCongested(long connection);
}
