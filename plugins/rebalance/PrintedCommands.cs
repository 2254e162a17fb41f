using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>The flag <c>--commands</c> and those that modify it.</summary>
/// <param name="IsReversed">Whether to print the commands that restore the present upmaps instead.</param>
internal sealed record PrintedCommands(bool IsRequested, bool IsReversed = false, bool AllowsEstimates = false)
{
    public bool IsWanted => IsRequested || IsReversed;

    /// <summary>The lines go to the output, so that a shell can read them, and the summary goes to stderr.</summary>
    public static CommandReply Reply(IReadOnlyList<string> lines, string summary)
    {
        var advice = lines.Count > 0 ? "\n\nRun 'ceph balancer off' first, or Ceph's balancer moves the data back." : "";
        return CommandReply.Success(string.Concat(lines.Select(static line => line + "\n")), summary.TrimEnd() + advice);
    }

    /// <summary>The pairs of an upmap command, in one list.</summary>
    public static int[] OsdsOf(JsonObject command) => [.. command["id"]?.AsArray().GetValues<int>() ?? []];

    public async Task RequireMeasuredSizesAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        if (IsWanted && !AllowsEstimates && await PlanInput.AreSizesEstimatedAsync(host, cancellationToken))
        {
            throw new CommandException(
                ErrorCode.PermissionDenied,
                "the sizes in a report are estimates, so these commands could lose space; use the cluster or 'mgrp snapshot', "
                + "or add --allow-estimates");
        }
    }

    public async Task<List<string>> FormatAsync(ModuleHost host, WhatIfResult outcome, CancellationToken cancellationToken)
    {
        if (!IsReversed)
        {
            return [.. outcome.Commands.Select(static command => Line($"{command["pgid"]}", OsdsOf(command)))];
        }

        var map = await host.GetAsync<OsdMapDocument>(cancellationToken);
        var present = map.PgUpmapItems.ToLookup(static upmap => upmap.Pgid, static upmap => upmap.Mappings);
        var pgs = outcome.Commands.Select(static command => $"{command["pgid"]}");
        return [.. pgs.Select(pg => Line(pg, [.. present[pg].SelectMany(static pairs => pairs).SelectMany(OsdsOf)]))];
    }

    private static int[] OsdsOf(OsdMove pair) => [pair.From, pair.To];

    private static string Line(string pg, int[] pairs) =>
        pairs.Length > 0 ? $"ceph osd pg-upmap-items {pg} {string.Join(' ', pairs)}" : $"ceph osd rm-pg-upmap-items {pg}";
}
