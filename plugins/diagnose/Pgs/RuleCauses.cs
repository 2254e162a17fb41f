using MgrPlatform.Plugins.Diagnose.Remedies;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Finds why CRUSH gives PGs too few OSDs, where the cause is in the CRUSH map.</summary>
internal sealed class RuleCauses(PgSurvey survey, DownOsds downOsds, Forecast repaired)
{
    private const double BytesPerWeight = 1L << 40;

    private readonly HashSet<PlacementOsd> _weightless = [];
    private readonly Impact _weightImpact = new();
    private readonly List<string> _weightEvidence = [];

    /// <param name="repaired">The PGs that it places have another cause.</param>
    public static void Find(PgSurvey survey, DownOsds downOsds, Forecast repaired)
    {
        var causes = new RuleCauses(survey, downOsds, repaired);
        var unplaced = survey.Pgs.Where(pg => Placed(pg) < pg.Pool.Size && repaired.CountUnmapped(pg.Placement) > 0);
        foreach (var pgs in unplaced.GroupBy(static pg => (pg.Pool.Rule, pg.Pool.Size)))
        {
            causes.Explain([.. pgs]);
        }

        causes.ReportWeightless();
    }

    private static int Placed(TroubledPg pg) => pg.Placement.Mapped.Count(static osd => osd != PlacementModel.NoOsd);

    private static Harm HarmOf(TroubledPg pg) => pg.Harm switch
    {
        Harm.BlockedIo when Placed(pg) >= pg.Pool.MinSize => Harm.LostRedundancy,
        Harm.None => Harm.Slowness,
        _ => pg.Harm,
    };

    /// <summary>The rule is not blamed for I/O that the repair restores.</summary>
    private Impact ImpactOn(List<TroubledPg> pgs)
    {
        var impact = new Impact();
        foreach (var pg in pgs)
        {
            var isRestored = pg.Harm == Harm.BlockedIo && pg.Pool.Size - repaired.CountUnmapped(pg.Placement) >= pg.Pool.MinSize;
            impact.Add(pg, isRestored ? Harm.LostRedundancy : HarmOf(pg));
        }

        return impact;
    }

    private static string Describe(string rule, RuleShortage shortage)
    {
        var ofClass = shortage.DeviceClass is { Length: > 0 } name ? $" with the device class {name}" : "";
        var noun = shortage.Type == "osd" ? "OSD" : shortage.Type;
        var found = shortage.Usable.Count > 0 ? $"only {shortage.Usable.Count}: {Wording.List(shortage.Usable)}" : "none";
        return $"Rule {rule} needs {Wording.Count(shortage.Needed, noun)}{ofClass} in {shortage.Bucket}, and finds {found}.";
    }

    /// <param name="pgs">Their pools have the same rule and size.</param>
    private void Explain(List<TroubledPg> pgs)
    {
        var pool = pgs[0].Pool;
        var pools = pgs.Select(static pg => pg.Pool).Distinct().ToList();
        if (pool.Needs is not { } needs || needs.Chosen < pool.Size)
        {
            var chosen = pool.Needs?.Chosen ?? 0;
            var cause = $"The steps of rule {pool.Rule} choose only {Wording.Count(chosen, "OSD")}, but the pool's size is {pool.Size}.";
            survey.Add(ImpactOn(pgs).ToFinding("RULE_UNSATISFIED", pool.Rule, cause) with
            {
                Advice = "Give the pool a rule that was written for its size.",
            });
            return;
        }

        if (needs.Shortage is not { } shortage)
        {
            ReportGivingUp(pool, needs, pgs);
            return;
        }

        var evidence = Describe(pool.Rule, shortage);
        var excluded = shortage.Excluded.SelectMany(static osds => osds)
            .Select(id => survey.Model.Osds[id])
            .ToLookup(static osd => osd.IsUp);
        foreach (var impact in downOsds.ImpactsOf(excluded[false].Select(static osd => osd.Id)))
        {
            pgs.ForEach(pg => impact.Add(pg, HarmOf(pg)));
        }

        if (excluded[true].Where(static osd => osd.IsIn || osd.CrushWeight == 0).ToList() is [_, ..] weightless)
        {
            _weightless.UnionWith(weightless);
            _weightEvidence.Add(evidence);
            pgs.ForEach(pg => _weightImpact.Add(pg, HarmOf(pg)));
        }

        if (shortage.Usable.Count + shortage.Excluded.Count < shortage.Needed)
        {
            var remedy = RuleRemedy.For(survey.Model, shortage, pools);
            survey.Add(ImpactOn(pgs).ToFinding("RULE_UNSATISFIED", pool.Rule, evidence) with
            {
                Evidence = remedy.Evidence is null ? [] : [remedy.Evidence],
                Advice = remedy.Advice,
                Fix = remedy.Fix,
            });
        }
    }

    private void ReportGivingUp(PlacementPool pool, RuleNeeds needs, List<TroubledPg> pgs)
    {
        var setting = needs.TriesStep is { } step ? $"the rule's step {step}" : "the tunable choose_total_tries";
        var cause = $"Rule {pool.Rule} has enough OSDs, but CRUSH gives up after {Wording.Count(needs.Tries, "attempt")} to find them.";
        survey.Add(ImpactOn(pgs).ToFinding("CRUSH_GIVES_UP", pool.Rule, cause) with
        {
            Evidence = [.. DescribeOdds(pool, needs)],
            Advice = $"Raise {setting} with crushtool, and check the new map with 'mgrp run preview osd setcrushmap -i FILE'. "
                + "More or equally large failure domains also help.",
            Link = Procedures.CrushTries,
        });
    }

    private static IEnumerable<string> DescribeOdds(PlacementPool pool, RuleNeeds needs)
    {
        if (needs.Levels is [{ Rarest: not null } level, ..] && level.Shards == pool.Size)
        {
            yield return $"It has {Wording.Count(level.Weights.Count, level.Type)} for {pool.Size} shards.";
            yield return $"An attempt finds the smallest, {level.Rarest}, with a chance of {level.RarestChance:0.#%}.";
        }
    }

    private void ReportWeightless()
    {
        if (_weightless.Count == 0)
        {
            return;
        }

        var ids = _weightless.Select(static osd => osd.Id).ToList();
        var isInSet = _weightless.All(static osd => osd.CrushWeight > 0);
        var weight = isInSet ? "weight 0 in a CRUSH weight set" : "CRUSH weight 0";
        var cause = $"{Wording.Osds(ids)} {Wording.Has(_weightless.Count)} {weight}.";
        var commands = _weightless.Where(static osd => osd is { CrushWeight: 0, Size: > 0 }).OrderBy(static osd => osd.Id)
            .Select(static osd => Wording.Ceph("osd crush reweight", $"osd.{osd.Id}", $"{osd.Size / BytesPerWeight:0.#####}"));
        survey.Add(_weightImpact.ToFinding("OSD_NO_WEIGHT", Wording.OsdSubject(ids), cause) with
        {
            Evidence = _weightEvidence,
            Advice = isInSet
                ? "Give the OSDs their weight with 'ceph osd crush weight-set reweight' or 'reweight-compat'."
                : "Add other OSDs to take over, or give these the weight of their size in TiB.",
            Fix = Wording.Chain(commands),
        });
    }
}
