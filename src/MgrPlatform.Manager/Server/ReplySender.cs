using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;

namespace MgrPlatform.Manager.Server;

/// <summary>
/// Sends the replies to commands, and bounds the memory that large ones hold until their clients have read them. A reply that cannot be
/// sent is replaced by an error, so that its client neither waits nor retries. Safe from any thread.
/// </summary>
/// <param name="budget">Bytes of large replies that may be unsent at the same time. One reply is always allowed.</param>
internal sealed class ReplySender(long budget)
{
    /// <summary>Larger replies count against the budget instead of their connection's queue.</summary>
    public const int Large = 32 * 1024 * 1024;

    private const int Small = 4096;

    private readonly Lock _lock = new();
    private readonly HashSet<PeerConnection> _receivers = [];
    private bool _hasGarbage;

    public void Send(PeerConnection connection, ulong transaction, CommandResult result, bool isTell)
    {
        var length = (long)result.Output.Length + System.Text.Encoding.UTF8.GetByteCount(result.Status);
        var reply = ToMessage(result, isTell);
        var refusal = length > FrameLimits.Replies.Frame - Small ? TooLarge(length)
            : length > Large ? SendLarge(connection, transaction, reply, length)
            : TrySendNow(connection, transaction, reply) ? null
            : length > Small ? QueueFull()
            : result;
        if (refusal is null)
        {
            return;
        }

        if (length > Small)
        {
            SingleUseData.Of(result.Output)?.Release();
        }

        if (!connection.SendOverByteLimit(ToMessage(refusal, isTell), transaction))
        {
            connection.CutOff("the client does not read the replies to its commands");
        }
    }

    /// <summary>True once after the last large reply has been sent, when its memory can be collected.</summary>
    public bool TakeIdle()
    {
        lock (_lock)
        {
            if (!_hasGarbage || Unsent() > 0)
            {
                return false;
            }

            _hasGarbage = false;
            return true;
        }
    }

    private static Message ToMessage(CommandResult result, bool isTell) => isTell
        ? new MCommandReply(result.Code, result.Status) { Data = result.Output }
        : new MMgrCommandReply(result.Code, result.Status) { Data = result.Output };

    /// <summary>Writes a short reply on this thread, because waking another one costs more than most commands.</summary>
    private static bool TrySendNow(PeerConnection connection, ulong transaction, Message reply)
    {
        var isQueued = connection.Queue(reply, transaction);
        connection.Flush();
        return isQueued;
    }

    private static CommandResult TooLarge(long length) => CommandResult.Failure(
        Errno.TooLong, $"the output has {length >> 20} MiB, more than a message can hold; request less, or use a more compact format");

    private static CommandResult QueueFull() => CommandResult.Failure(
        Errno.TryAgain, "the command ran, but its output was dropped because this client has not read its earlier replies");

    private CommandResult? SendLarge(PeerConnection connection, ulong transaction, Message reply, long length)
    {
        lock (_lock)
        {
            _hasGarbage = true;
            var unsent = Unsent();
            if (unsent > 0 && unsent + length > budget)
            {
                return CommandResult.Failure(
                    Errno.TryAgain,
                    $"the output of {length >> 20} MiB was dropped because the manager is still sending {unsent >> 20} MiB "
                    + "of other replies; try again in a moment");
            }

            _receivers.Add(connection);
            return connection.SendOverByteLimit(reply, transaction) ? null : QueueFull();
        }
    }

    private long Unsent()
    {
        _receivers.RemoveWhere(static connection => connection.UnsentBytes < Large);
        return _receivers.Sum(static connection => connection.UnsentBytes);
    }
}
