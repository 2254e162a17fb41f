using System.Text.RegularExpressions;
using Microsoft.Net.Http.Headers;

namespace MgrPlatform;

/// <summary>
/// Which headers pass between a client and a module's route. Both directions use an allow list: proxies add credentials under many
/// names, and the response has the same origin as the console, which holds an API key.
/// </summary>
internal static partial class RouteHeaderRules
{
    private const string CustomPrefix = "x-module-";
    private const int MaxResponseBytes = 8192;

    private static readonly string[] Request =
    [
        "accept", "accept-language", "content-encoding", "content-range", "content-type", "idempotency-key", "if-match",
        "if-modified-since", "if-none-match", "if-range", "if-unmodified-since", "last-event-id", "range", "traceparent", "user-agent",
        "x-request-id",
    ];

    private static readonly string[] Response =
    [
        "accept-ranges", "content-disposition", "content-encoding", "content-language", "content-range", "content-type", "etag",
        "last-modified", "location", "retry-after", "vary", "x-request-id",
    ];

    public static bool ReachesModule(string name) => IsAllowed(Request, name.ToLowerInvariant());

    public static bool ReachesClient(string name) =>
        name.ToLowerInvariant() is var lower && (lower == "link" || IsAllowed(Response, lower));

    /// <summary>Whether a body with this <c>Content-Encoding</c> differs from its plain form.</summary>
    public static bool IsEncoded(string? encoding) =>
        encoding?.Trim() is { Length: > 0 } name && !name.Equals("identity", StringComparison.OrdinalIgnoreCase);

    public static bool IsEventStream(string? contentType) =>
        contentType?.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>The headers that the client gets, with lowercase names.</summary>
    /// <param name="returned">The headers of the module's response.</param>
    /// <param name="root">The path of the module's routes.</param>
    /// <exception cref="FormatException">The response cannot be sent. The message completes "the module returned".</exception>
    public static Dictionary<string, string> ForClient(IReadOnlyDictionary<string, string> returned, string root)
    {
        Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase) { ["content-type"] = "application/octet-stream" };
        var links = "";
        foreach (var (given, value) in returned)
        {
            var name = given.ToLowerInvariant();
            if (name == "link" && IsPrintable(value))
            {
                links = SafeLinks(value, root);
            }
            else if (IsAllowed(Response, name))
            {
                headers[name] = SafeValue(name, value, root);
            }
        }

        var size = headers.Sum(static header => header.Key.Length + header.Value.Length);
        if (size > MaxResponseBytes)
        {
            throw new FormatException($"more than {MaxResponseBytes} bytes of headers");
        }

        // A link never fails a response, because a module may return any.
        if (links.Length > 0 && size + links.Length <= MaxResponseBytes)
        {
            headers["link"] = links;
        }

        return headers;
    }

    /// <summary>Also detects percent-encoded dot segments, and those next to an encoded slash or a backslash.</summary>
    public static bool HasDotSegment(string path) => Uri.UnescapeDataString(path).Split('/', '\\').Any(static part => part is "." or "..");

    private static bool IsAllowed(string[] names, string name) =>
        names.Contains(name) || (name.StartsWith(CustomPrefix, StringComparison.Ordinal) && HeaderName().IsMatch(name));

    private static bool IsPrintable(string value) => !value.AsSpan().ContainsAnyExceptInRange(' ', '~');

    private static string SafeValue(string name, string value, string root) => name switch
    {
        _ when !IsPrintable(value) => throw new FormatException($"a '{name}' header with characters other than printable ASCII"),
        "content-type" => SafeContentType(value) ?? throw new FormatException("an invalid 'content-type' header"),
        "location" => SafeLocation(value, root)
            ?? throw new FormatException("a 'location' header that is not a path of its own routes, such as /jobs/1"),
        _ => value,
    };

    /// <summary>
    /// The sandbox applies to documents only. The console's own policy would accept a script or worker from this origin, and the parts
    /// of a multipart response have headers of their own.
    /// </summary>
    private static string? SafeContentType(string value)
    {
        if (!MediaTypeHeaderValue.TryParse(value, out var parsed))
        {
            return null;
        }

        var type = parsed.MediaType.ToString().ToLowerInvariant();
        var safe = type.Contains("script", StringComparison.Ordinal) ? "text/plain"
            : type == "application/wasm" || type.StartsWith("multipart/", StringComparison.Ordinal) ? "application/octet-stream"
            : type;
        var charset = HeaderUtilities.RemoveQuotes(parsed.Charset).ToString().ToLowerInvariant();
        return HeaderName().IsMatch(charset) ? $"{safe}; charset={charset}" : safe;
    }

    /// <summary>A client that follows a redirect may send its key again, so the target must be one of the module's own routes.</summary>
    private static string? SafeLocation(string value, string root) =>
        value.StartsWith('/') && !HasDotSegment(value.TrimEnd().Split('?', '#')[0]) ? root + EncodeSpaces(value) : null;

    /// <summary>A client follows a link with its key too. Parameters such as anchor and imagesrcset could hold further URLs.</summary>
    private static string SafeLinks(string value, string root)
    {
        List<string> links = [];
        foreach (Match link in Link().Matches(value))
        {
            var target = link.Groups["target"].Value;
            if ((target.StartsWith('?') ? EncodeSpaces(target) : SafeLocation(target, root)) is { } safe)
            {
                var parameters = link.Groups["parameter"].Captures.Select(static parameter => parameter.Value)
                    .Where(static parameter => parameter.Split('=')[0].ToLowerInvariant() is "rel" or "title" or "type" or "hreflang");
                links.Add(string.Join("; ", parameters.Prepend($"<{safe}>")));
            }
        }

        return string.Join(", ", links);
    }

    private static string EncodeSpaces(string url) => url.Replace(" ", "%20", StringComparison.Ordinal);

    // Angle brackets are refused inside quotes too, because simple clients would take them for another link.
    [GeneratedRegex("""<(?<target>[^<>]*)>(?: *; *(?<parameter>[\w*-]+(?:=(?:"[^"\\<>]*"|[^ ",;<>]+))?))*""")]
    private static partial Regex Link();

    [GeneratedRegex(@"\A[a-z0-9_-]+\z")]
    private static partial Regex HeaderName();
}
