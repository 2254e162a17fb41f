using Jint;
using Jint.Native;
using Jint.Runtime;
using Jint.Runtime.Interop;

namespace MgrPlatform.Script.Bindings;

/// <summary>URLs, and HTTP as a client. As in Node there is no proxy, no cookie and no time limit but the script's.</summary>
internal static class HttpBinding
{
    private static readonly Lazy<HttpMessageInvoker> Direct = new(static () => Client(follows: false));
    private static readonly Lazy<HttpMessageInvoker> Following = new(static () => Client(follows: true));

    public static void AddTo(NativeModule native)
    {
        native.Function("parseUrl", args => Parse(args[0].ToString(), args.At(1)) is { } url
            ? native.List(
                url.Scheme, url.UserInfo, url.Host, url.IsDefaultPort ? "" : $"{url.Port}", url.AbsolutePath, url.Query, url.Fragment)
            : JsValue.Null);
        native.Function("request", args =>
            Send(native, Describe(args), (args[4].AsBoolean() ? Following : Direct).Value, args[5], args[6]));
    }

    private static HttpMessageInvoker Client(bool follows) => new(new SocketsHttpHandler
    {
        AllowAutoRedirect = follows, UseCookies = false, UseProxy = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    });

    // To .NET a path alone is a URL.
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
                throw new FormatException($"the header {header[0]} holds a line end");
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
            return JsValue.Undefined;
        });

        async Task<Stream> OpenAsync()
        {
            var response = await client.SendAsync(request, token);
            var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
                .SelectMany(static header => new JsValue[] { header.Key, header.Value.ToString() }).ToList();
            native.Run.Loop.Post(() => head.Call((int)response.StatusCode, response.ReasonPhrase ?? "", native.List(headers)));
            return await response.Content.ReadAsStreamAsync(token);
        }
    }
}
