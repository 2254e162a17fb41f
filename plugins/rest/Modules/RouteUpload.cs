using System.Runtime.ExceptionServices;
using MgrPlatform.Plugins.Rest.Keys;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace MgrPlatform.Plugins.Rest.Modules;

/// <summary>The body of a request to a module, which is read only when the manager has allowed the request and asks for it.</summary>
/// <param name="context">The request.</param>
/// <param name="access">Ends the request with its key.</param>
/// <param name="turn">While the body arrives, the key's other requests can use it.</param>
internal sealed class RouteUpload(HttpContext context, KeyWatch access, KeyThrottle.Turn? turn) : Stream
{
    // The client has sent such a body with its headers, so asking the manager first would save nothing.
    private const int MaxShortBytes = 64 << 10;

    private bool _hasBegun;

    /// <summary>Why the body could not be read, which is then the client's fault and not the module's.</summary>
    public ExceptionDispatchInfo? Failure { get; private set; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <returns>Null if the body is long, has an unknown length, or is sent only after <c>100 Continue</c>.</returns>
    public static async ValueTask<byte[]?> ReadIfShortAsync(HttpContext context)
    {
        var request = context.Request;
        if (!context.Features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>().CanHaveBody)
        {
            return [];
        }

        if (request.ContentLength is not (<= MaxShortBytes and var length) || request.Headers.Expect.Count > 0)
        {
            // The manager applies the route's own size, and an idle limit that lets a client pause.
            context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = null;
            context.Features.GetRequiredFeature<IHttpMinRequestBodyDataRateFeature>().MinDataRate = null;
            return null;
        }

        var body = new byte[length];
        await request.Body.ReadExactlyAsync(body, context.RequestAborted);
        return body;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!_hasBegun)
        {
            _hasBegun = true;
            turn?.Release();
            access.Start();
        }

        try
        {
            var length = await context.Request.Body.ReadAsync(buffer, cancellationToken);
            if (length == 0 && turn is not null)
            {
                await turn.TakeAsync(cancellationToken);
            }

            access.Require();
            return length;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            Failure = ExceptionDispatchInfo.Capture(error);
            throw;
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush() => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
