namespace MgrPlatform.Commands;

/// <summary>Fails a command with an errno and a message for its sender. A handler must throw it before it changes any state.</summary>
public sealed class CommandException(int errno, string status) : Exception(status)
{
    /// <summary>Positive; see <see cref="Commands.Errno"/>.</summary>
    public int Errno { get; } = errno;
}
