using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.PluginSdk;

/// <summary>The response of <see cref="ModuleHost.OpenRouteAsync"/>. Disposing it aborts the streams that are not over.</summary>
public sealed class RouteCallResponse : IAsyncDisposable
{
    private readonly MessageBody _body;
    private readonly Upload? _upload;

    private RouteCallResponse(JsonElement result, MessageBody body, Upload? upload)
    {
        (_body, _upload) = (body, upload);
        Status = (int)Replies.Integer(result, "status");
        Headers = RouteJson.Headers(result);
        BodyStream = body.Pipe is null ? null : body.Open();
        Length = body.Pipe is null ? body.Bytes.Length : Replies.Member(result, "length")?.GetInt64();
    }

    /// <summary>The status code.</summary>
    public int Status { get; }

    /// <summary>The headers, including <c>content-type</c>.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; }

    /// <summary>The length of the body; null if it is not known in advance.</summary>
    public long? Length { get; }

    /// <summary>The body, unless there is a <see cref="BodyStream"/>. Its memory is reused once the response is disposed.</summary>
    public ReadOnlyMemory<byte> Body => _body.Bytes;

    /// <summary>A body that is large or streamed. If it is incomplete, a read throws an <see cref="IOException"/>.</summary>
    public Stream? BodyStream { get; }

    /// <summary>Cancelled when the module or the manager aborts <see cref="BodyStream"/>.</summary>
    public CancellationToken Aborted => _body.Pipe?.Aborted ?? CancellationToken.None;

    /// <inheritdoc/>
    /// <remarks>Afterwards, the request's stream is no longer read.</remarks>
    public ValueTask DisposeAsync()
    {
        _body.Dispose();
        return _upload?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    internal static async ValueTask<RouteCallResponse> OpenAsync(
        IBodyChannel channel, RouteCall call, Stream? body, long? length, CancellationToken cancellationToken)
    {
        var parameters = CallTrigger.AddTransactionsTo(RouteJson.Of(call));
        var upload = body is null ? null : new Upload(body);
        if (body is not null && length is not null)
        {
            parameters["length"] = length;
        }

        try
        {
            var request = upload is null ? new MessageBody { Bytes = call.Body } : new MessageBody { Pipe = upload.Pipe };
            var (result, response) = await channel.CallAsync("call_route", parameters, request, cancellationToken).ConfigureAwait(false);
            return new RouteCallResponse(result, response, upload);
        }
        catch when (upload is not null)
        {
            await upload.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Copies the request's stream while the route reads it.</summary>
    private sealed class Upload : IAsyncDisposable
    {
        private readonly Task _copying;

        public Upload(Stream source) => _copying = CopyAsync(source);

        public BodyPipe Pipe { get; } = new();

        public async ValueTask DisposeAsync()
        {
            Pipe.Abort(new ModuleCallException(-ErrorCode.InputOutput, "the client has left"));
            await _copying.ConfigureAwait(false);
        }

        private async Task CopyAsync(Stream source)
        {
            try
            {
                await Pipe.CopyFromAsync(source, long.MaxValue, Pipe.Aborted).ConfigureAwait(false);
                Pipe.Complete();
            }
            catch (Exception error)
            {
                Pipe.Abort(new ModuleCallException(-ErrorCode.InputOutput, $"the client's request has failed: {error.Message}"));
            }
        }
    }
}
