using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Role;

/// <summary>An input to a <see cref="RoleMachine"/>.</summary>
public closed record RoleInput
{
    /// <summary>A monitor authenticated this manager under this global id.</summary>
    public sealed record Identified(ulong Gid) : RoleInput;

    public sealed record MapChanged(MgrMap Map) : RoleInput;

    /// <param name="Problem">Why a map cannot be decoded, which makes this manager unfit to serve; null when all maps decode.</param>
    public sealed record MapProblemChanged(string? Problem) : RoleInput;

    /// <summary>The monitors treat this manager as a standby, regardless of the latest map it has received.</summary>
    public sealed record Dismissed : RoleInput;

    /// <summary>The result of <see cref="RoleEffect.Start"/>: the manager listens on these addresses.</summary>
    public sealed record Started(EntityAddressVector Addresses) : RoleInput;

    /// <summary>The modules that shall run do, or never will.</summary>
    public sealed record Settled : RoleInput;

    /// <summary>The result of <see cref="RoleEffect.Stop"/>.</summary>
    public sealed record Stopped : RoleInput;

    /// <summary>The complete list of commands that this manager handles.</summary>
    public sealed record CommandsChanged(IReadOnlyList<MonCommand> Commands) : RoleInput;

    public sealed record ModulesChanged(IReadOnlyList<MgrModule> Modules) : RoleInput
    {
        /// <summary>The modules whose options are not known yet.</summary>
        public IReadOnlyList<string> Unknown { get; init; } = [];
    }

    /// <summary>The service URI of each module.</summary>
    public sealed record ServicesChanged(IReadOnlyDictionary<string, string> Services) : RoleInput;

    /// <summary>The complete list of the modules' cluster clients, with their names and addresses.</summary>
    public sealed record ClientsChanged(IReadOnlyList<KeyValuePair<string, EntityAddressVector>> Clients) : RoleInput;

    /// <summary>What <c>mgr metadata</c> shows.</summary>
    public sealed record Described(IReadOnlyDictionary<string, string> Metadata) : RoleInput;

    /// <summary>This manager's metadata as the monitors have it; see <see cref="RoleMachine.HasUnconfirmedTable"/>.</summary>
    /// <param name="MapEpoch">The machine's epoch when the query was sent.</param>
    public sealed record MetadataStored(IReadOnlyDictionary<string, string> Metadata, uint MapEpoch) : RoleInput;

    /// <summary>Whether the monitors accept a new command table at any time. Ceph's do only when a manager becomes available.</summary>
    public sealed record MonitorsKnown(bool TakeTables) : RoleInput;

    /// <summary>Time has passed. Several a second.</summary>
    public sealed record Tick : RoleInput;
}
