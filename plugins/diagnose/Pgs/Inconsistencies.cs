using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Finds the disk behind inconsistent PGs, from the scrub errors in the cluster log or from what the PGs have in common.</summary>
internal static class Inconsistencies
{
    private const double MaxChance = 0.02;

    public static async Task FindAsync(PgSurvey survey)
    {
        var pgs = survey.Pgs.Where(static pg => pg.Is(PgStates.Inconsistent)).ToDictionary(static pg => pg.Id);
        if (pgs.Count == 0)
        {
            return;
        }

        var errors = (await LogLines.ReadAsync(survey.Cluster)).Select(LogLines.ParseShardError).OfType<ShardError>()
            .Where(error => pgs.GetValueOrDefault(error.Pg)?.Placement.Acting.Contains(error.Osd) == true)
            .ToLookup(static error => error.Osd);
        var logged = errors.SelectMany(static osd => osd).Select(static error => error.Pg);
        var unnamed = pgs.Values.ExceptBy(logged, static pg => pg.Id).ToList();
        var common = FindCommonOsd(survey.Model, [.. pgs.Values]) ?? FindCommonOsd(survey.Model, unnamed);
        foreach (var osd in errors.Select(static osd => osd.Key).Union(common is { } id && unnamed.Count > 0 ? [id] : []))
        {
            var named = errors[osd].Select(error => pgs[error.Pg]).Distinct().ToList();
            List<string> evidence = [];
            if (named.Count > 0)
            {
                evidence.Add($"Scrubs have blamed its shard in {Wording.Count(named.Count, "PG")}, last with: {errors[osd].Last().Text}");
            }

            if (osd == common && unnamed.Count > 0)
            {
                named.AddRange(unnamed);
                evidence.Add($"It is the only OSD that {Wording.Count(named.Count, "inconsistent PG")} have in common.");
            }

            await ReportAsync(survey, osd, named, evidence);
        }
    }

    /// <summary>The chance that PGs have any OSD in common if they were picked at random.</summary>
    /// <param name="shares">For each PG, the share of its pool's PGs that use the OSD.</param>
    public static bool IsBeyondChance(int poolSize, IEnumerable<double> shares) =>
        shares.Skip(1).Aggregate((double)poolSize, static (chance, share) => chance * share) < MaxChance;

    private static int? FindCommonOsd(PlacementModel model, List<TroubledPg> pgs)
    {
        var counts = pgs.SelectMany(static pg => pg.Placement.Acting.Distinct()).Where(model.Osds.ContainsKey).CountBy(static osd => osd);
        if (counts.Where(count => count.Value == pgs.Count).ToList() is not [var (osd, _)])
        {
            return null;
        }

        var shares = pgs.Select(static pg => pg.Pool).Distinct()
            .ToDictionary(static pool => pool, pool => (double)pool.Pgs.Count(pg => pg.Acting.Contains(osd)) / pool.Pgs.Count);
        return IsBeyondChance(pgs[0].Pool.Size, pgs.Select(pg => shares[pg.Pool])) ? osd : null;
    }

    private static async Task ReportAsync(PgSurvey survey, int osd, List<TroubledPg> pgs, List<string> evidence)
    {
        var impact = Impact.Of(pgs, static _ => Harm.LostRedundancy);
        var metadata = (await survey.Cluster.FindAsync("osd_metadata")).At($"{osd}");
        var disk = metadata.Text("devices") is { Length: > 0 } devices
            ? $"{devices} on {metadata.Text("hostname")}"
            : $"the disk of osd.{osd}";
        var cause = $"The copies on osd.{osd} are damaged, so its disk may be failing.";
        survey.Add(impact.ToFinding("OSD_DAMAGED_COPIES", $"osd.{osd}", cause, "PG_DAMAGED", "OSD_SCRUB_ERRORS") with
        {
            Evidence = evidence,
            Advice = $"Check the SMART data and the kernel log for {disk}. Before any repair, confirm with "
                + $"'rados list-inconsistent-obj {pgs[0].Id}' that the other copies are intact.",
            Link = Procedures.Inconsistent,
        });
    }
}
