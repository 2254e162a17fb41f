namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>The causes for which a PG is certainly not scrubbed now.</summary>
internal sealed class StoppedScrubs(ScrubState state, LatePgs pgs)
{
    public void ExplainFlags()
    {
        foreach (var kind in ScrubKind.All.Where(kind => state.Flags.Contains(kind.Flag)))
        {
            var cause = $"The cluster flag {kind.Flag} stops {kind.Name} scrubs.";
            pgs.Explain(late => late.Kind == kind, _ => new Finding("SCRUB_FLAG", Harm.Slowness, kind.Flag, cause)
            {
                Advice = "Unset the flag if the work for which it was set is over.",
                Fix = Wording.Ceph("osd unset", kind.Flag),
                Flags = [kind.Flag],
            });
        }

        foreach (var pool in state.Pools.Where(static pool => ScrubKind.All.Any(kind => pool.Flags.Contains(kind.Flag))))
        {
            pgs.Explain(late => ReferenceEquals(late.Pool, pool) && pool.Flags.Contains(late.Kind.Flag), taken =>
            {
                var flags = taken.Select(static late => late.Kind.Flag).Distinct().ToList();
                var cause = $"Pool {pool.Name} has {Wording.List(flags)} set, which stops its scrubs.";
                return new Finding("SCRUB_POOL_FLAG", Harm.Slowness, pool.Name, cause) { Advice = "Unset it if it is no longer needed." }
                    .WithCommands(flags.Select(flag => Wording.Ceph("osd pool set", pool.Name, flag, "false")));
            });
        }
    }

    public void ExplainMaxScrubs()
    {
        ScrubOption MaxScrubs(int osd) => state.Options.Of(osd, "osd_max_scrubs");
        pgs.Explain(late => late.Pg.Acting.Any(osd => MaxScrubs(osd).Number <= 0), taken =>
        {
            var osds = taken.SelectMany(static late => late.Pg.Acting).Distinct().Where(osd => MaxScrubs(osd).Number <= 0).ToList();
            var cause = $"No scrub can start on {Wording.Osds(osds)}, because osd_max_scrubs is 0.";
            return new Finding("SCRUB_MAX_SCRUBS", Harm.Slowness, "osd_max_scrubs", cause) { Advice = "Restore the default." }
                .WithReset(osds.Select(MaxScrubs));
        });
    }

    public void ExplainUncleanPgs() => pgs.Explain(static late => !late.Pg.CanBeScrubbed, static taken =>
    {
        var states = taken.Select(static late => late.Pg.State).Distinct();
        return new Finding("SCRUB_PG_NOT_CLEAN", Harm.Slowness, "recovery", "Ceph scrubs a PG only while it is active and clean.")
        {
            Evidence = [$"The late PGs are {Wording.List(states)}."],
            Advice = "Their scrubs resume when they have recovered. 'diagnose pgs' reports whether they are recovering.",
        };
    });

    public void ExplainRecovery()
    {
        ScrubOption DuringRecovery(int osd) => state.Options.Of(osd, "osd_scrub_during_recovery");
        var recovering = state.Pgs.Where(static pg => pg.IsRecovering).ToList();
        var busy = recovering.SelectMany(static pg => pg.RecoveringOsds)
            .Where(osd => DuringRecovery(osd).Value != "true").ToHashSet();
        IEnumerable<int> Refusing(LatePg late) =>
            late.Pg.Acting.Where(osd => busy.Contains(osd) && (osd == late.Pg.Primary || !state.Options.QueuesReservations(osd)));
        pgs.Explain(late => !late.Pg.IsScrubbing && !late.Pg.IsWaiting && Refusing(late).Any(), taken =>
        {
            var osds = taken.SelectMany(Refusing).Distinct().ToList();
            const string Cause = "An OSD starts no scrub while it recovers or backfills another PG.";
            return new Finding("SCRUB_RECOVERY", Harm.Slowness, "recovery", Cause)
            {
                Evidence = [$"The recovery of {Wording.Count(recovering.Count, "PG")} occupies {Wording.Osds(osds)}."],
                Advice = Wording.Wait(TimeSpan.FromDays(1), "the recovery has not finished", "allow scrubs during it")
                    + " That adds load to the disks and slows the recovery.",
            }.WithSet(osds.Select(DuringRecovery), "true");
        });
    }
}
