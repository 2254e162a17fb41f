using MgrPlatform.Plugins.Diagnose.Remedies;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Finds why CRUSH gives PGs too few OSDs, where the cause is in the CRUSH map.</summary>
/// <param name="inactive">The PGs that could not serve I/O even if all OSDs that CRUSH gives them were running.</param>
internal sealed class RuleCauses(
    PgSurvey survey, DownOsds downOsds, Forecast repaired, HashSet<PlacementPg> inactive, HashSet<PlacementPg> inactiveAfterRepair)
{
    /// <param name="repaired">The PGs that it places have another cause.</param>
    public static async Task FindAsync(PgSurvey survey, DownOsds downOsds, Forecast repaired)
    {
        var unplaced = survey.Pgs.Where(pg => Placed(pg) < pg.Pool.Size && repaired.CountUnmapped(pg.Placement) > 0).ToList();
        var placements = unplaced.ConvertAll(static pg => pg.Placement);
        var sets = new ActingSets(survey);
        var inactive = await sets.FindInactiveAsync(placements, static pg => pg.Mapped);
        var causes = new RuleCauses(survey, downOsds, repaired, inactive, await sets.FindInactiveAsync(placements, repaired.MappingOf));
        foreach (var pgs in unplaced.GroupBy(static pg => (pg.Pool.Rule, pg.Pool.Size)))
        {
            causes.Explain([.. pgs]);
        }
    }

    private static int Placed(TroubledPg pg) => pg.Placement.Mapped.Count(static osd => osd != PlacementModel.NoOsd);

    private Harm HarmOf(TroubledPg pg) => pg.Harm switch
    {
        Harm.BlockedIo when !inactive.Contains(pg.Placement) => Harm.LostRedundancy,
        Harm.None => Harm.Slowness,
        _ => pg.Harm,
    };

    /// <summary>The rule is not blamed for I/O that the repair restores.</summary>
    private Impact ImpactOn(List<TroubledPg> pgs) =>
        Impact.Of(pgs, pg => pg.Harm == Harm.BlockedIo && !inactiveAfterRepair.Contains(pg.Placement) ? Harm.LostRedundancy : HarmOf(pg));

    public static string Describe(string rule, RuleShortage shortage)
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

        var restored = repaired.Changes.SelectMany(static change => change.Repairs).Select(static repair => repair.Osd);
        if (excluded[true].Except(restored).Where(static osd => osd.IsIn || osd.CrushWeight == 0).ToList() is [_, ..] weightless)
        {
            var ids = weightless.ConvertAll(static osd => osd.Id);
            var (weight, command) = weightless.TrueForAll(static osd => osd.CrushWeight > 0)
                ? ("weight 0 in a CRUSH weight set", "'ceph osd crush weight-set reweight' or 'reweight-compat'")
                : ("CRUSH weight 0", "'ceph osd crush reweight'");
            var cause = $"{Wording.Osds(ids)} {Wording.Has(ids.Count)} {weight}.";
            survey.Add(ImpactOn(pgs).ToFinding("OSD_NO_WEIGHT", Wording.OsdSubject(ids), cause) with
            {
                Evidence = [evidence],
                Advice = $"Give the OSDs their weight with {command}, or add other OSDs to take over.",
            });
        }

        if (shortage.Usable.Count + shortage.Excluded.Count < shortage.Needed)
        {
            var lacking = survey.Model.Buckets.Keys.Where(name => survey.Model.Buckets[name].Type == shortage.Type).Except(shortage.Usable);
            var missing = Wording.Count(shortage.Needed - shortage.Usable.Count, shortage.Type == "osd" ? "OSD" : shortage.Type);
            survey.Add(ImpactOn(pgs).ToFinding("RULE_UNSATISFIED", pool.Rule, evidence) with
            {
                Evidence = lacking.Any() ? [$"It reaches no usable OSD in {Wording.Named(shortage.Type, lacking.Order())}."] : [],
                Advice = $"Check the class and the place of each OSD in 'ceph osd tree'. If they are right, add {missing}, "
                    + "add OSDs where the rule reaches none, "
                    + "or give the pool a rule whose failure domain and class the cluster can satisfy.",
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
}
