using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.PluginSdk.Hosting.Requests;

namespace MgrPlatform.PluginSdk;

/// <summary>The HTTP request that a route is handling. A route's method can take it as a parameter.</summary>
public sealed class RouteRequest
{
    /// <summary>EMEDIUMTYPE, which becomes status 415.</summary>
    internal const int WrongMediumType = 124;

    private readonly MessageBody _body;
    private readonly bool _isStreamed;
    private readonly ConfiguredJson? _json;

    internal RouteRequest(JsonElement message, MessageBody body, bool isStreamed, ConfiguredJson? json)
    {
        (_body, _isStreamed, _json) = (body, isStreamed, json);
        Method = Replies.Text(message, "method") ?? "";
        Path = Replies.Text(message, "path") ?? "";
        Caller = Replies.Text(message, "caller") ?? "";
        KeyKind = RouteJson.KeyKind(message);
        Parameters = Replies.Pairs(message, "params").ToDictionary(StringComparer.Ordinal);
        Query = RouteJson.Query(message);
        Headers = RouteJson.Headers(message);
    }

    /// <summary>The HTTP method.</summary>
    public string Method { get; }

    /// <summary>The path within the module's routes: <c>/osds/3</c>.</summary>
    public string Path { get; }

    /// <summary>The identity of the API key that made the request. By default, it is the key's name.</summary>
    public string Caller { get; }

    /// <summary>The kind of that key.</summary>
    public ApiKeyKind KeyKind { get; }

    /// <summary>The values of the path's parameters.</summary>
    public IReadOnlyDictionary<string, string> Parameters { get; }

    /// <summary>The decoded values of each query parameter. The names are case-insensitive.</summary>
    public IReadOnlyDictionary<string, string[]> Query { get; }

    /// <summary>The headers. Their names are case-insensitive.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; }

    /// <summary>The body.</summary>
    /// <exception cref="InvalidOperationException">The route has <see cref="ModuleRouteAttribute.MaxBodyBytes"/>.</exception>
    public ReadOnlyMemory<byte> Body =>
        _isStreamed ? throw new InvalidOperationException("a route with MaxBodyBytes must read its body from BodyStream") : _body.Bytes;

    /// <summary>
    /// The body as a stream, which is also the value of a <see cref="Stream"/> parameter. If the body is incomplete, a read throws an
    /// <see cref="IOException"/>.
    /// </summary>
    public Stream BodyStream => field ??= _body.Open();

    /// <summary><see cref="Body"/> as UTF-8 text, without a byte order mark.</summary>
    /// <exception cref="CommandException">
    /// The text is invalid or only a range. Unless it is caught, the status is 400, or 415 for a body with a content encoding.
    /// </exception>
    public string Text => this switch
    {
        _ when RouteHeaderRules.IsEncoded(Headers.GetValueOrDefault("content-encoding")) =>
            throw new CommandException(WrongMediumType, "this route does not accept a Content-Encoding; send the body without one"),
        _ when Headers.ContainsKey("content-range") =>
            throw new CommandException(ErrorCode.Invalid, "this route does not accept a Content-Range; send the whole body"),
        _ when !Utf8.IsValid(Body.Span) => throw new CommandException(ErrorCode.Invalid, "the request's body is not UTF-8"),
        _ => new StreamReader(new ReadOnlyMemoryStream(Body)).ReadToEnd(),
    };

    /// <summary>
    /// Reads the body as JSON, like a parameter of that type, and applies the validation attributes.
    /// </summary>
    /// <typeparam name="T">The type of the body.</typeparam>
    /// <returns>The value, which is never null.</returns>
    /// <exception cref="CommandException">The body is not such a value. Unless it is caught, the response has status 400.</exception>
    public T ReadJson<T>() => (T)ReadBody(typeof(T), isOptional: false)!;

    /// <returns>Null if the body is optional, and is empty or null.</returns>
    internal object? ReadBody(Type type, bool isOptional)
    {
        if (isOptional && Body.IsEmpty)
        {
            return null;
        }

        try
        {
            var body = Body.IsEmpty ? throw new JsonException("it is empty") : (_json?.Requests ?? RequestJson.Default).Read(Text, type);
            if (body is null)
            {
                return isOptional ? null : throw new JsonException("it is null");
            }

            InputValidation.CheckBody(body);
            return body;
        }
        catch (Exception error) when (error is JsonException or NotSupportedException) // The latter if "$type" is missing.
        {
            throw new CommandException(ErrorCode.Invalid, $"the request's body is not the expected JSON: {BodyErrors.Explain(error)}");
        }
    }
}
