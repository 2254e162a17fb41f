using System.Buffers;
using System.Net.Sockets;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Modules;

/// <summary>Sends a module's response to its client, so that the client can always tell an incomplete body from a complete one.</summary>
internal sealed class RouteDownload(HttpContext context, RouteCallResponse response, KeyWatch access, TimeProvider time)
{
    // Each chunk costs two switches between threads, and one copy of it stays in memory while its client reads.
    private const int ChunkBytes = 256 << 10;
    private const int EventChunkBytes = 16 << 10;

    // A comment keeps a proxy from closing a quiet event stream, and reveals a client that has gone.
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(15);
    private static readonly byte[] KeepAlive = ":\n"u8.ToArray();

    private bool IsEventStream => RouteHeaderRules.IsEventStream(context.Response.ContentType);

    /// <param name="module">The module that has responded.</param>
    /// <param name="draining">Ends an event stream, which would otherwise keep the server from stopping.</param>
    public async Task SendAsync(string module, CancellationToken draining)
    {
        RouteHeaders.CopyResponse(response, module, context.Response);
        var hasBody = response.Status is not (204 or 205 or 304);
        context.Response.ContentLength = hasBody ? response.Length : null;
        if (hasBody && response.BodyStream is { } stream && !HttpMethods.IsHead(context.Request.Method))
        {
            await SendStreamAsync(stream, IsEventStream ? draining : CancellationToken.None);
            return;
        }

        // Write in chunks. Otherwise the server would copy the whole body into its own buffers.
        for (var rest = hasBody ? response.Body : default; !rest.IsEmpty; rest = rest[Math.Min(ChunkBytes, rest.Length)..])
        {
            await context.Response.Body.WriteAsync(rest[..Math.Min(ChunkBytes, rest.Length)], context.RequestAborted);
        }

        // A module's own 404 without a body must not be taken for an unknown path.
        await context.Response.StartAsync(context.RequestAborted);
    }

    private async Task SendStreamAsync(Stream stream, CancellationToken draining)
    {
        access.Start();
        KeyThrottle.LeavePlace(context);

        // In HTTP/1.0, which nginx uses by default, closing the connection ends the body. If this process dies, it must be reset instead.
        var socket = HttpProtocol.IsHttp10(context.Request.Protocol) ? context.Features.Get<IConnectionSocketFeature>()?.Socket : null;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, response.Aborted, draining);
        try
        {
            socket?.LingerState = new LingerOption(enable: true, seconds: 0);
            await CopyAsync(stream, ending.Token);
            socket?.LingerState = new LingerOption(enable: false, seconds: 0);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or SocketException or ObjectDisposedException)
        {
            context.Abort();
        }
    }

    private async Task CopyAsync(Stream stream, CancellationToken cancellationToken)
    {
        var (client, left) = (context.Response.Body, response.Length);
        var keepsAlive = IsEventStream && left is null && !RouteHeaderRules.IsEncoded(context.Response.Headers.ContentEncoding);
        var isAtLineStart = true;
        if (left is not 0)
        {
            await client.FlushAsync(cancellationToken);
        }

        // After a failure, a read may still be pending, so the buffer then does not return to the pool.
        var buffer = ArrayPool<byte>.Shared.Rent(IsEventStream ? EventChunkBytes : ChunkBytes);
        while (true)
        {
            var reading = stream.ReadAsync(buffer, cancellationToken).AsTask();
            while (keepsAlive && isAtLineStart && !await CompletesSoonAsync(reading))
            {
                await client.WriteAsync(KeepAlive, cancellationToken);
            }

            if (await reading is not (> 0 and var length))
            {
                break;
            }

            // The last byte of an announced length completes the response, so the module must first have ended its stream.
            if ((left -= length) is 0)
            {
                _ = await stream.ReadAsync(new byte[1], cancellationToken);
            }

            access.Require();
            await client.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
            isAtLineStart = buffer[length - 1] == '\n';
        }

        ArrayPool<byte>.Shared.Return(buffer);
        await context.Response.StartAsync(cancellationToken);
    }

    private async Task<bool> CompletesSoonAsync(Task reading)
    {
        await reading.WaitAsync(KeepAliveInterval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reading.IsCompleted;
    }
}
