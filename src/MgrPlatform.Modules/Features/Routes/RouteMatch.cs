using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>The route that handles a request, and the decoded segments of the request's path.</summary>
internal sealed record RouteMatch(RouteDeclaration Route, string[] Segments)
{
    /// <summary>Set if the route belongs to a mount.</summary>
    public MountedRequest? Mounted { get; init; }

    public IEnumerable<(string Name, string Value)> Parameters => Route.Segments.Zip(Segments)
        .Where(pair => Route.Mount is null && RouteDeclaration.IsParameter(pair.First))
        .Select(static pair => (pair.First[1..^1], pair.Second));

    /// <summary>
    /// A literal segment takes precedence over a parameter, from left to right. A mount gets what no other route matches, and the longest
    /// mount goes first.
    /// </summary>
    /// <param name="path">Percent-encoded. It is decoded after it is split, so a parameter can contain a slash.</param>
    /// <exception cref="ModuleCallException">No route has this path (ENOENT), or none with this method (EOPNOTSUPP).</exception>
    public static RouteMatch Find(string module, IEnumerable<RouteDeclaration> routes, string method, string path)
    {
        var segments = Array.ConvertAll(RouteDeclaration.Split(path), Uri.UnescapeDataString);
        method = method == "HEAD" ? "GET" : method;
        RouteDeclaration? best = null;
        foreach (var route in routes)
        {
            if (route.Method == method && Fits(route, segments) && (best is null || Precedes(route, best)))
            {
                best = route;
            }
        }

        return best is null ? throw Refuse(module, routes, segments, path) : new RouteMatch(best, segments);
    }

    private static ModuleCallException Refuse(string module, IEnumerable<RouteDeclaration> routes, string[] segments, string path)
    {
        var fitting = routes.Where(route => Fits(route, segments)).OrderBy(Precedence, StringComparer.Ordinal).ToList();
        var methods = string.Join(", ", fitting.Select(static route => route.Method).Distinct());
        return fitting.Count == 0
            ? new(-Errno.NotFound, $"module '{module}' has no route '{ModuleText.OneLine(path)}'")
            : new(-Errno.NotSupported, $"the route '{fitting[0].Path}' of module '{module}' allows only {methods}");
    }

    private static bool Precedes(RouteDeclaration first, RouteDeclaration second) => (first.Mount, second.Mount) switch
    {
        (null, null) => string.CompareOrdinal(Precedence(first), Precedence(second)) < 0,
        ({ } one, { } other) => one.Segments.Length > other.Segments.Length,
        _ => first.Mount is null,
    };

    private static bool Fits(RouteDeclaration route, string[] segments)
    {
        if (route.Mount is { } mount)
        {
            return segments.AsSpan().StartsWith(mount.Segments.AsSpan());
        }

        var fits = route.Segments.Length == segments.Length;
        for (var i = 0; fits && i < segments.Length; i++)
        {
            fits = RouteDeclaration.IsParameter(route.Segments[i]) ? segments[i].Length > 0 : route.Segments[i] == segments[i];
        }

        return fits;
    }

    private static string Precedence(RouteDeclaration route) =>
        string.Concat(route.Segments.Select(static segment => RouteDeclaration.IsParameter(segment) ? '1' : '0'));
}
