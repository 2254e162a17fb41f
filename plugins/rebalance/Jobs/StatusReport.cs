using System.Globalization;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>The output of <c>rebalance status</c>.</summary>
/// <param name="DrainedOsds">The OSDs that plans do not fill.</param>
/// <param name="PgsOnDrainedOsds">Null while statistics are missing.</param>
/// <param name="RemovalCommands">What to run before the drained OSDs are removed. Empty until they hold no PG.</param>
internal sealed record StatusReport(
    IReadOnlyList<JobSummary> Jobs, IReadOnlyList<int> DrainedOsds, int? PgsOnDrainedOsds, IReadOnlyList<string> RemovalCommands)
{
    public const string Started = "Started. 'rebalance status' shows the progress, and 'rebalance stop' cancels the job.\n";

    /// <summary>What to run so that other managers and sidecars do not fill the drained OSDs. Empty if the cluster marks them.</summary>
    public IReadOnlyList<string> MarkCommands { get; init; } = [];

    public static async Task<StatusReport> ReadAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        JobSummary[] jobs = [.. (await host.Jobs.ListAsync(cancellationToken)).Select(JobSummary.Of)];
        var model = await host.GetPlacementModelAsync(cancellationToken);
        var drained = await Rebalance.Jobs.DrainedOsds.ReadAsync(host, model, cancellationToken);
        if (drained.Count == 0)
        {
            return new StatusReport(jobs, [], 0, []);
        }

        int? pgs = model.IsComplete ? model.Pgs.Count(pg => pg.Uses(drained)) : null;
        var cli = host.Identity.MgrId == "sidecar" ? "mgrp ceph --dir DIR" : "ceph";
        return new StatusReport(jobs, [.. drained.Order()], pgs, pgs == 0 ? ListRemovalCommands(model, drained, cli) : [])
        {
            MarkCommands = await Rebalance.Jobs.DrainedOsds.MarkCommandsAsync(host, model, drained, cancellationToken),
        };
    }

    public string ToText()
    {
        List<string> lines = Jobs.Count == 0 ? ["No job has been started."] : [.. Jobs.Select(static job => job.ToText())];
        if (DrainedOsds.Count > 0)
        {
            var pgs = PgsOnDrainedOsds?.ToString(CultureInfo.InvariantCulture) ?? "unknown";
            lines.Add($"Drained OSDs: {string.Join(' ', DrainedOsds)} (PGs left: {pgs})");
        }

        if (MarkCommands.Count > 0)
        {
            lines.Add("The cluster does not mark them yet, so another manager, sidecar or 'mgrp run' would fill them. Run:");
            lines.AddRange(MarkCommands.Select(static command => $"  {command}"));
        }

        if (RemovalCommands.Count > 0)
        {
            lines.Add("Marking them out or purging them now would move data again. Run this first:");
            lines.AddRange(RemovalCommands.Select(static command => $"  {command}"));
            lines.Add("If 'rebalance hold' cannot pin some PGs, it fails and names them. Unset the flags to let those move.");
        }

        if (DrainedOsds.Count > 0 && PgsOnDrainedOsds == 0)
        {
            lines.Add("With CRUSH weight 0, they can be stopped and purged once 'ceph osd safe-to-destroy' agrees.");
        }

        return string.Join('\n', lines) + "\n";
    }

    /// <summary>Removing an OSD's weight changes CRUSH's results and drops upmaps. After that, its removal changes nothing.</summary>
    private static string[] ListRemovalCommands(PlacementModel model, HashSet<int> drained, string cli)
    {
        var weighted = model.Osds.Values.Where(osd => drained.Contains(osd.Id) && osd.CrushWeight > 0).ToList();
        return weighted.Count == 0 ? [] :
        [
            "ceph osd set norebalance",
            "ceph osd set nobackfill",
            .. weighted.Select(static osd => $"ceph osd crush reweight osd.{osd.Id} 0"),
            $"{cli} rebalance hold && ceph osd unset nobackfill && ceph osd unset norebalance",
        ];
    }
}

internal sealed record JobSummary(string Name, string Title, string Status, double? Progress, double? RemainingSeconds, string Message)
{
    public static JobSummary Of(Job job)
    {
        var lastResult = job.Error.Length > 0 ? job.Error : job.Message;
        var message = job.WaitingFor is { } cause ? $"waiting for {cause}" : lastResult;
        return new JobSummary(job.Name, job.Title, job.Status, job.Progress, job.Remaining?.TotalSeconds, message);
    }

    public string ToText()
    {
        var progress = Progress is { } share ? $", {(int)(100 * share)}%" : "";
        var minutes = (long)Math.Ceiling((RemainingSeconds ?? 0) / 60);
        var remaining = RemainingSeconds is null ? "" : $", about {minutes / 60}h {minutes % 60}m left";
        return $"{Title}: {Status}{progress}{remaining}\n  {Message}".TrimEnd();
    }
}
