namespace MgrPlatform.Script.Bindings;

/// <summary>How a request reaches its server.</summary>
/// <param name="Proxy">A URL, optionally with user and password; empty for a direct connection.</param>
/// <param name="Ca">PEM certificates that replace the system's CAs, as Node's option <c>ca</c> does; empty to keep them.</param>
internal sealed record HttpRoute(bool FollowsRedirects, string Proxy, string Ca);
