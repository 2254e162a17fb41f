using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Client;

/// <summary>
/// The errors for commands and replies that do not fit a message. Such a message closes the connection, and a client sends its pending
/// commands again after it reconnects, so without an error it would retry until the command times out.
/// </summary>
internal static class Oversized
{
    // For the message header and the fields before the command.
    private const int Envelope = 4096;

    /// <returns>An error result if the command is too large for a daemon to accept; otherwise null.</returns>
    public static CommandResult? CheckCommand(string command, ReadOnlyMemory<byte> input)
    {
        var length = (long)System.Text.Encoding.UTF8.GetByteCount(command) + input.Length;
        var limit = FrameLimits.Session.Frame - Envelope;
        return length <= limit
            ? null
            : CommandResult.Failure(Errno.TooLong, $"the command and its input have {length} bytes; the limit is {limit}");
    }

    /// <summary>
    /// The error for a reply that is too large. Every pending command gets it, because the rejected frame does not identify its
    /// command.
    /// </summary>
    public static CommandResult Reply(string daemon, CloseReason reason) => CommandResult.Failure(
        Errno.TooLong, $"{daemon} sent a reply that is too large: {reason.Text}. The command may have run; request less output");
}
