using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Findings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk.Hosting.Frames;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>A route's response, checked so that it cannot break the HTTP message that carries it.</summary>
/// <param name="Headers">With lowercase names, and always with <c>content-type</c>.</param>
/// <param name="Body">Its holder disposes it.</param>
internal sealed partial record RouteReply(int Status, Dictionary<string, string> Headers, MessageBody Body)
{
    private const int MaxHeaders = 64;
    private const int MaxHeaderLength = 4096;

    /// <summary>The length of the body; null for a stream of unknown length.</summary>
    public long? Length { get; init; } = Body.Pipe is null ? Body.File?.Length ?? Body.Bytes.Length : null;

    public bool IsEventStream => Body.Pipe is not null && RouteHeaderRules.IsEventStream(Headers["content-type"]);

    /// <param name="body">Null if the response is a line, which has its body inside.</param>
    /// <param name="isFromApplication">A framework sets headers that no client would get, which must not fail its response.</param>
    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    public static RouteReply Read(JsonElement response, MessageBody? body, Action<string> warn, bool isFromApplication = false)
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

        var (bytes, contentType) = body is null ? ReadBody(response, warn) : ([], "application/octet-stream");
        var headers = ReadHeaders(response, isFromApplication);
        headers.TryAdd("content-type", contentType);
        var reply = new RouteReply((int)status.Value, headers, body ?? new MessageBody { Bytes = bytes });
        if (body?.Pipe is not null && headers.TryGetValue("content-length", out var text))
        {
            return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
                ? reply with { Length = length }
                : throw new FormatException("the header 'content-length' is not a number");
        }

        return RouteProblems.Complete(reply);
    }

    /// <summary>The result of <c>call_route</c> as a frame.</summary>
    public RpcReply ToFrame() => new(writer =>
    {
        WriteHead(writer);
        if (Body.Pipe is not null && Length is { } length)
        {
            writer.WriteNumber("length", length);
        }
    })
    {
        Body = Body,
    };

    /// <summary>The result of <c>call_route</c> as a line.</summary>
    public RpcReply ToLine(ReadOnlyMemory<byte> body) => new(writer =>
    {
        WriteHead(writer);
        writer.WriteBase64String("body_base64", body.Span);
    });

    private void WriteHead(Utf8JsonWriter writer)
    {
        writer.WriteNumber("status", Status);
        writer.WriteStartObject("headers");
        foreach (var (name, value) in Headers)
        {
            writer.WriteString(name, value);
        }

        writer.WriteEndObject();
    }

    private static (byte[] Body, string ContentType) ReadBody(JsonElement response, Action<string> warn)
    {
        if (TableReply.Find(response) is { } tables)
        {
            return (JsonBytes.Write(tables.WriteObjects).ToArray(), "application/json");
        }

        if (response.TryGetProperty("json", out var json))
        {
            var rendered = TryGet(response, "findings", out var findings) ? RenderFindings(findings, json, warn) : null;
            return (rendered ?? JsonMarshal.GetRawUtf8Value(json).ToArray(), "application/json");
        }

        if (TryGet(response, "body_base64", out var encoded))
        {
            return encoded.ValueKind == JsonValueKind.String && encoded.TryGetBytesFromBase64(out var bytes)
                ? (bytes, "application/octet-stream")
                : throw new FormatException("'body_base64' is not base64");
        }

        var text = "";
        if (TryGet(response, "body", out var body))
        {
            text = body.ValueKind == JsonValueKind.String ? body.GetString()! : throw new FormatException("'body' is not a string");
        }

        return (Encoding.UTF8.GetBytes(text), "text/plain; charset=utf-8");
    }

    /// <returns>Null if they cannot be rendered. That does not fail the route, which may return any JSON.</returns>
    private static byte[]? RenderFindings(JsonElement findings, JsonElement json, Action<string> warn)
    {
        try
        {
            return FindingsReply.RenderForRoute(findings, json);
        }
        catch (Exception error) when (error is FormatException or Commands.CommandException)
        {
            warn($"returned findings that cannot be rendered: {error.Message}");
            return null;
        }
    }

    private static Dictionary<string, string> ReadHeaders(JsonElement response, bool isFromApplication)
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
            if (isFromApplication && !header.NameEquals("content-length") && !RouteHeaderRules.ReachesClient(header.Name))
            {
                continue;
            }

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
