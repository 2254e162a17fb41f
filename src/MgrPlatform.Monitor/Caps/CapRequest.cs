using System.Collections.ObjectModel;
using System.Net;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Caps;

/// <summary>An action to check against an entity's caps.</summary>
/// <param name="Name">The entity that makes the request.</param>
/// <param name="Service">The service that is accessed. For a command, this is its module.</param>
/// <param name="Command">The command's prefix; empty if the request is not a command.</param>
/// <param name="Needed">The permissions that the action requires.</param>
/// <param name="From">The address that the entity connects from.</param>
public sealed record CapRequest(EntityName Name, string Service, string Command, CapPermissions Needed, IPAddress? From)
{
    public IReadOnlyDictionary<string, string> Arguments { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>See <see cref="CephSpelling"/>.</summary>
    public IReadOnlyDictionary<string, string>? CephSpellings { get; init; }

    /// <summary>
    /// The file system that the action changes, so that grants for other file systems do not count. It is empty for a change that
    /// needs a grant for all file systems, and null if the action changes none.
    /// </summary>
    public string? Filesystem { get; init; }
}
