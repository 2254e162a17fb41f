using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>
/// The body of a request to a mounted application. The host enforces the limit of the mount, and this class the lower limit that an
/// endpoint can set, for example with <c>[RequestSizeLimit]</c>.
/// </summary>
/// <param name="body">The bytes or the stream from the host.</param>
/// <param name="length">The request's <c>Content-Length</c>.</param>
internal sealed class RequestBody(MessageBody body, long? length)
    : OneWayStream, IHttpRequestBodyDetectionFeature, IHttpMaxRequestBodySizeFeature, IHttpBodyControlFeature
{
    // It is not disposed, because the host ends the stream with the response.
    private Stream? _source;
    private long _read;

    public override bool CanRead => true;

    public bool CanHaveBody => body.Pipe is null ? !body.Bytes.IsEmpty : length != 0;

    public bool IsReadOnly => _source is not null;

    public long? MaxRequestBodySize
    {
        get;
        set => field = IsReadOnly ? throw new InvalidOperationException("The limit cannot be changed after the body was read.") : value;
    }

    /// <summary>Synchronous calls always work. The property exists because libraries set it.</summary>
    public bool AllowSynchronousIO { get; set; } = true;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _source ??= body.Open();
        RequireWithinLimit(length ?? _read);
        var read = await _source.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        RequireWithinLimit(_read += read);
        return read;
    }

    private void RequireWithinLimit(long bytes)
    {
        if (bytes > MaxRequestBodySize)
        {
            throw new BadHttpRequestException(
                $"The request's body is larger than {MaxRequestBodySize} bytes.", StatusCodes.Status413PayloadTooLarge);
        }
    }
}
