using System.Collections.Immutable;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Role;

/// <summary>An action that a <see cref="RoleMachine"/> requests.</summary>
public closed record RoleEffect
{
    public sealed record Send(MMgrBeacon Beacon) : RoleEffect;

    /// <summary>Listen under a fresh nonce, subscribe, fetch keys, begin to run modules; then <see cref="RoleInput.Started"/>.</summary>
    /// <param name="Map">The map that makes this manager active.</param>
    public sealed record Start(MgrMap Map) : RoleEffect;

    /// <summary>Stop all of that; then <see cref="RoleInput.Stopped"/>.</summary>
    /// <param name="Reason">A message for the log.</param>
    public sealed record Stop(string Reason) : RoleEffect;

    /// <summary>Authenticate again with a new global ID; then <see cref="RoleInput.Identified"/>.</summary>
    public sealed record RenewGlobalId : RoleEffect;

    /// <summary>The set of enabled modules has changed.</summary>
    public sealed record RunModules(ImmutableSortedSet<string> Modules) : RoleEffect;

    /// <summary>The monitors have the command table; clients see this manager.</summary>
    public sealed record Available : RoleEffect;
}
