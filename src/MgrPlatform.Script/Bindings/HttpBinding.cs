using Jint;
using Jint.Native;
using Jint.Runtime;
using Jint.Runtime.Interop;

namespace MgrPlatform.Script.Bindings;

/// <summary>URLs, and HTTP as a client. As in Node there are no cookies, no proxy from the environment and no default timeout.</summary>
internal static class HttpBinding
{
    public static void AddTo(NativeModule native)
    {
        native.Function("parseUrl", args => Parse(args[0].ToString(), args.At(1)) is { } url
            ? native.List(
                url.Scheme, url.UserInfo, HostOf(url), url.IsDefaultPort ? "" : $"{url.Port}", url.AbsolutePath, url.Query, url.Fragment)
            : JsValue.Null);
        native.Function("request", args => Send(native, Describe(args), HttpClients.For(Route(args[4])), args[5], args[6]));
    }

    private static HttpRoute Route(JsValue options) =>
        new(options.Get("follows").AsBoolean(), options.Get("proxy").AsString(), options.Get("ca").AsString());

    private static string HostOf(Uri url) => url.HostNameType == UriHostNameType.IPv6 ? url.Host : url.IdnHost;

    // .NET would accept a bare path as a file URL.
    private static Uri? Parse(string text, JsValue against) => against.IsUndefined()
        ? (!text.StartsWith('/') && Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null)
        : (Uri.TryCreate(Parse(against.ToString(), JsValue.Undefined), text, out url) ? url : null);

    private static HttpRequestMessage Describe(JsValue[] args)
    {
        var body = NativeModule.Bytes(args[3]);
        var request = new HttpRequestMessage(HttpMethod.Parse(args[0].ToString()), args[1].ToString())
        {
            Content = body.IsEmpty ? null : new ByteArrayContent(body.ToArray()),
        };
        foreach (var header in args[2].AsArray().Select(static text => text.ToString()).Chunk(2))
        {
            if (header[1].AsSpan().ContainsAny('\r', '\n', '\0'))
            {
                throw new FormatException($"the header {header[0]} contains a line break");
            }

            if (!request.Headers.TryAddWithoutValidation(header[0], header[1]))
            {
                request.Content?.Headers.TryAddWithoutValidation(header[0], header[1]);
            }
        }

        return request;
    }

    private static ClrFunction Send(NativeModule native, HttpRequestMessage request, HttpMessageInvoker client, JsValue head, JsValue data)
    {
        var abort = CancellationTokenSource.CreateLinkedTokenSource(native.Run.Stopping);
        var token = abort.Token;
        _ = native.PumpAsync(OpenAsync, data, token);

        // The script calls it once, however the request ends.
        return new ClrFunction(native.Run.Engine, "abort", (_, _) =>
        {
            abort.Cancel();
            abort.Dispose();
            client.Dispose();
            return JsValue.Undefined;
        });

        async Task<Stream> OpenAsync()
        {
            var response = await SendAsync(client, request, token);
            var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
                .SelectMany(static header => new JsValue[] { header.Key, header.Value.ToString() }).ToList();
            native.Run.Loop.Post(() => head.Call((int)response.StatusCode, response.ReasonPhrase ?? "", native.List(headers)));
            return await response.Content.ReadAsStreamAsync(token);
        }
    }

    private static async Task<HttpResponseMessage> SendAsync(HttpMessageInvoker client, HttpRequestMessage request, CancellationToken token)
    {
        try
        {
            return await client.SendAsync(request, token);
        }
        catch (HttpRequestException error) when (error is { HttpRequestError: HttpRequestError.ProxyTunnelError, StatusCode: { } status })
        {
            throw new HttpRequestException($"CONNECT was refused with status {(int)status}");
        }
    }
}
