using System.Runtime.CompilerServices;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Runs.Runtimes;

/// <summary>What it takes to start one run of a plugin.</summary>
/// <param name="Plugin">The plugin to run.</param>
/// <param name="Run">Counts the runs of this module; part of the names of its private files.</param>
/// <param name="Calls">Handles the module's calls to the host.</param>
/// <param name="Log">Where its output goes.</param>
/// <param name="Attach">When true, waits for the runner to be started manually instead of starting it.</param>
/// <param name="ReportAttachLine">Receives the command that starts the runner manually.</param>
public sealed record RunnerStart(
    Plugin Plugin, int Run, IRpcHandler Calls, ModuleLog Log, bool Attach = false, Action<string>? ReportAttachLine = null)
{
    /// <summary>The number of a run that only reads a module's declarations. Regular runs count from 1.</summary>
    public const int DescribingRun = 0;

    // Boxed, because a runtime may set it on a copy of this record.
    private readonly StrongBox<string> _folder = new(Plugin.Folder);

    /// <summary>The numbers of the module's runs that still need their files.</summary>
    public IReadOnlyList<int> OtherRuns { get; init; } = [];

    /// <summary>The run is started as <see cref="DebugOptions"/> describes.</summary>
    public bool UsesDebugger { get; init; }

    /// <summary>Null for an unconfined run.</summary>
    public Confinement? Confinement { get; init; }

    /// <summary>Returns the module's limits with the operator's current values.</summary>
    internal Func<PluginLimits> CurrentLimits { get; init; } = () => Plugin.Limits;

    /// <summary>Called with true before a build, and with false after it.</summary>
    internal Action<bool>? ReportBuild { get; init; }

    /// <summary>The runtime adds the mistakes that it finds while it prepares the run. They do not prevent the start.</summary>
    internal List<string> Warnings { get; } = [];

    /// <summary>Like <see cref="Warnings"/>, but they never fail a check.</summary>
    internal List<string> Notes { get; } = [];

    internal List<string> CompilerWarnings { get; } = [];

    /// <summary>The directory that the module sees as its own. The runtime sets it to a project's published files.</summary>
    internal string Folder { get => _folder.Value!; set => _folder.Value = value; }

    /// <summary>Whether the run is trusted like the manager's own code. A module that is not enabled is never trusted.</summary>
    internal bool HasHostIsolation => Plugin.IsInHost && Run != DescribingRun && Confinement is null && !UsesDebugger;

    internal HeapLimit CurrentHeapLimit() => new(Plugin, CurrentLimits().MemoryMib);

    internal void Add(AssemblyReview review)
    {
        Warnings.AddRange(review.Warnings);
        Notes.AddRange(review.Notes);
    }
}
