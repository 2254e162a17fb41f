using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>The causes that block I/O although the PGs are active.</summary>
internal static class WriteBlocks
{
    private const double QuotaHeadroom = 1.25;

    public static async Task FindAsync(PgSurvey survey)
    {
        FindPause(survey);
        foreach (var pool in survey.Map.Pools.Where(static pool => pool.Text("flags_names").Split(',').Contains("full_quota")))
        {
            var df = survey.HasStatistics ? await survey.Cluster.GetAsync("df") : default;
            var usage = df.Items("pools").FirstOrDefault(entry => entry.Number("id") == pool.Number("pool")).At("stats");
            survey.Diagnosis.BlockedPools.Add(pool.Text("pool_name"));
            survey.Add(PendingTrims.AddTo(DescribeQuota(pool, usage), survey, other => other.Id == pool.Number("pool")));
        }
    }

    private static void FindPause(PgSurvey survey)
    {
        if (survey.Map.HasFlag("pauserd") || survey.Map.HasFlag("pausewr"))
        {
            survey.Diagnosis.BlockedPools.UnionWith(survey.Model.Pools.Keys);
            survey.Add(new Finding("FLAG_PAUSE", Harm.BlockedIo, "pause", "The flag pause is set, so clients hold back their requests.")
            {
                Affects = "I/O is blocked in all pools.",
                Advice = "If the maintenance for which the flag was set is over, unset it.",
                Fix = Wording.Ceph("osd unset pause"),
                Flags = ["pauserd", "pausewr"],
                Extent = double.MaxValue,
            });
        }
    }

    private static Finding DescribeQuota(JsonElement pool, JsonElement usage)
    {
        var name = pool.Text("pool_name");
        Quota[] quotas =
        [
            new("max_bytes", pool.Number("quota_max_bytes"), usage.Number("stored"), static bytes => ByteSize.Format(bytes)),
            new("max_objects", pool.Number("quota_max_objects"), usage.Number("objects"), static count => Wording.Count(count, "object")),
        ];

        // Without statistics, or with ones that are behind, either quota may be the one.
        var set = quotas.Where(static quota => quota.Limit > 0).ToList();
        var reached = set.Exists(static quota => quota.IsReached) ? set.FindAll(static quota => quota.IsReached) : set;
        var limits = string.Join(" or ", reached.Select(static quota => quota.Format((long)quota.Limit)));
        var cause = reached.Count > 0
            ? $"Pool {name} has reached its quota of {limits}."
            : $"Pool {name} is still marked as over its quota.";
        var commands = reached.Select(quota => Wording.Ceph("osd pool set-quota", name, quota.Name, quota.Raised));
        var usages = reached.Where(static quota => quota.IsReached).Select(static quota => quota.Format((long)quota.Used));
        return new Finding("POOL_QUOTA", Harm.BlockedIo, name, cause)
        {
            Evidence = [.. usages.Select(static used => $"It has {used}.")],
            Affects = $"Writes are blocked in pool {name}.",
            Advice = "The quota may protect other pools, so raise it only as far as the data fits. Otherwise, add OSDs or delete data.",
            Fix = Wording.Chain(commands),
            Explains = ["POOL_FULL"],
            Extent = pool.Number("pg_num"),
        };
    }

    private sealed record Quota(string Name, double Limit, double Used, Func<long, string> Format)
    {
        public bool IsReached => Used >= Limit;

        public long Raised => (long)Math.Ceiling(Math.Max(Limit, Used) * QuotaHeadroom);
    }
}
