using System.Net;

namespace MgrPlatform.Manager.Caps;

/// <summary>A command that a client requests to run.</summary>
/// <param name="Service">The handling service: <c>py</c> for modules, <c>osd</c>, <c>pg</c> … for the manager's own.</param>
/// <param name="Module">The module that owns it; empty for the manager's own.</param>
/// <param name="Prefix">Empty when a module asks about arguments alone.</param>
/// <param name="Needs">The required permissions, a subset of <c>rwx</c>.</param>
/// <param name="Address">Where the caller is; null when that is not known.</param>
internal sealed record CommandClaim(
    string Service, string Module, string Prefix, IReadOnlyDictionary<string, string> Arguments, string Needs, IPAddress? Address)
{
    /// <summary>See <see cref="MgrPlatform.Commands.Caps.CephSpelling"/>.</summary>
    public IReadOnlyDictionary<string, string>? CephSpellings { get; init; }
}
