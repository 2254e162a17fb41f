namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Flags and options that stop recovery or backfill.</summary>
internal static class RecoveryBlocks
{
    private const string MaxBackfills = "osd_max_backfills";
    private const PgStates Backfill = PgStates.Backfilling | PgStates.BackfillWait;

    public static readonly string[] Flags = ["norecover", "nobackfill", "norebalance"];

    public static void Find(PgSurvey survey)
    {
        var pending = survey.Pgs.FindAll(static pg => pg.Is(PgStates.Copying | PgStates.Waiting));
        FindFlags(survey);
        FindZeroSlots(survey, pending);
    }

    public static bool Stops(string flag, PgStates states) => flag switch
    {
        "nobackfill" => (states & Backfill) != 0,
        "norebalance" => (states & Backfill) != 0 && !states.HasFlag(PgStates.Degraded),
        _ => true,
    };

    public static IEnumerable<TroubledPg> StoppedBy(PgSurvey survey, string flag) =>
        survey.Pgs.Where(pg => pg.Is(PgStates.Copying | PgStates.Waiting) && Stops(flag, pg.States));

    private static void FindFlags(PgSurvey survey)
    {
        var impact = new Impact();
        List<string> flags = [];
        foreach (var flag in Flags.Where(survey.Map.HasFlag))
        {
            var stopped = StoppedBy(survey, flag).ToList();
            stopped.ForEach(impact.AddStopped);
            if (stopped.Count > 0)
            {
                flags.Add(flag);
            }
        }

        if (flags.Count > 0)
        {
            var what = flags.Contains("norecover") ? "Recovery and backfill are" : "Backfill is";
            var cause = $"{what} stopped by the {Wording.Named("flag", flags)}.";
            survey.Add(impact.ToFinding("FLAG_RECOVERY", string.Join(',', flags), cause, "OBJECT_MISPLACED") with
            {
                Advice = "If the maintenance is over, let the data move.",
                Fix = Wording.Chain(flags.Select(static flag => Wording.Ceph("osd unset", flag))),
                Flags = flags,
            });
        }
    }

    /// <summary>Log-based recovery needs the same reservations as backfill.</summary>
    private static void FindZeroSlots(PgSurvey survey, List<TroubledPg> pending)
    {
        if (pending.Count == 0)
        {
            return;
        }

        var zero = survey.Model.Osds.Values.Select(osd => (osd.Id, Setting: survey.Options.Find(osd, MaxBackfills)))
            .Where(static osd => osd.Setting?.Number == 0)
            .ToDictionary(static osd => osd.Id, static osd => osd.Setting!.Who);

        // The mClock scheduler can ignore the option, so a setting under which a PG is copied is not the cause.
        var ignored = pending.Where(static pg => pg.Is(PgStates.Copying))
            .SelectMany(static pg => pg.Placement.Acting.Take(1).Concat(pg.Targets))
            .Select(zero.GetValueOrDefault)
            .ToHashSet();
        var impact = new Impact();
        var sections = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var pg in pending.Where(static pg => pg.Is(PgStates.Waiting)))
        {
            var acting = pg.Placement.Acting;
            var reserving = pg.Is(PgStates.RecoveryWait) ? acting : acting.Where(survey.IsUp).Take(1);
            foreach (var osd in reserving.Concat(pg.Targets).Where(osd => zero.TryGetValue(osd, out var who) && !ignored.Contains(who)))
            {
                sections.Add(zero[osd]);
                impact.AddStopped(pg);
            }
        }

        if (sections.Count > 0)
        {
            var cause = $"The option {MaxBackfills} is 0 for {Wording.List(sections)}, so recovery and backfill cannot start.";
            var isLocal = zero.Any(osd => sections.Contains(osd.Value) && survey.Options.Find(osd.Key, MaxBackfills)!.IsLocal);
            survey.Add(impact.ToFinding("RECOVERY_OPTION", MaxBackfills, cause, "OBJECT_MISPLACED") with
            {
                Advice = isLocal
                    ? "Allow at least one PG at a time. The value is in the OSDs' ceph.conf, arguments or runtime overrides."
                    : "Allow at least one PG at a time.",
                Fix = isLocal ? null : Wording.Chain(sections.Select(static who => Wording.Ceph("config set", who, MaxBackfills, 1))),
            });
        }
    }
}
