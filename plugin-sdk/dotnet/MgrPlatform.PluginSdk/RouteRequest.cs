using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Requests;

namespace MgrPlatform.PluginSdk;

/// <summary>The HTTP request that a route is handling. A route's method can take it as a parameter.</summary>
public sealed class RouteRequest
{
    private readonly ConfiguredJson? _json;

    internal RouteRequest(JsonElement message, ConfiguredJson? json)
    {
        _json = json;
        Method = Replies.Text(message, "method") ?? "";
        Path = Replies.Text(message, "path") ?? "";
        Caller = Replies.Text(message, "caller") ?? "";
        KeyKind = RouteJson.KeyKind(message);
        Parameters = Replies.Pairs(message, "params").ToDictionary(StringComparer.Ordinal);
        Query = RouteJson.Query(message);
        Headers = RouteJson.Headers(message);
        Body = Replies.Text(message, "body_base64") is { } encoded
            ? Convert.FromBase64String(encoded)
            : Encoding.UTF8.GetBytes(Replies.Text(message, "body") ?? "");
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
    public ReadOnlyMemory<byte> Body { get; }

    /// <summary><see cref="Body"/> as UTF-8 text, without a byte order mark.</summary>
    /// <exception cref="CommandException">The text is invalid. Unless it is caught, the status is 400.</exception>
    public string Text => !Utf8.IsValid(Body.Span)
        ? throw new CommandException(ErrorCode.Invalid, "the request's body is not UTF-8")
        : new StreamReader(new MemoryStream(Body.ToArray())).ReadToEnd();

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
