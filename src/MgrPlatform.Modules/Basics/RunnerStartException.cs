namespace MgrPlatform.Modules.Basics;

/// <summary>A runner did not come up. The message says why, with the exit code and last log lines where there are any.</summary>
/// <param name="message">For an operator.</param>
/// <param name="isPermanent">True: trying again cannot help before something changes (the code does not build).</param>
public sealed class RunnerStartException(string message, bool isPermanent = false) : Exception(ModuleText.OneLine(message))
{
    public bool IsPermanent { get; } = isPermanent;

    /// <summary>The run was to be started by hand, and nobody started it.</summary>
    public bool IsAttachExpired { get; init; }
}
