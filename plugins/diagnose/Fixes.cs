using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>Has the host review the commands of the findings.</summary>
internal static class Fixes
{
    private const string Caution = "The proposed change is not known to be safe, so read its effect first.";

    /// <param name="findings">In the order in which they are printed.</param>
    public static async Task ReviewAsync(List<Finding> findings, ClusterData cluster)
    {
        // The model knows only Ceph's commands, and 'module profile' changes nothing.
        var entries = findings.Index()
            .Where(static entry => entry.Item is { Fix: not null, Id: not Monitors.ManagerAnalysis.HungId }).ToList();
        if (entries.Count == 0)
        {
            return;
        }

        try
        {
            var model = await cluster.GetPlacementAsync();
            var fixes = entries.Select(static entry => Propose(entry.Item));
            var reviews = await model.ReviewFixesAsync(fixes, thorough: false, cluster.CancellationToken);
            foreach (var ((index, finding), review) in entries.Zip(reviews))
            {
                findings[index] = Apply(finding, review);
            }
        }
        catch (Exception error) when (error is ModuleCallException or MissingDataException)
        {
            foreach (var (index, finding) in entries)
            {
                findings[index] = Withhold(finding) with { Effect = $"The fix is withheld. It could not be assessed: {error.Message}" };
            }
        }
    }

    private static ProposedFix Propose(Finding finding) =>
        new() { Script = finding.Fix!, Kind = finding.Id, RestoresIo = finding.Harm == Harm.BlockedIo };

    private static Finding Apply(Finding finding, FixReview review) => review.IsAccepted
        ? finding with { Effect = review.Effect, MovesData = review.MovesData, BytesMoved = review.BytesMoved }
        : Withhold(finding) with { Effect = $"{review.Effect} {review.Remedy}".TrimEnd() };

    /// <summary>The advice describes the same change in words, so a reader could make it without the command.</summary>
    private static Finding Withhold(Finding finding) => finding.Fallback is null
        ? finding with { Fix = null, Advice = $"{finding.Advice} {Caution}".TrimStart() }
        : finding with { Fix = null, Fallback = $"{Caution} {finding.Fallback}" };
}
