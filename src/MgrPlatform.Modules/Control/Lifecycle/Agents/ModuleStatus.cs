using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>A module at a moment: what <c>module ls</c> and <c>module info</c> show.</summary>
/// <param name="Kind">Its language, and where it runs.</param>
/// <param name="Reason">Why it is in this state; empty when all is well.</param>
/// <param name="ReloadProblem">Why the newest code does not run, when older code does.</param>
/// <param name="CpuPercent">CPU usage as a percentage of one core.</param>
/// <param name="Restarts">The number of runs that failed.</param>
/// <param name="RestartReason">Why the last of these runs failed. There may have been other errors since.</param>
/// <param name="Runs">Runs that were started, reloads included.</param>
/// <param name="CurrentRun">Number of the run whose code is loaded; another one after each reload.</param>
public sealed record ModuleStatus(
    string Name,
    string Folder,
    string Version,
    string Kind,
    bool IsCephPlugin,
    ModuleState State,
    string Reason,
    string ReloadProblem,
    DateTimeOffset Since,
    int? ProcessId,
    double CpuPercent,
    TimeSpan CpuTime,
    long ResidentBytes,
    long ProportionalBytes,
    long Calls,
    long Failures,
    long Timeouts,
    long Denied,
    string LastDenial,
    TimeSpan MedianLatency,
    TimeSpan P99Latency,
    int QueueLength,
    int Restarts,
    string RestartReason,
    int Runs,
    int? CurrentRun,
    string LastError,
    DateTimeOffset LastErrorTime,
    long LogLinesDropped,
    long NotificationsDropped,
    ImmutableArray<CommandDeclaration> Commands,
    ImmutableArray<OptionDeclaration> Options,
    ImmutableArray<string> NotifyTypes)
{
    public Availability Availability { get; init; } = Availability.Normal;

    /// <summary>The engine of the loaded code.</summary>
    public string Engine { get; init; } = "";

    /// <summary>The fault around the module that keeps it from running; empty if there is none.</summary>
    public string BlockedBy { get; init; } = "";

    /// <summary>Whether the loaded code runs in mgrp-shared.</summary>
    public bool IsShared { get; init; }

    /// <summary>It also grows when a reload fails with the same <see cref="ReloadProblem"/> as the previous one.</summary>
    public int FailedReloads { get; init; }

    /// <inheritdoc cref="ModuleAccount.DataBytes"/>
    public long? DataBytes { get; init; }

    /// <summary>The declarations of the loaded code, or else of the code that was loaded last.</summary>
    public ModuleDeclarations Declarations { get; init; } = ModuleDeclarations.None;
}
