using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Deleted snapshots that still take space. Trimming them costs no data, so that comes before any other cure.</summary>
internal static class PendingTrims
{
    public const string Flag = "nosnaptrim";

    public static Finding AddTo(Finding finding, PgSurvey survey, IReadOnlyCollection<int> osds) =>
        AddTo(finding, survey, pool => pool.Pgs.Any(pg => pg.Acting.Any(osds.Contains)));

    /// <param name="finding">It reports a lack of space.</param>
    /// <param name="usesSpace">Whether a pool takes up that space.</param>
    public static Finding AddTo(Finding finding, PgSurvey survey, Func<PlacementPool, bool> usesSpace)
    {
        var untrimmed = survey.Map.UntrimmedPools ?? [];
        var pools = survey.Model.Pools.Values.Where(pool => untrimmed.Contains(pool.Id) && usesSpace(pool)).ToList();
        if (pools.Count == 0)
        {
            return finding;
        }

        var isStopped = survey.Map.HasFlag(Flag);
        var evidence = $"Deleted snapshots of {Wording.Named("pool", pools.Select(static pool => pool.Name))} still take up space"
            + (isStopped ? $", because the flag {Flag} stops their trimming." : ". Their size is not known.");
        var first = isStopped
            ? $"First unset {Flag}, which frees that space and adds load to the OSDs."
            : "Trimming frees that space, so check that SNAPTRIMQ_LEN in 'ceph pg dump pgs' falls.";
        return finding with
        {
            Evidence = [.. finding.Evidence, evidence],
            Advice = $"{first} If that has not freed enough in 10 minutes, continue as follows. {finding.Advice}",
            Fix = isStopped ? Wording.Ceph("osd unset", Flag) : finding.Fix,
            Flags = [Flag],
        };
    }
}
