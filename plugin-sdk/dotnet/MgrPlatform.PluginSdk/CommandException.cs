namespace MgrPlatform.PluginSdk;

/// <summary>Fails a command with an errno value and an error message, without a stack trace.</summary>
public sealed class CommandException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="errno">One of <see cref="ErrorCode"/>; the sign does not matter.</param>
    /// <param name="message">The error message.</param>
    public CommandException(int errno, string message)
        : base(message) => Errno = -Math.Abs(errno);

    /// <summary>A negative errno value.</summary>
    public int Errno { get; }
}
