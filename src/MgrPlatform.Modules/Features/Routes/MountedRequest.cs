using System.Buffers;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>A request as a mounted application sees it, and the rules that keep that application within its mount.</summary>
internal sealed partial class MountedRequest
{
    private const int MaxLoggedPath = 200;

    // A URL parser would take the others for the end of the path or for a slash, after the key's path prefix was checked.
    private static readonly SearchValues<char> PathCharacters = PrintableExcept("#?\\");
    private static readonly SearchValues<char> QueryCharacters = PrintableExcept("#");

    private readonly ForwardedRequest _request;
    private readonly MountDeclaration _mount;
    private readonly string _root;
    private readonly string _path;
    private readonly string _query;

    /// <exception cref="ModuleCallException">The path has a dot segment.</exception>
    public MountedRequest(ForwardedRequest request, MountDeclaration mount)
    {
        if (request.Path.AsSpan().ContainsAny('.', '%') && RouteHeaderRules.HasDotSegment(request.Path))
        {
            throw new ModuleCallException(-Errno.Invalid, "the path of a module's route must not contain '.' or '..' segments");
        }

        var below = (request.Path.StartsWith('/') ? request.Path[1..] : request.Path).Split('/', mount.Segments.Length + 1);
        (_request, _mount, _root) = (request, mount, RouteUrls.BaseOf("/", request.Module));
        _path = "/" + Escape(below.ElementAtOrDefault(mount.Segments.Length) ?? "", PathCharacters);
        _query = Escape(request.QueryText, QueryCharacters);
    }

    /// <summary>The method and path for a log. It omits the query, which may hold secrets, and cannot close the quotes around it.</summary>
    /// <param name="mask">A secret that is cut in two would no longer be recognized by the log.</param>
    public string Describe(Func<string, string> mask)
    {
        var path = _path.Length > MaxLoggedPath || _path.Contains('\'', StringComparison.Ordinal)
            ? ModuleText.Cut(mask(_path).Replace("'", "%27", StringComparison.Ordinal), MaxLoggedPath)
            : _path;
        return $"{_request.Method} {_mount.Prefix}{path}";
    }

    /// <summary>Frameworks can take a request's method from its query, a header or a form, after its permission was checked.</summary>
    /// <returns>The response for a GET request that could become a change, or null.</returns>
    public RouteReply? RefuseMethodOverride()
    {
        if (_request.Method is not ("GET" or "HEAD"))
        {
            return null;
        }

        if (_request.Length is not 0)
        {
            return RouteProblems.Of(400, "a GET request to a mounted application must not have a body");
        }

        var hasOverride = (_query.Length > 0 && OverrideParameter().IsMatch(Uri.UnescapeDataString(_query.Replace('+', ' '))))
            || _request.HeaderNames.Any(static name => name.Contains("method", StringComparison.Ordinal));
        return hasOverride
            ? RouteProblems.Of(400, "a GET request must not override its method, as '_method' does; send the request with that method")
            : null;
    }

    /// <summary>Writes the member <c>mount</c> of a <c>route</c> request.</summary>
    public void Write(Utf8JsonWriter writer)
    {
        writer.WriteStartObject("mount");
        writer.WriteString("scheme", _request.Scheme);
        writer.WriteString("base", _root + _mount.Prefix);
        writer.WriteString("path", _path);
        writer.WriteString("query", _query);
        writer.WriteEndObject();
    }

    /// <summary>Turns the URLs of a response into paths below the module's routes, which is all that <c>rest</c> lets pass.</summary>
    public void ResolveUrls(Dictionary<string, string> headers)
    {
        if (headers.TryGetValue("location", out var location))
        {
            headers["location"] = Resolve(location);
        }

        if (headers.TryGetValue("link", out var links))
        {
            headers["link"] = LinkTarget().Replace(links, link => Resolve(link.Value));
        }
    }

    /// <returns>Something that is not a path if the URL leaves the module's routes.</returns>
    private string Resolve(string url)
    {
        var sent = $"{_request.Scheme}://{_request.Host}{_root}{_mount.Prefix}{_path}{(_query.Length > 0 ? "?" : "")}{_query}";
        if (!Uri.TryCreate(sent, UriKind.Absolute, out var own) || !Uri.TryCreate(own, url, out var target))
        {
            return "";
        }

        if (target.Scheme is not ("http" or "https") || target.Authority != own.Authority)
        {
            return target.AbsoluteUri;
        }

        var (path, rest) = (target.AbsolutePath, target.Query + target.Fragment);
        if (path == _root || path.StartsWith(_root + "/", StringComparison.Ordinal))
        {
            return (path == _root ? "/" : path[_root.Length..]) + rest;
        }

        // An application that was written for a server of its own takes its mount for the root.
        var isFromRoot = url.StartsWith('/') || url.StartsWith(target.Scheme + "://", StringComparison.OrdinalIgnoreCase);
        return isFromRoot ? _mount.Prefix + path + rest : target.AbsoluteUri;
    }

    private static string Escape(string text, SearchValues<char> allowed) => text.AsSpan().ContainsAnyExcept(allowed)
        ? string.Concat(text.EnumerateRunes().Select(rune =>
            rune.IsAscii && allowed.Contains((char)rune.Value) ? $"{rune}" : Uri.EscapeDataString($"{rune}")))
        : text;

    private static SearchValues<char> PrintableExcept(string others) =>
        SearchValues.Create([.. Enumerable.Range('!', '~' - '!' + 1).Select(static code => (char)code).Except(others)]);

    /// <summary>
    /// Such as <c>_method</c>, <c>$httpMethod</c> and <c>X-HTTP-Method-Override</c>, also in brackets. A filter such as
    /// <c>method=DELETE</c> does not match.
    /// </summary>
    [GeneratedRegex(
        @"(?:\A|[&;])[\[ ]*(?:(?:[_$]+|x[-_])(?:http[-_]?)?method|(?:http[-_]?)?method[-_]?override)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OverrideParameter();

    [GeneratedRegex("(?<=<)[^<>]*(?=>)")]
    private static partial Regex LinkTarget();
}
