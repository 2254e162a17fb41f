using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Linux;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>Sends commands to the admin socket of an mgrp or Ceph daemon.</summary>
public sealed class AdminSocketClient(string path, AdminSocketClientOptions? options = null)
{
    private readonly AdminSocketClientOptions _options = options ?? new AdminSocketClientOptions();

    /// <summary>Sends one command over a connection of its own.</summary>
    /// <param name="input">The content of the <c>-i</c> file. Ceph's own daemons ignore it.</param>
    /// <returns>
    /// The result. Ceph's own daemons do not separate output from status, so the text of a failure becomes the status, and any
    /// other text becomes the output.
    /// </returns>
    /// <exception cref="IOException">The daemon is unreachable, times out, or sends a malformed reply.</exception>
    public async Task<CommandResult> SendAsync(JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var map = (JsonObject)command.DeepClone();
        map[AdminSocketRequest.ResultMember] = true;
        if (!input.IsEmpty)
        {
            map[AdminSocketRequest.InputMember] = Convert.ToBase64String(input.Span);
        }

        using var socket = await ConnectAsync(cancellationToken);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_options.ReplyTimeout);
        try
        {
            return await ExchangeAsync(socket, Encoding.UTF8.GetBytes(map.ToJsonString()), limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException(
                $"the daemon at {path} did not reply to '{map["prefix"]}' within {_options.ReplyTimeout.TotalSeconds:0} s");
        }
        catch (Exception error) when (error is SocketException or EndOfStreamException or IOException { InnerException: SocketException })
        {
            throw new IOException($"the daemon at {path} closed the connection before replying to '{map["prefix"]}'", error);
        }
        catch (FormatException error)
        {
            throw new IOException($"the daemon at {path} sent a malformed reply to '{map["prefix"]}'", error);
        }
    }

    /// <summary>Fetches the daemon's command descriptions.</summary>
    /// <exception cref="IOException">As <see cref="SendAsync"/>.</exception>
    public async Task<CommandTable> GetTableAsync(CancellationToken cancellationToken)
    {
        var request = new JsonObject { ["prefix"] = "get_command_descriptions", ["format"] = "json" };
        var result = await SendAsync(request, default, cancellationToken);
        try
        {
            using var descriptions = JsonDocument.Parse(result.Output);
            return CommandDescriptions.FromJson(descriptions.RootElement).Table;
        }
        catch (JsonException error)
        {
            throw new IOException($"the daemon at {path} did not list its commands: {result.Status}{result.OutputText}", error);
        }
    }

    private async Task<Socket> ConnectAsync(CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_options.ConnectTime);
        try
        {
            using var address = new SocketPath(path);
            await socket.ConnectAsync(address.ToEndPoint(), limit.Token);
            return socket;
        }
        catch (ArgumentException error)
        {
            socket.Dispose();
            throw new IOException($"the path {path} is too long for a socket; Linux allows {SocketPath.MaximumBytes} bytes", error);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            socket.Dispose();
            throw new IOException(
                $"the daemon at {path} did not accept the connection within {_options.ConnectTime.TotalSeconds:0} s; it may be hung");
        }
        catch (SocketException error)
        {
            socket.Dispose();
            throw new IOException(error.SocketErrorCode switch
            {
                SocketError.AccessDenied => $"the admin socket {path} belongs to another user; run the command as that user",
                SocketError.ConnectionRefused => $"no daemon is listening on {path}; start the daemon",
                _ => $"there is no admin socket at {path}; start the daemon, or check the path",
            }, error);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task<CommandResult> ExchangeAsync(Socket socket, byte[] request, CancellationToken cancellationToken)
    {
        using var stream = new NetworkStream(socket, ownsSocket: false);
        try
        {
            await stream.WriteAsync(new byte[][] { request, [0] }.SelectMany(static part => part).ToArray(), cancellationToken);
        }
        catch (IOException error) when (error.InnerException is SocketException)
        {
            // The daemon may have refused the request before reading all of it. Its reply can still be read.
        }

        var text = await ReadFrameAsync(stream, cancellationToken) ?? throw new EndOfStreamException();
        var parts = await ReadFrameAsync(stream, cancellationToken);
        return AdminSocketReply.Decode(text, parts);
    }

    /// <returns>Null if the daemon has closed the connection.</returns>
    private async Task<ReadOnlyMemory<byte>?> ReadFrameAsync(NetworkStream stream, CancellationToken cancellationToken)
    {
        var header = new byte[4];
        try
        {
            if (await stream.ReadAtLeastAsync(header, header.Length, throwOnEndOfStream: false, cancellationToken) < header.Length)
            {
                return null;
            }
        }
        catch (IOException error) when (error.InnerException is SocketException)
        {
            return null; // The daemon closed the connection with part of the request unread.
        }

        var length = BinaryPrimitives.ReadUInt32BigEndian(header);
        if (length > _options.MaximumReplyBytes)
        {
            throw new IOException($"the daemon at {path} sent a reply of {length} bytes; the limit is {_options.MaximumReplyBytes}");
        }

        var body = new byte[length];
        await stream.ReadExactlyAsync(body, cancellationToken);
        return body;
    }
}
