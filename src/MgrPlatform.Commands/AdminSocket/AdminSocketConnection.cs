using System.Buffers;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>Serves one client: reads one request, runs it, writes the reply and closes the connection.</summary>
internal sealed partial class AdminSocketConnection(
    Socket socket,
    AdminSocketOptions options,
    AdminSocketBuiltins words,
    AdminSocketGuard guard,
    Func<CommandRequest, CancellationToken, Task<CommandResult>> handler,
    TimeProvider time,
    ILogger logger)
{
    private const int LegacyLength = 4;
    private const int FirstRead = 4096;

    /// <param name="closing">Cancelled when the server begins to stop. It aborts the wait for a request.</param>
    /// <param name="stopping">Cancelled when the server's grace period has expired. It aborts a running command.</param>
    internal async Task RunAsync(CancellationToken closing, CancellationToken stopping)
    {
        try
        {
            var peer = AdminSocketPeer.Of(socket);
            var refusal = guard.FindRefusal(peer);

            // Read the request even from a refused client. Closing with unread data would reset the connection before the client
            // has read the reason.
            var request = await ReadRequestAsync(closing);
            if (request is not null)
            {
                var result = refusal is null ? request.Refusal ?? await ReplyAsync(request, peer, stopping) : guard.Refuse(peer, refusal);
                await WriteAsync(AdminSocketReply.Encode(result, request.WantsResult));
            }
        }
        catch (SocketException)
        {
            // The client has disconnected.
        }
        catch (OperationCanceledException) when (closing.IsCancellationRequested)
        {
            // The server is stopping, which is not an error.
        }
        catch (OperationCanceledException)
        {
            Log.ClientTooSlow(logger, options.Path);
        }
        finally
        {
            socket.Dispose();
        }
    }

    /// <summary>Replies with EAGAIN without reading the request, and closes the connection.</summary>
    internal async Task RefuseAsync(string reason)
    {
        try
        {
            await WriteAsync(AdminSocketReply.Encode(CommandResult.Failure(Errno.TryAgain, reason), withResult: false));
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // The client disconnected or did not read the reply.
        }
        finally
        {
            socket.Dispose();
        }
    }

    /// <returns>Null if the client disconnected before its request was complete.</returns>
    private async Task<AdminSocketRequest?> ReadRequestAsync(CancellationToken closing)
    {
        using var limit = new CancellationTokenSource(options.RequestTime, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, closing);
        var buffer = ArrayPool<byte>.Shared.Rent(FirstRead);
        var length = 0;
        try
        {
            while (true)
            {
                var received = await socket.ReceiveAsync(buffer.AsMemory(length), either.Token);
                if (received == 0)
                {
                    return null;
                }

                var from = length;
                length += received;
                if (TryFind(buffer.AsSpan(0, length), from) is { } request)
                {
                    return request;
                }

                if (length > options.MaximumRequestBytes)
                {
                    return AdminSocketRequest.Refuse($"the request is longer than {options.MaximumRequestBytes} bytes", Errno.TooLong);
                }

                if (length == buffer.Length)
                {
                    var larger = ArrayPool<byte>.Shared.Rent(buffer.Length * 2);
                    buffer.AsSpan(0, length).CopyTo(larger);
                    ArrayPool<byte>.Shared.Return(buffer);
                    buffer = larger;
                }
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            return AdminSocketRequest.Refuse(
                $"the request did not arrive within {options.RequestTime.TotalSeconds:0.#} s; end it with a NUL or a newline",
                Errno.TimedOut);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer, clearArray: true); // Requests can contain passwords.
        }
    }

    /// <summary>Returns the request if it is complete, or null. As in Ceph, it ends at the first NUL or newline.</summary>
    private AdminSocketRequest? TryFind(ReadOnlySpan<byte> received, int from)
    {
        if (received[0] == 0)
        {
            return received.Length >= LegacyLength ? AdminSocketRequest.FromNumber(received[..LegacyLength]) : null;
        }

        var end = received[from..].IndexOfAny((byte)0, (byte)'\n');
        return end >= 0 && from + end <= options.MaximumRequestBytes ? AdminSocketRequest.Parse(received[..(from + end)]) : null;
    }

    private async Task<CommandResult> ReplyAsync(AdminSocketRequest request, AdminSocketPeer peer, CancellationToken stopping)
    {
        var caller = CommandCaller.Local with { Origin = peer.ToString() };
        var command = new CommandRequest(request.Command, request.Input, caller) { HasClientGone = HasClientGone };
        command = AdminSocketBuiltins.ResolveAlias(command);
        if (words.TryReply(command) is { } reply)
        {
            return reply;
        }

        try
        {
            return await handler(command, stopping).WaitAsync(stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return CommandResult.Failure(Errno.Canceled, "the daemon is stopping; send the command again when it is back");
        }
#pragma warning disable CA1031 // The client gets a reply whatever the handler throws, and the exception is logged.
        catch (Exception error)
#pragma warning restore CA1031
        {
            Log.HandlerFailed(logger, command.Prefix, error);
            return CommandResult.Failure(Errno.InputOutput, $"'{command.Prefix}' failed inside the daemon; its log has the details");
        }
    }

    // Probes with an empty write. End of input proves nothing, because a client may shut down its sending side and still wait for
    // the reply.
    private bool HasClientGone()
    {
        try
        {
            socket.Send(ReadOnlySpan<byte>.Empty);
            return false;
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            return true;
        }
    }

    // Ignores the stopping token, so that a finished reply is still sent. It has its own timeout.
    private async Task WriteAsync(ReadOnlyMemory<byte> reply)
    {
        using var limit = new CancellationTokenSource(options.ReplyTimeout, time);
        while (!reply.IsEmpty)
        {
            reply = reply[await socket.SendAsync(reply, limit.Token)..];
        }
    }
}
