using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>The options of a module host that runs as a client of the cluster.</summary>
/// <param name="StoreDirectory">Null for a single command: nothing is stored, and no schedule runs.</param>
public sealed record SidecarOptions(ModuleHostOptions Host, string? StoreDirectory)
{
    /// <summary>What modules get as the manager's name.</summary>
    public const string ManagerId = "sidecar";

    /// <summary>The modules that a new store enables.</summary>
    public ImmutableList<string> InitialModules { get; init; } = [];

    /// <summary>Modules without a stored mode send their changes.</summary>
    public bool Acts { get; init; }

    /// <summary>Is called with the data that a module is about to wait for. The result is disposed when the wait ends.</summary>
    public Func<string, IDisposable?>? ReportWait { get; init; }

    internal CommandHints Hints =>
        StoreDirectory is null ? Host.Hints : CommandHints.ForSidecar(Path.GetDirectoryName(Path.GetFullPath(StoreDirectory))!);
}
