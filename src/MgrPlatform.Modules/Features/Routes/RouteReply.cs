using System.Buffers.Text;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Findings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>A route's response, checked so that it cannot break the HTTP message that carries it.</summary>
/// <param name="Headers">With lowercase names, and always with <c>content-type</c>.</param>
internal sealed partial record RouteReply(int Status, Dictionary<string, string> Headers, byte[] Body)
{
    private const int MaxBodySize = 64 << 20;
    private const int MaxHeaders = 64;
    private const int MaxHeaderLength = 4096;

    /// <summary>More than the punctuation of one JSON member.</summary>
    private const int MemberBytes = 8;

    /// <summary>Frees the module's response, after which <see cref="Body"/> is invalid.</summary>
    public Action? Release { get; init; }

    public byte[] Body { get => Encoded?.GetBytesFromBase64() ?? field; init; } = Body;

    /// <summary>Valid base64 from the module, which is passed on without being decoded. It takes the place of the body.</summary>
    private JsonElement? Encoded { get; init; }

    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    public static RouteReply Read(JsonElement response, Action<string> warn)
    {
        if (response.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("it is not an object");
        }

        var status = TryGet(response, "status", out var given) ? Finite(given) : 200;
        if (status is not (>= 200 and <= 599) || !double.IsInteger(status.Value))
        {
            throw new FormatException("'status' must be a whole number from 200 to 599");
        }

        var (body, encoded, contentType) = ReadBody(response, warn);
        var length = encoded?.DecodedLength ?? body.Length;
        if (length > MaxBodySize)
        {
            throw new FormatException($"its body has {length} bytes; at most {MaxBodySize >> 20} MiB are allowed");
        }

        var headers = ReadHeaders(response);
        headers.TryAdd("content-type", contentType);
        return RouteProblems.Complete(new RouteReply((int)status.Value, headers, body) { Encoded = encoded?.Value });
    }

    /// <summary>The result of <c>call_route</c>.</summary>
    public RpcReply ToResult()
    {
        var length = Encoded is { } encoded ? JsonMarshal.GetRawUtf8Value(encoded).Length : Base64.GetMaxEncodedToUtf8Length(Body.Length);
        foreach (var (name, value) in Headers)
        {
            length += name.Length + (2 * value.Length) + MemberBytes;
        }

        return new RpcReply(Write) { MaxLength = length + (8 * MemberBytes), Release = Release };
    }

    private void Write(Utf8JsonWriter writer)
    {
        writer.WriteNumber("status", Status);
        writer.WriteStartObject("headers");
        foreach (var (name, value) in Headers)
        {
            writer.WriteString(name, value);
        }

        writer.WriteEndObject();
        writer.WritePropertyName("body_base64");
        if (Encoded is { } encoded)
        {
            writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(encoded), skipInputValidation: true);
        }
        else
        {
            writer.WriteBase64StringValue(Body);
        }
    }

    private static (byte[] Body, (JsonElement Value, int DecodedLength)? Encoded, string ContentType) ReadBody(
        JsonElement response, Action<string> warn)
    {
        if (TableReply.Find(response) is { } tables)
        {
            return (JsonBytes.Write(tables.WriteObjects).ToArray(), null, "application/json");
        }

        if (response.TryGetProperty("json", out var json))
        {
            var rendered = TryGet(response, "findings", out var findings) ? RenderFindings(findings, json, warn) : null;
            return (rendered ?? JsonMarshal.GetRawUtf8Value(json).ToArray(), null, "application/json");
        }

        if (TryGet(response, "body_base64", out var encoded))
        {
            var isText = encoded.ValueKind == JsonValueKind.String;
            if (isText && Base64.IsValid(JsonMarshal.GetRawUtf8Value(encoded)[1..^1], out var length))
            {
                return ([], (encoded, length), "application/octet-stream");
            }

            // Some JSON writers escape '+' or '/'.
            return isText && encoded.TryGetBytesFromBase64(out var bytes)
                ? (bytes, null, "application/octet-stream")
                : throw new FormatException("'body_base64' is not base64");
        }

        var text = "";
        if (TryGet(response, "body", out var body))
        {
            text = body.ValueKind == JsonValueKind.String ? body.GetString()! : throw new FormatException("'body' is not a string");
        }

        return (Encoding.UTF8.GetBytes(text), null, "text/plain; charset=utf-8");
    }

    /// <returns>Null if they cannot be rendered. That does not fail the route, which may return any JSON.</returns>
    private static byte[]? RenderFindings(JsonElement findings, JsonElement json, Action<string> warn)
    {
        try
        {
            var body = FindingsReply.RenderForRoute(findings, json);
            return body.Length <= MaxBodySize ? body : throw new FormatException("they are too large");
        }
        catch (Exception error) when (error is FormatException or Commands.CommandException)
        {
            warn($"returned findings that cannot be rendered: {error.Message}");
            return null;
        }
    }

    private static Dictionary<string, string> ReadHeaders(JsonElement response)
    {
        var headers = new Dictionary<string, string>(StringComparer.Ordinal);
        if (!TryGet(response, "headers", out var given))
        {
            return headers;
        }

        if (given.ValueKind != JsonValueKind.Object || given.GetPropertyCount() > MaxHeaders)
        {
            throw new FormatException($"'headers' must be an object with at most {MaxHeaders} members");
        }

        foreach (var header in given.EnumerateObject())
        {
            if (!HeaderName().IsMatch(header.Name) || header.Value.ValueKind != JsonValueKind.String
                || header.Value.GetString() is not { Length: <= MaxHeaderLength } text
                || UrlHeaders.Encode(header.Name, text) is not { Length: <= MaxHeaderLength } value
                || value.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            {
                throw new FormatException(
                    $"the header '{CallParameters.Line(header.Name)}' is invalid: a name has letters, digits and dashes, "
                        + $"and a value is a string of up to {MaxHeaderLength} printable ASCII characters");
            }

            headers[header.Name.ToLowerInvariant()] = value;
        }

        return headers;
    }

    [GeneratedRegex(@"^[A-Za-z0-9_-]{1,100}\z")]
    private static partial Regex HeaderName();
}
