using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting.Frames;
using static MgrPlatform.Modules.Runs.Runtimes.Rpc.RpcConnection;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>Passes a runner's requests to their handler, and sends a response to each. Thread-safe.</summary>
/// <param name="ended">Cancelled when the connection ends.</param>
internal sealed class RequestHandling(IRpcHandler handler, Outbox outbox, RpcLimits limits, CancellationToken ended)
{
    private const string JsonTypeError = "System.Text.Json.Rethrowable"; // JsonElement's Source for a value of another type.

    private readonly RequestQueue _queue = new(limits);

    /// <param name="body">Null unless the request came in a frame.</param>
    public void Add(long id, string method, JsonElement parameters, int length, MessageBody? body)
    {
        length += body?.Bytes.Length ?? 0;
        if (_queue.Add(method, length, finish => _ = ReplyAsync(id, method, parameters, body, finish)) is { } refusal)
        {
            body?.Dispose();
            SendError(id, CallFailed, refusal, -Errno.TryAgain, null);
        }
    }

    /// <inheritdoc cref="RequestQueue.Close"/>
    public void Close() => _queue.Close();

    public void SendError(long? id, int code, string message, int errno, string? traceback, Action? onWritten = null)
    {
        if (ended.IsCancellationRequested)
        {
            return;
        }

        try
        {
            outbox.Send(MessageHead.Error(id), writer => RpcErrors.Write(writer, code, message, errno, traceback), onWritten);
        }
        catch (Exception error) when (error is ModuleCallException or ArgumentException)
        {
            SendError(id, code, "the reason is too long to be sent", errno, null, onWritten);
        }
    }

    /// <summary>Handles one request. The task never fails, and is cancelled with the connection.</summary>
    /// <param name="finish">Frees the request's slot once the response is written, so a slow reader slows its own calls.</param>
    private async Task ReplyAsync(long id, string method, JsonElement parameters, MessageBody? body, Action finish)
    {
        try
        {
            var reply = body is null
                ? await handler.CallAsync(method, parameters, ended)
                : await handler.CallAsync(method, parameters, body, ended);
            outbox.SendResult(id, reply, finish);
            body = reply.Body?.Pipe is null ? body : null; // A handler may read its request for as long as its response lasts.
        }
        catch (OperationCanceledException)
        {
            Fail(CallFailed, "the call was cancelled", -125, null);
        }
        catch (ModuleCallException error)
        {
            var code = error.Errno == -38 ? MethodNotFound : CallFailed;
            Fail(code, error.Message, error.Errno, error.Traceback);
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException { Source: JsonTypeError })
        {
            // The parameters were not of the documented shape.
            Fail(InvalidParams, $"bad params for {method}: {error.Message}", -22, null);
        }
#pragma warning disable CA1031 // Any failure in the host (a full disk, a lost backend) must produce an error response,
        // or the module would wait forever.
        catch (Exception error)
#pragma warning restore CA1031
        {
            handler.OnDiscarded($"the manager failed to handle {method}: {error}");
            Fail(CallFailed, $"the manager failed to handle {method}: {error.Message}", -5, null);
        }
        finally
        {
            body?.Dispose();
            handler.OnResponseSent(method, parameters);
        }

        void Fail(int code, string message, int errno, string? traceback) => SendError(id, code, message, errno, traceback, finish);
    }
}
