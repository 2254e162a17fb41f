using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.AspNetCore.WebUtilities;
using static MgrPlatform.Modules.Data.Basics.CallParameters;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>An HTTP request that a module such as <c>rest</c> forwards to another module: the parameters of <c>call_route</c>.</summary>
internal sealed class ForwardedRequest
{
    private const int MaxBodySize = 8 << 20;
    private const int MaxPathLength = 8192;
    private const int MaxAuditNameLength = 200;

    /// <summary>A module must not learn the keys of its callers.</summary>
    private static readonly string[] Credentials = ["authorization", "proxy-authorization", "cookie", "x-api-key"];

    private readonly Dictionary<string, string> _headers = new(StringComparer.Ordinal);

    /// <param name="body">Null if the parameters have it.</param>
    /// <exception cref="InvalidOperationException">A member has the wrong type.</exception>
    public ForwardedRequest(JsonElement parameters, MessageBody? body)
    {
        Parameters = parameters;
        Module = Text(parameters, "module");
        Method = Text(parameters, "method").ToUpperInvariant();
        Path = Text(parameters, "path");
        Caller = Line(OptionalText(parameters, "caller") ?? "");
        KeyKind = OptionalText(parameters, "key_kind");
        if (KeyKind is not (null or "full" or "read_only" or "module" or "module_admin"))
        {
            throw new ModuleCallException(
                -Errno.Invalid, $"the kind of key is '{Line(KeyKind)}'; use full, read_only, module or module_admin");
        }

        MayWrite = Flag(parameters, "may_write");
        AuditName = OptionalText(parameters, "audit_name") is { } name ? ModuleText.Cut(name, MaxAuditNameLength) : null;
        Body = body ?? new MessageBody { Bytes = Convert.FromBase64String(OptionalText(parameters, "body_base64") ?? "") };
        Length = Body.Pipe is null ? Body.Bytes.Length : parameters.TryGetProperty("length", out var length) ? length.GetInt64() : null;
        if (Body.Bytes.Length > MaxBodySize || Path.Length > MaxPathLength)
        {
            throw new ModuleCallException(
                -Errno.TooLong, $"a request's body may have {MaxBodySize >> 20} MiB, and its path {MaxPathLength} characters");
        }

        QueryText = OptionalText(parameters, "query_text") ?? string.Join('&', Members(parameters, "query").SelectMany(
            static member => member.Value.EnumerateArray(),
            static (member, value) => $"{Uri.EscapeDataString(member.Name)}={Uri.EscapeDataString(value.GetString() ?? "")}"));
        var origin = OptionalText(parameters, "origin") ?? "https://localhost";
        if (origin.Split("://", 2) is not [("http" or "https") and var scheme, var host])
        {
            throw new ModuleCallException(-Errno.Invalid, "'origin' must have the form https://HOST:PORT");
        }

        (Scheme, Host) = (scheme, host);
        foreach (var header in Members(parameters, "headers"))
        {
            _headers[header.Name.ToLowerInvariant()] = header.Value.GetString() ?? "";
        }

        Array.ForEach(Credentials, name => _headers.Remove(name));
    }

    public JsonElement Parameters { get; }

    public MessageBody Body { get; set; }

    /// <summary>The length of the body as it was sent; null for a stream of unknown length.</summary>
    public long? Length { get; }

    public string Module { get; }

    public string Method { get; }

    /// <summary>Percent-encoded.</summary>
    public string Path { get; }

    /// <summary>Percent-encoded, and without the question mark.</summary>
    public string QueryText { get; }

    public string Scheme { get; }

    /// <summary>The name and port that the client has used.</summary>
    public string Host { get; }

    public IEnumerable<string> HeaderNames => _headers.Keys;

    /// <summary>The identity of the client's API key.</summary>
    public string Caller { get; }

    /// <summary>Null if the forwarding module does not report it.</summary>
    public string? KeyKind { get; }

    public bool IsFromAdmin => KeyKind is "full" or "module_admin";

    public bool MayWrite { get; }

    /// <summary>The client's name in the audit log; null if the request is not audited.</summary>
    public string? AuditName { get; }

    /// <summary>Whose limits its streams count against.</summary>
    public string Client => AuditName ?? $"caller '{Caller}'";

    public string? FindHeader(string name) => _headers.GetValueOrDefault(name);

    /// <summary>Applies the charset that the client has declared, so that the SDKs need to read only UTF-8.</summary>
    /// <returns>The response for a body that cannot be decoded, or null.</returns>
    public RouteReply? ConvertToUtf8()
    {
        // Only a whole, plain body is text in that charset.
        var isText = !Body.Bytes.IsEmpty && !_headers.ContainsKey("content-range")
            && !RouteHeaderRules.IsEncoded(FindHeader("content-encoding"));
        if (!isText || !MediaTypeHeaderValue.TryParse(FindHeader("content-type"), out var type)
            || type.CharSet?.Trim('"').ToLowerInvariant() is not { } charset || charset == "binary")
        {
            return null;
        }

        if (StrictEncoding(charset) is not { } encoding)
        {
            return RouteProblems.Of(415, $"the charset '{Line(charset)}' is not supported; use utf-8");
        }

        try
        {
            Body = new MessageBody { Bytes = Encoding.UTF8.GetBytes(encoding.GetString(Body.Bytes.Span)) };
        }
        catch (DecoderFallbackException)
        {
            return RouteProblems.Of(400, $"the request's body is not valid {charset}");
        }

        if (charset is not ("utf-8" or "utf8"))
        {
            type.CharSet = "utf-8";
            _headers["content-type"] = type.ToString();
        }

        return null;
    }

    /// <summary>Writes the parameters of <c>route</c>.</summary>
    public void Write(Utf8JsonWriter writer, RouteMatch match)
    {
        writer.WriteString("method", match.Route.Method);
        writer.WriteString("route", match.Route.Mount?.Declared ?? match.Route.Path);
        writer.WriteString("path", "/" + string.Join('/', match.Segments));
        writer.WriteString("caller", Caller);
        if (KeyKind is not null)
        {
            writer.WriteString("key_kind", KeyKind);
        }

        if (match.Route.MaxBodyBytes is not null && Length is { } length)
        {
            _headers["content-length"] = length.ToString(CultureInfo.InvariantCulture);
        }

        if (match.Mounted is { } mounted)
        {
            mounted.Write(writer);
            _headers["host"] = Host;
            if (Length is null)
            {
                _headers["transfer-encoding"] = "chunked"; // Without either header, frameworks assume that there is no body.
            }
        }

        WriteTexts(writer, "params", match.Parameters);
        WriteTexts(writer, "headers", _headers.Select(static header => (header.Key, header.Value)));
        writer.WriteStartObject("query");
        foreach (var (name, values) in match.Mounted is null ? ParseQuery() : [])
        {
            writer.WriteStartArray(name);
            Array.ForEach(values, writer.WriteStringValue);
            writer.WriteEndArray();
        }

        writer.WriteEndObject();
    }

    private List<(string Name, string[] Values)> ParseQuery()
    {
        List<(string Name, string Value)> pairs = [];
        foreach (var pair in new QueryStringEnumerable("?" + QueryText))
        {
            pairs.Add((pair.DecodeName().ToString(), pair.DecodeValue().ToString()));
        }

        return [.. pairs.GroupBy(static pair => pair.Name, static pair => pair.Value, static (name, values) => (name, values.ToArray()))];
    }

    private Encoding? StrictEncoding(string charset) => charset switch
    {
        "utf-8" or "utf8" => new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true),
        "us-ascii" or "ascii" => Encoding.GetEncoding("us-ascii", EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback),
        "iso-8859-1" or "latin1" => Encoding.Latin1,
        "utf-16" or "utf-16le" or "utf-16be" =>
            Encoding.GetEncoding(FindCodePage(charset), EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback),
        _ => null,
    };

    /// <summary>A byte order mark overrides the charset. The reader does not decode, because it would then replace invalid bytes.</summary>
    private int FindCodePage(string charset)
    {
        using var reader = new StreamReader(Body.Open(), Encoding.GetEncoding(charset));
        reader.Peek();
        return reader.CurrentEncoding.CodePage;
    }

    private static List<JsonProperty> Members(JsonElement parameters, string name) =>
        parameters.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? [.. value.EnumerateObject()] : [];

    private static void WriteTexts(Utf8JsonWriter writer, string name, IEnumerable<(string Name, string Value)> members)
    {
        writer.WriteStartObject(name);
        foreach (var member in members)
        {
            writer.WriteString(member.Name, member.Value);
        }

        writer.WriteEndObject();
    }
}
