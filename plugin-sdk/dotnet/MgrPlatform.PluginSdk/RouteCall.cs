using System.Collections.ObjectModel;

namespace MgrPlatform.PluginSdk;

/// <summary>An HTTP request for a route of a module; see <see cref="ModuleHost.CallRouteAsync"/>.</summary>
/// <param name="Module">The module that declares the route.</param>
/// <param name="Method">The HTTP method: <c>GET</c>.</param>
/// <param name="Path">The percent-encoded path within the module's routes: <c>/osds/3</c>.</param>
public sealed record RouteCall(string Module, string Method, string Path)
{
    /// <summary>The decoded values of each query parameter.</summary>
    public IReadOnlyDictionary<string, string[]> Query { get; init; } = ReadOnlyDictionary<string, string[]>.Empty;

    /// <summary>The query as the client has sent it, without the question mark. If it is set, <see cref="Query"/> is ignored.</summary>
    public string? QueryText { get; init; }

    /// <summary>The scheme and host that the client has used, such as <c>https://mgr1:8002</c>, for an application's links.</summary>
    public string? Origin { get; init; }

    /// <summary>The request's headers. Their names are sent in lowercase.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The request's body.</summary>
    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>The identity of the API key that made the request.</summary>
    public string Caller { get; init; } = "";

    /// <summary>The kind of that key. A route with the permission <c>admin</c> needs an administrator's key.</summary>
    public ApiKeyKind KeyKind { get; init; }

    /// <summary>Whether the caller may use routes with the permission <c>rw</c>.</summary>
    public bool MayWrite { get; init; }

    /// <summary>
    /// The client's name in the audit log, such as <c>key 'ada'</c>. If it is set, the manager logs the call unless the route has the
    /// permission <c>r</c>.
    /// </summary>
    public string? AuditName { get; init; }
}
