using System.Collections.ObjectModel;
using System.Net;

namespace MgrPlatform.Commands.Caps;

/// <summary>One "allow" of a capability: for a service, for a command, by a profile, or for everything.</summary>
/// <param name="Service">Empty unless the grant is for one service.</param>
/// <param name="Command">The words of the one command that the grant is for; else empty.</param>
/// <param name="Profile">The name of a set of grants; else empty.</param>
public sealed record CapGrant(string Service, string Command, string Profile, CapPermissions Permissions, CapNetwork? Network = null)
{
    /// <summary>What the command's arguments must be. One that is absent denies.</summary>
    public IReadOnlyDictionary<string, ArgumentConstraint> Constraints { get; init; } =
        ReadOnlyDictionary<string, ArgumentConstraint>.Empty;

    /// <summary>The one file system that a client with this grant may see; empty for all.</summary>
    public string Filesystem { get; init; } = "";

    /// <summary>The one module of the managers that it is for; else empty.</summary>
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

    /// <summary>Whether it holds for somebody who connects from there.</summary>
    public bool Reaches(IPAddress? address) => Network?.Contains(address) ?? true;
}
