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

    /// <param name="arguments">The arguments as the client sent them, which keys of mgrp 0.8.0 and earlier are written for.</param>
    /// <param name="cephSpellings">See <see cref="CephSpelling"/>.</param>
    public bool ConstraintsHold(IReadOnlyDictionary<string, string> arguments, IReadOnlyDictionary<string, string>? cephSpellings) =>
        Constraints.All(constraint =>
            (arguments.TryGetValue(constraint.Key, out var sent) && constraint.Value.Holds(sent))
            || (cephSpellings?.GetValueOrDefault(constraint.Key) is { } spelled && constraint.Value.Holds(spelled)));

    /// <summary>Whether the grant applies to a client with this address.</summary>
    public bool Reaches(IPAddress? address) => Network?.Contains(address) ?? true;
}
