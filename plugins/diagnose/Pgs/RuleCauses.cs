using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Finds why CRUSH gives PGs too few OSDs.</summary>
internal sealed class RuleCauses(PgSurvey survey, CrushTree tree, DownOsds downOsds)
{
    private const double BytesPerWeight = 1L << 40;

    private readonly Excluded _out = new();
    private readonly Excluded _weightless = new();

    public static async Task FindAsync(PgSurvey survey, DownOsds downOsds)
    {
        var unplaced = survey.Pgs.FindAll(static pg => Placed(pg) < pg.Pool.Size);
        if (unplaced.Count == 0)
        {
            return;
        }

        var causes = new RuleCauses(survey, new CrushTree(await survey.Cluster.GetAsync("osd_map_crush")), downOsds);
        foreach (var pgs in unplaced.GroupBy(static pg => (pg.Pool.Rule, pg.Pool.Size)))
        {
            causes.Explain([.. pgs]);
        }

        causes.ReportOut();
        causes.ReportWeightless();
    }

    private static int Placed(TroubledPg pg) => pg.Placement.Mapped.Count(static osd => osd != PlacementModel.NoOsd);

    private static Harm HarmOf(TroubledPg pg) => pg.Harm switch
    {
        Harm.BlockedIo when Placed(pg) >= pg.Pool.MinSize => Harm.LostRedundancy,
        Harm.None => Harm.Slowness,
        _ => pg.Harm,
    };

    private static Impact ImpactOn(List<TroubledPg> pgs)
    {
        var impact = new Impact();
        pgs.ForEach(pg => impact.Add(pg, HarmOf(pg)));
        return impact;
    }

    private static string Describe(string rule, Shortage shortage)
    {
        var ofClass = shortage.Take.DeviceClass is { Length: > 0 } name ? $" with the device class {name}" : "";
        var noun = shortage.Type == "osd" ? "OSD" : shortage.Type;
        var found = shortage.Usable.Count > 0 ? $"only {shortage.Usable.Count}: {Wording.List(shortage.Usable)}" : "none";
        return $"Rule {rule} needs {Wording.Count(shortage.Needed, noun)}{ofClass} in {shortage.Bucket}, and finds {found}.";
    }

    /// <param name="pgs">Their pools have the same rule and size.</param>
    private void Explain(List<TroubledPg> pgs)
    {
        var pool = pgs[0].Pool;
        var pools = pgs.Select(static pg => pg.Pool).Distinct().ToList();
        if (tree.CountChosen(pool.Rule, pool.Size) is var chosen && chosen < pool.Size)
        {
            var cause = $"The steps of rule {pool.Rule} choose only {Wording.Count(chosen, "OSD")}, but the pool's size is {pool.Size}.";
            survey.Add(ImpactOn(pgs).ToFinding("RULE_UNSATISFIED", pool.Rule, cause) with
            {
                Advice = "Give the pool a rule that was written for its size.",
            });
            return;
        }

        var zeroInSet = tree.WithoutWeightInSet(pool.Id);
        if (tree.FindShortage(pool.Rule, pool.Size, IsUsable) is not { } shortage)
        {
            ReportGivingUp(pool, pgs);
            return;
        }

        var evidence = Describe(pool.Rule, shortage);
        var lacking = shortage.Lacking.Select(osds => osds.Select(survey.Model.Osds.GetValueOrDefault).OfType<PlacementOsd>().ToList())
            .Where(osds => osds.Exists(osd => !IsUsable(osd.Id)))
            .ToList();
        var excluded = lacking.SelectMany(static osds => osds).Where(osd => !IsUsable(osd.Id)).ToLookup(static osd => osd.IsUp);
        foreach (var impact in downOsds.ImpactsOf(excluded[false].Select(static osd => osd.Id)))
        {
            pgs.ForEach(pg => impact.Add(pg, HarmOf(pg)));
        }

        _out.Add(excluded[true].Where(static osd => !osd.IsIn), pgs, evidence);
        _weightless.Add(excluded[true].Where(static osd => osd.IsIn), pgs, evidence);
        if (shortage.Usable.Count + lacking.Count < shortage.Needed)
        {
            var remedy = RuleRemedy.For(survey.Model, tree, shortage, pools);
            survey.Add(ImpactOn(pgs).ToFinding("RULE_UNSATISFIED", pool.Rule, evidence) with
            {
                Evidence = remedy.Evidence is null ? [] : [remedy.Evidence],
                Advice = remedy.Advice,
                Fix = remedy.Fix,
            });
        }

        bool IsUsable(int id) => survey.Model.Osds.GetValueOrDefault(id) is { IsIn: true, CrushWeight: > 0 } && !zeroInSet.Contains(id);
    }

    private void ReportGivingUp(PlacementPool pool, List<TroubledPg> pgs)
    {
        var (setting, tries) = tree.TriesOf(pool.Rule);
        var cause = $"Rule {pool.Rule} has enough OSDs, but CRUSH gives up after {Wording.Count(tries, "attempt")} to find them.";
        survey.Add(ImpactOn(pgs).ToFinding("CRUSH_GIVES_UP", pool.Rule, cause) with
        {
            Evidence = [.. DescribeOdds(pool)],
            Advice = $"Raise {setting} with crushtool, and check the new map with 'mgrp run preview osd setcrushmap -i FILE'. "
                + "More or equally large failure domains also help.",
            Link = Procedures.CrushTries,
        });
    }

    private IEnumerable<string> DescribeOdds(PlacementPool pool)
    {
        if (tree.TakesOf(pool.Rule) is not [{ Choices: [var choice, ..] } take])
        {
            yield break;
        }

        var weights = tree.ItemsOfType(take.Item, choice.Type)
            .Select(item => (Name: tree.NameOf(item), Weight: tree.OsdsBelow(item).Sum(EffectiveWeight)))
            .Where(static item => item.Weight > 0)
            .ToList();
        if (weights.Count > 0)
        {
            var lightest = weights.MinBy(static item => item.Weight);
            var share = lightest.Weight / tree.OsdsBelow(take.Item).Sum(osd => survey.Model.Osds.GetValueOrDefault(osd)?.CrushWeight ?? 0);
            yield return $"It has {Wording.Count(weights.Count, choice.Type)} for {pool.Size} shards.";
            yield return $"An attempt finds the smallest, {lightest.Name}, with a chance of {share:0.#%}.";
        }

        double EffectiveWeight(int id) => survey.Model.Osds.GetValueOrDefault(id) is { } osd ? osd.CrushWeight * osd.Reweight : 0;
    }

    private void ReportOut()
    {
        if (_out.Osds.Count == 0)
        {
            return;
        }

        var flags = survey.Map.FlagsOn(_out.Osds, "noin");
        var reason = flags.Count > 0 ? $", and {Wording.List(flags)} keeps Ceph from changing that" : "";
        var cause = $"{Wording.Osds(_out.Ids)} {Wording.Is(_out.Osds.Count)} up but marked out{reason}.";
        survey.Add(_out.Impact.ToFinding("OSD_OUT", Wording.OsdSubject(_out.Ids), cause) with
        {
            Evidence = _out.Evidence,
            Advice = "Add other OSDs to take over, or mark these in again.",
            Fix = Wording.Ceph("osd in", _out.Ids.Cast<object>()),
        });
    }

    private void ReportWeightless()
    {
        if (_weightless.Osds.Count == 0)
        {
            return;
        }

        var isInSet = _weightless.Osds.All(static osd => osd.CrushWeight > 0);
        var weight = isInSet ? "weight 0 in a CRUSH weight set" : "CRUSH weight 0";
        var cause = $"{Wording.Osds(_weightless.Ids)} {Wording.Has(_weightless.Osds.Count)} {weight}.";
        var commands = _weightless.Osds.Where(static osd => osd is { CrushWeight: 0, Size: > 0 }).OrderBy(static osd => osd.Id)
            .Select(static osd => Wording.Ceph("osd crush reweight", $"osd.{osd.Id}", $"{osd.Size / BytesPerWeight:0.#####}"));
        survey.Add(_weightless.Impact.ToFinding("OSD_NO_WEIGHT", Wording.OsdSubject(_weightless.Ids), cause) with
        {
            Evidence = _weightless.Evidence,
            Advice = isInSet
                ? "Give the OSDs their weight with 'ceph osd crush weight-set reweight' or 'reweight-compat'."
                : "Add other OSDs to take over, or give these the weight of their size in TiB.",
            Fix = Wording.Chain(commands),
        });
    }

    /// <summary>OSDs that are up, and that a rule would need but may not use.</summary>
    private sealed class Excluded
    {
        public HashSet<PlacementOsd> Osds { get; } = [];

        public Impact Impact { get; } = new();

        public List<string> Evidence { get; } = [];

        public IEnumerable<int> Ids => Osds.Select(static osd => osd.Id).Order();

        public void Add(IEnumerable<PlacementOsd> osds, List<TroubledPg> pgs, string evidence)
        {
            if (osds.ToList() is { Count: > 0 } found)
            {
                Osds.UnionWith(found);
                pgs.ForEach(pg => Impact.Add(pg, HarmOf(pg)));
                Evidence.Add(evidence);
            }
        }
    }
}
