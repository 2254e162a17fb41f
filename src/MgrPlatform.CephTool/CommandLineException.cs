namespace MgrPlatform.CephTool;

/// <summary>
/// An error that the user can fix. It is printed as a message on stderr, without a stack trace, and sets the exit code.
/// </summary>
public sealed class CommandLineException(string message, int exitCode = ExitCode.Usage) : Exception(message)
{
    public int ExitCode { get; } = exitCode;
}
