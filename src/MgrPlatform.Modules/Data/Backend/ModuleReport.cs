using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Options;

namespace MgrPlatform.Modules.Data.Backend;

/// <summary>What is reported to the cluster about a module, running or not.</summary>
/// <param name="Reason">Why it cannot run; empty when it can.</param>
/// <param name="Options">Its own. <c>HostOptions.ListedFor</c> returns those that the cluster accepts.</param>
public sealed record ModuleReport(
    string Name, bool CanRun, string Reason, ImmutableArray<OptionDeclaration> Options, ImmutableArray<CommandDeclaration> Commands)
{
    /// <summary>The module has not been loaded yet, so <see cref="Options"/> is empty.</summary>
    public bool AreOptionsUnknown { get; init; }

    /// <summary>It cannot read an invalid value. A module for ceph-mgr can.</summary>
    public bool HasStrictOptions { get; init; }
}
