using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using static MgrPlatform.Modules.Data.Basics.CallParameters;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>An HTTP request that a module such as <c>rest</c> forwards to another module: the parameters of <c>call_route</c>.</summary>
internal sealed class ForwardedRequest
{
    public const int MaxBodySize = 8 << 20;

    private const int MaxPathLength = 8192;
    private const int MaxAuditNameLength = 200;

    /// <summary>A module must not learn the keys of its callers.</summary>
    private static readonly string[] Credentials = ["authorization", "proxy-authorization", "cookie", "x-api-key"];

    private readonly Dictionary<string, string[]> _query = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _headers = new(StringComparer.Ordinal);
    private byte[] _body;

    /// <exception cref="InvalidOperationException">A member has the wrong type.</exception>
    public ForwardedRequest(JsonElement parameters)
    {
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
        _body = Convert.FromBase64String(OptionalText(parameters, "body_base64") ?? "");
        if (_body.Length > MaxBodySize || Path.Length > MaxPathLength)
        {
            throw new ModuleCallException(
                -Errno.TooLong, $"a request's body may have {MaxBodySize >> 20} MiB, and its path {MaxPathLength} characters");
        }

        foreach (var member in Members(parameters, "query"))
        {
            _query[member.Name] = [.. member.Value.EnumerateArray().Select(static value => value.GetString() ?? "")];
        }

        foreach (var header in Members(parameters, "headers"))
        {
            _headers[header.Name.ToLowerInvariant()] = header.Value.GetString() ?? "";
        }

        Array.ForEach(Credentials, name => _headers.Remove(name));
    }

    public string Module { get; }

    public string Method { get; }

    /// <summary>Percent-encoded.</summary>
    public string Path { get; }

    /// <summary>The identity of the client's API key.</summary>
    public string Caller { get; }

    /// <summary>Null if the forwarding module does not report it.</summary>
    public string? KeyKind { get; }

    public bool IsFromAdmin => KeyKind is "full" or "module_admin";

    public bool MayWrite { get; }

    /// <summary>The client's name in the audit log; null if the request is not audited.</summary>
    public string? AuditName { get; }

    /// <summary>Applies the charset that the client has declared, so that the SDKs need to read only UTF-8.</summary>
    /// <returns>The response for a body that cannot be decoded, or null.</returns>
    public RouteReply? ConvertToUtf8()
    {
        if (_body.Length == 0 || !MediaTypeHeaderValue.TryParse(_headers.GetValueOrDefault("content-type"), out var type)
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
            _body = Encoding.UTF8.GetBytes(encoding.GetString(_body));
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
        writer.WriteString("route", match.Route.Path);
        writer.WriteString("path", "/" + string.Join('/', match.Segments));
        writer.WriteString("caller", Caller);
        if (KeyKind is not null)
        {
            writer.WriteString("key_kind", KeyKind);
        }

        WriteTexts(writer, "params", match.Parameters);
        WriteTexts(writer, "headers", _headers.Select(static header => (header.Key, header.Value)));
        writer.WriteStartObject("query");
        foreach (var (name, values) in _query)
        {
            writer.WriteStartArray(name);
            Array.ForEach(values, writer.WriteStringValue);
            writer.WriteEndArray();
        }

        writer.WriteEndObject();

        // Escapes can make a text six times as long, which a large body has no room for.
        if (_body.Length <= MaxBodySize / 4 && Utf8.IsValid(_body))
        {
            writer.WriteString("body", _body);
        }
        else
        {
            writer.WriteString("body", "");
            writer.WriteBase64String("body_base64", _body);
        }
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
        using var reader = new StreamReader(new MemoryStream(_body), Encoding.GetEncoding(charset));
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
