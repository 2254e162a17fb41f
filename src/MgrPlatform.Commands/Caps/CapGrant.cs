using System.Collections.ObjectModel;
using System.Net;

namespace MgrPlatform.Commands.Caps;

/// <summary>One "allow" of a capability: for a service, for a command, by a profile, or for everything.</summary>
/// <param name="Service">Empty unless the grant is for one service.</param>
/// <param name="Command">The command's prefix; empty unless the grant is for one command.</param>
/// <param name="Profile">The profile's name; empty unless the grant is for a profile.</param>
public sealed record CapGrant(string Service, string Command, string Profile, CapPermissions Permissions, CapNetwork? Network = null)
{
    /// <summary>The conditions on the command's arguments. The grant does not apply if a constrained argument is missing.</summary>
    public IReadOnlyDictionary<string, ArgumentConstraint> Constraints { get; init; } =
        ReadOnlyDictionary<string, ArgumentConstraint>.Empty;

    /// <summary>The one file system that a client with this grant may see; empty for all.</summary>
    public string Filesystem { get; init; } = "";

    /// <summary>The manager module's name; empty unless the grant is for one module.</summary>
    public string Module { get; init; } = "";

    public bool IsAllowAll => Permissions == CapPermissions.Any && IsForAllServices && Filesystem.Length == 0;

    internal bool IsForAllServices => Service.Length == 0 && Command.Length == 0 && Profile.Length == 0 && Module.Length == 0;

    public static CapGrant ForService(string service, CapPermissions permissions) => new(service, "", "", permissions);

    public static CapGrant ForCommand(string command, params (string Argument, ArgumentConstraint Constraint)[] constraints) =>
        new("", command, "", CapPermissions.All)
        {
            Constraints = constraints.ToDictionary(static pair => pair.Argument, static pair => pair.Constraint, StringComparer.Ordinal),
        };

    public bool ConstraintsHold(IReadOnlyDictionary<string, string> arguments) =>
        Constraints.All(constraint => arguments.TryGetValue(constraint.Key, out var value) && constraint.Value.Holds(value));

    /// <summary>Whether the grant applies to a client with this address.</summary>
    public bool Reaches(IPAddress? address) => Network?.Contains(address) ?? true;
}
