using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>The store of <c>mgrp run</c> is discarded. On a live cluster, a changing command may use it only if the user agrees.</summary>
internal static class TemporaryStore
{
    public const string Flag = "temporary-store";

    /// <summary><c>--store</c> asks for a rehearsal. With <c>--act</c> it is none, because the changes to the cluster remain.</summary>
    public static bool IsAllowed(CephArguments arguments) =>
        arguments.ValuesOf(Flag).Any() || (arguments.ValuesOf("store").Any() && !arguments.ValuesOf("act").Any());

    /// <param name="what">What the command does, such as "writes the store".</param>
    /// <param name="running">The hosts that would keep the data.</param>
    public static string Explain(CephArguments arguments, CommandEntry entry, string what, string module, RunningModule[] running) =>
        $"'{entry.Prefix}' {what} of module {module}, which 'mgrp run' discards. Pass --{Flag} to accept that, or "
        + (running.Length > 0
            ? $"use the module {RunningModule.Refer(running, entry, arguments)}"
            : "enable the module in 'mgrp sidecar' or the mgrp manager.");
}
