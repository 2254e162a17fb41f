using System.Collections.Frozen;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace MgrPlatform.Plugins.Rest.Modules;

/// <summary>
/// Which headers pass between a client and a module's route. Both directions use an allow list: proxies add credentials under many
/// names, and the response has the same origin as the console, which holds an API key.
/// </summary>
internal static partial class RouteHeaders
{
    private const string CustomPrefix = "x-module-";
    private const int MaxResponseBytes = 8192;

    private const string Policy = "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src data:; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static readonly FrozenSet<string> Request =
    [
        "accept", "accept-language", "content-type", "idempotency-key", "if-match", "if-modified-since", "if-none-match",
        "if-unmodified-since", "range", "traceparent", "user-agent", "x-request-id",
    ];

    private static readonly FrozenSet<string> Response =
    [
        "accept-ranges", "content-disposition", "content-language", "content-range", "content-type", "etag", "last-modified", "location",
        "retry-after", "x-request-id",
    ];

    public static Dictionary<string, string> OfRequest(HttpRequest request) => request.Headers
        .Select(static header => (Name: header.Key.ToLowerInvariant(), Value: header.Value.ToString()))
        .Where(static header => Request.Contains(header.Name) || IsCustom(header.Name))
        .ToDictionary();

    /// <summary>Gives the response an origin of its own, in which a browser runs no script and loads nothing.</summary>
    public static void Confine(HttpResponse response)
    {
        response.Headers.ContentSecurityPolicy = Policy;
        response.Headers.CacheControl = "no-store";
        response.Headers["Cross-Origin-Resource-Policy"] = "same-origin";
        response.Headers["Referrer-Policy"] = "no-referrer";
    }

    /// <exception cref="ProblemException">502: the module's response cannot be sent. Nothing of it has been copied then.</exception>
    public static void CopyResponse(RouteCallResult result, string module, HttpResponse response)
    {
        ProblemException Invalid(string what) => new(StatusCodes.Status502BadGateway, $"module '{module}' returned {what}");
        if (result.Status is < 200 or > 599)
        {
            throw Invalid($"the status {result.Status}; it must be between 200 and 599");
        }

        Dictionary<string, string> headers = new() { ["content-type"] = "application/octet-stream" };
        foreach (var (given, value) in result.Headers)
        {
            var name = given.ToLowerInvariant();
            if (!Response.Contains(name) && !IsCustom(name))
            {
                continue;
            }

            if (value.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            {
                throw Invalid($"a '{name}' header with characters other than printable ASCII");
            }

            headers[name] = name switch
            {
                "content-type" => SafeContentType(value) ?? throw Invalid("an invalid 'content-type' header"),
                "location" => SafeLocation(value, module)
                    ?? throw Invalid("a 'location' header that is not a path of its own routes, such as /jobs/1"),
                _ => value,
            };
        }

        if (headers.Sum(static header => header.Key.Length + header.Value.Length) > MaxResponseBytes)
        {
            throw Invalid($"more than {MaxResponseBytes} bytes of headers");
        }

        response.StatusCode = result.Status;
        foreach (var (name, value) in headers)
        {
            response.Headers[name] = value;
        }
    }

    /// <summary>Also detects percent-encoded dot segments, and those next to an encoded slash or a backslash.</summary>
    public static bool HasDotSegment(string path) => Uri.UnescapeDataString(path).Split('/', '\\').Any(static part => part is "." or "..");

    private static bool IsCustom(string name) => name.StartsWith(CustomPrefix, StringComparison.Ordinal) && HeaderName().IsMatch(name);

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
    private static string? SafeLocation(string value, string module) =>
        value.StartsWith('/') && !value.Contains(' ', StringComparison.Ordinal) && !HasDotSegment(value.Split('?', '#')[0])
            ? RouteProxy.RootOf(module) + value
            : null;

    [GeneratedRegex(@"\A[a-z0-9_-]+\z")]
    private static partial Regex HeaderName();
}
