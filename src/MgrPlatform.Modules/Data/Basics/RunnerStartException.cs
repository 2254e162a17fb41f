namespace MgrPlatform.Modules.Data.Basics;

/// <summary>A runner failed to start. The message gives the reason, with the exit code and last log lines where there are any.</summary>
/// <param name="message">For an operator.</param>
/// <param name="isPermanent">True: trying again cannot help before something changes (the code does not build).</param>
public sealed class RunnerStartException(string message, bool isPermanent = false) : Exception(ModuleText.OneLine(message))
{
    public bool IsPermanent { get; } = isPermanent;

    /// <summary>The module did not finish loading in time.</summary>
    public bool IsTimeout { get; init; }

    /// <summary>The run was waiting for a manual start, which did not happen.</summary>
    public bool IsAttachExpired { get; init; }
}
