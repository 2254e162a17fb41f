using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>Chooses what a job does next. <see cref="Decide"/> is a pure function; an instance lives for one call.</summary>
internal sealed class NextStep
{
    // Each remapped PG peers, which delays its I/O.
    private const int MaxRemaps = 256;

    // What remains of an interrupted plan may gain too little to be planned on its own.
    private const double MinGainToFinish = 0.002;

    private static readonly TimeSpan SettleTimeout = TimeSpan.FromMinutes(30);

    private readonly ClusterView _view;
    private readonly StepLimits _limits;
    private readonly JobScope _scope;
    private readonly BackfillLoad _load;
    private JobState _state;
    private JobMemory _memory;

    private NextStep(ClusterView view, StepLimits limits, JobState state, JobMemory memory)
    {
        _view = view;
        _limits = limits;
        _state = state;
        _memory = memory with
        {
            Queue = memory.Queue?.IsCurrent(view) == true ? memory.Queue : null,
            Watch = memory.Watch.Update(view),
        };
        _scope = JobScope.Of(view, state, _memory.Watch);
        _load = new BackfillLoad(view, _scope, limits, _memory);
    }

    private PlacementModel Model => _view.Model;

    private PlanOptions Options => _state.Restrict(_view.Options);

    /// <summary>The caller adds the remaps that have succeeded to <see cref="JobMemory.Watch"/>.</summary>
    public static Decision Decide(
        ClusterView view, StepLimits limits, JobState state, JobMemory memory, CancellationToken cancellationToken)
    {
        var step = new NextStep(view, limits, state, memory);
        step.TrackProgress(memory.Queue);
        return step.TakeBackInactiveMoves()
            ?? step.FindReasonToStop()
            ?? step.CorrectBackfill()
            ?? step.ContinuePlan()
            ?? step.Plan(cancellationToken);
    }

    private Decision? TakeBackInactiveMoves()
    {
        var inactive = _memory.Watch.FindInactive(_view);
        if (inactive.Count == 0)
        {
            return null;
        }

        var message = $"took back {Wording.Count(inactive.Count, "move")} that blocked I/O, such as that of PG {inactive[0].Pg.Id}";

        // Plans avoid an OSD that is known to be at its limit. With any other cause, the next move might block I/O again.
        if (inactive.Find(entry => !entry.Pg.Mapped.Any(osd => osd >= 0 && PgLimit.IsReached(Model.Osds[osd]))) is ({ } pg, var move))
        {
            var targets = Wording.List(pg.Transfers(move.From, move.To).Select(static transfer => $"osd.{transfer.Target}"));
            _state = _state with
            {
                HaltReason = $"PG {pg.Id} stayed {pg.State} after its move to {targets}, so the move was taken back; look for a PG limit "
                    + "or an error in that OSD's log, then run 'rebalance stop' and start the job again",
            };
        }

        _memory = _memory with { Queue = null };
        return Advance(message, inactive.ConvertAll(static entry => Remap.Cancel(entry.Pg, entry.Move.From)));
    }

    private Decision? FindReasonToStop()
    {
        if (_state.HaltReason is { } reason)
        {
            return Block(reason);
        }

        if (Waits.ForStatistics(Model, _scope) is { } wait)
        {
            return WaitFor(wait);
        }

        if (_state.Drain is { } drained && !Model.Pgs.Any(pg => pg.Uses(drained)))
        {
            // A PG that has not reported might be on any OSD.
            var unfinished = Waits.ForStatistics(Model, JobScope.WholeCluster(Model)) ?? FindUnfinishedMoves();
            var result = drained.Count > 0 ? "the OSDs are empty" : "the OSDs were undrained or replaced";
            return unfinished is null ? Finish(result) : WaitFor(Waits.ForFlags(_view) ?? unfinished);
        }

        return _memory.Watch.FindContested(_view.Now) is { } pg
            ? Block($"the upmap of PG {pg} keeps disappearing; stop whatever removes it, such as another balancer or a script")
            : null;
    }

    private Decision? CorrectBackfill()
    {
        var corrections = new Corrections(_view, _load);
        if (corrections.FindBackfillToCancel().Take(MaxRemaps).ToList() is { Count: > 0 } holds)
        {
            _memory = _memory with { Queue = null };
            return Advance($"cancelled the backfill of {Wording.Count(holds.Count, "PG")} to OSDs that are down, full or drained", holds);
        }

        if (Waits.ForFlags(_view) is { } flag)
        {
            return WaitFor(flag);
        }

        // Ceph would recover these PGs at any hour, so the window does not apply.
        if (corrections.FindRecoveryToRedirect(Options).Take(MaxRemaps).ToList() is { Count: > 0 } redirects)
        {
            _memory = _memory with { Queue = null };
            return Advance($"gave {Wording.Count(redirects.Count, "degraded PG")} a target that has space", redirects);
        }

        return Waits.ForWindow(_limits.Window, _view.Now) is { } window ? Advance(window) : null;
    }

    /// <returns>Null if a new plan is needed.</returns>
    private Decision? ContinuePlan()
    {
        if (_memory.Queue is not { } queue)
        {
            return null;
        }

        var pending = queue.FindPending(Model);
        var isFinished = BytesLeftIn(queue, pending) == 0;
        _state = _state with { HasPendingMoves = pending.Count > 0 };
        List<Remap> started = [];
        List<Wait> obstacles = [];
        foreach (var (pg, move) in pending.TakeWhile(_ => started.Count < MaxRemaps))
        {
            if (_load.FindObstacle(pg, move) is { } obstacle)
            {
                obstacles.Add(obstacle);
                continue;
            }

            _load.Add(pg, move);
            started.Add(move);
        }

        var passing = FindPassing(obstacles);
        if (isFinished || (_load.Moving.Count == 0 && passing is null))
        {
            _memory = _memory with { Queue = null };
            return null;
        }

        var first = passing ?? obstacles.FirstOrDefault();
        var waiting = first is null ? "" : $", {pending.Count - started.Count} waiting because {first.Reason}";
        var message = $"{ByteSize.Format(_state.BytesLeft)} left; {Wording.Count(_load.Moving.Count, "PG")} moving{waiting}";
        if (started.Count > 0)
        {
            return Advance(message, started);
        }

        var remedy = Waits.ForBackfill(Model, _load)?.WithRemedy ?? first?.Remedy;
        return WaitFor(new Wait(message, remedy) { IsForDeletion = obstacles.Exists(static obstacle => obstacle.IsForDeletion) });
    }

    /// <summary>The obstacle to report among those that can end. An OSD that is down comes first, because it needs an operator.</summary>
    private static Wait? FindPassing(List<Wait> obstacles) =>
        obstacles.Where(static obstacle => obstacle.CanEnd).MaxBy(static obstacle => obstacle.IsForDownOsd);

    /// <summary>Runs in every step, because moves also finish while a job waits.</summary>
    /// <param name="queue">The last plan, even if it is out of date.</param>
    private void TrackProgress(MoveQueue? queue)
    {
        if (Waits.ForStatistics(Model, _scope) is not null)
        {
            return;
        }

        if (_state.Drain is { } drained)
        {
            _state = _state.WithBytesOnDrainedOsds(Model.Pgs.Sum(pg => pg.Weight() * CountShardsOn(drained, pg)));
        }
        else if (queue is not null)
        {
            _state = _state.WithBytesLeft(BytesLeftIn(queue, queue.FindPending(Model)));
        }
    }

    // A source can leave the acting set before its shard has been copied, as an OSD that is down does.
    private int CountShardsOn(IReadOnlySet<int> osds, PlacementPg pg) =>
        _memory.Watch.FindUnfinished(pg) is { } move ? pg.Osds().Union(move.From).Count(osds.Contains)
        : pg.Uses(osds) ? pg.Osds().Count(osds.Contains)
        : 0;

    private long BytesLeftIn(MoveQueue queue, List<(PlacementPg Pg, Remap Move)> pending)
    {
        var unfinished = pending.Select(static entry => entry.Pg).Concat(_load.Moving).Select(static pg => pg.Id).ToHashSet();
        return queue.Moves.Where(move => unfinished.Contains(move.Pg)).Sum(static move => Math.Max(1, move.Bytes));
    }

    private Decision Plan(CancellationToken cancellationToken) => _state switch
    {
        { Drain: { } osds } => PlanDrain(osds, cancellationToken),
        { Undo: not null } => PlanUndo(),
        _ => PlanBalance(cancellationToken),
    };

    private Decision PlanDrain(IReadOnlySet<int> osds, CancellationToken cancellationToken)
    {
        var plan = DrainPlanner.Plan(Model, osds, Options, cancellationToken);
        if (plan.Moves.Count > 0)
        {
            return Adopt([.. plan.Moves.Select(Remap.Of)]);
        }

        return WaitOrBlock(plan.Stuck is [var stuck, ..]
            ? new Wait($"{Wording.Count(plan.Stuck.Count, "PG")} cannot move, such as {stuck.Pg.Id}: {stuck.Reason}") { CanEnd = false }
            : Waits.ForPgs(Model, "data to leave", Model.Pgs.Where(pg => pg.Uses(osds)))!);
    }

    private Decision PlanUndo()
    {
        if (_view.Undo.Moves.Count > 0)
        {
            return Adopt(_view.Undo.Moves);
        }

        var result = _view.Undo.Refused.Count > 0 ? _view.Undo.DescribeRefused() : "the PGs have their earlier OSDs";
        return FindUnfinishedMoves() is { } wait ? WaitFor(wait) : Finish(result);
    }

    private Decision PlanBalance(CancellationToken cancellationToken)
    {
        // A plan leaves such PGs out, and would report a balance that it has not reached.
        if ((Waits.ForPeering(Model, _scope) ?? Waits.ForRecovery(Model, _scope)) is { } urgent)
        {
            return WaitFor(urgent);
        }

        // The timeout is for clusters that are never quiet.
        var since = _memory.UnsettledSince ?? _view.Now;
        if (_view.Now - since < SettleTimeout && (Waits.ForBackfill(Model, _load) ?? Waits.ForDeletion(Model, _scope)) is { } wait)
        {
            _memory = _memory with { UnsettledSince = since };
            return WaitFor(wait);
        }

        _memory = _memory with { UnsettledSince = null };
        if (PlanToKeepEmpty(cancellationToken) is { Count: > 0 } moves)
        {
            return Adopt(moves);
        }

        var options = Options with { MinGain = _state.HasPendingMoves ? MinGainToFinish : _view.Options.MinGain };
        var plan = BalancePlanner.Plan(Model, options, cancellationToken);
        if (plan.Moves.Count > 0)
        {
            return Adopt([.. plan.Moves.Select(Remap.Of)]);
        }

        if (_load.Stuck.Concat(_load.Moving).FirstOrDefault() is { } left)
        {
            var problem = $"PG {left.Id} is {left.State}, and no move helps";
            return WaitOrBlock(new Wait(problem, Waits.RemedyFor(Model, left)) { CanEnd = false });
        }

        _state = _state with { HasPendingMoves = false };
        var reason = _state.MaxBytes is null ? "no further move gains enough space" : "no further useful move fits in --max-bytes";
        return Finish(string.Join("; ", DescribePinnedPools().Prepend(reason)));
    }

    /// <summary>A merge or a recovery can put PGs on a drained OSD, and no job may cancel that backfill.</summary>
    private List<Remap> PlanToKeepEmpty(CancellationToken cancellationToken)
    {
        if (!Model.Pgs.Any(pg => pg.Uses(_view.KeptEmpty)))
        {
            return [];
        }

        var moves = DrainPlanner.Plan(Model, _view.KeptEmpty, Options, cancellationToken).Moves
            .Where(move => (_state.Pool ?? move.Pg.Pool.Name) == move.Pg.Pool.Name && BalancePlanner.FindObstacle(move.Pg) is null)
            .Where(move => move.Transfers.All(transfer => IsInScope(transfer.Source) && IsInScope(transfer.Target)));
        return [.. moves.Select(Remap.Of)];

        bool IsInScope(int osd) => _scope.Contains(Model.Osds[osd]);
    }

    private IEnumerable<string> DescribePinnedPools() => Model.Pools.Values
        .Where(pool => (_state.Pool ?? pool.Name) == pool.Name && pool.Pgs.Count > 0 && pool.Pgs.All(static pg => pg.Pinned is not null))
        .Select(static pool => $"pool '{pool.Name}' was left alone, because {pool.Pgs[0].Pinned}");

    /// <summary>The first moves start in the next step, because the map may have changed during planning.</summary>
    private Decision Adopt(IReadOnlyList<Remap> moves)
    {
        var queue = MoveQueue.Of(moves, _view);
        var pending = queue.FindPending(Model);
        _memory = _memory with { Queue = queue };
        _state = _state with { BytesLeft = null, HasPendingMoves = pending.Count > 0 }; // A smaller plan is no progress.
        TrackProgress(queue);

        var nextLoad = new BackfillLoad(_view, _scope, _limits, _memory with { Peaks = _load.GetPeaks() });
        var obstacles = pending.Select(entry => nextLoad.FindObstacle(entry.Pg, entry.Move)).OfType<Wait>().ToList();
        if (obstacles.Count < pending.Count)
        {
            var message = $"planned to move {ByteSize.Format(BytesLeftIn(queue, pending))} in {Wording.Count(moves.Count, "PG")}";
            return Result(Outcome.Running, message, [], _memory.Progress?.LastProgress ?? _view.Now);
        }

        var obstacle = FindPassing(obstacles) ?? obstacles[0];
        return WaitOrBlock(obstacle with { Reason = $"no move can start, because {obstacle.Reason}" });
    }

    private Wait? FindUnfinishedMoves() =>
        Waits.ForPgs(Model, "the last moves", Model.Pgs.Where(pg => _memory.Watch.FindUnfinished(pg) is not null));

    /// <summary>Backfill that is in progress may solve a problem that would otherwise remain.</summary>
    private Decision WaitOrBlock(Wait problem)
    {
        var wait = problem.CanEnd ? problem : Waits.ForBackfill(Model, _load);
        return wait is null ? Block(problem.WithRemedy) : WaitFor(wait);
    }

    private Decision WaitFor(Wait wait)
    {
        if (_memory.Progress is not { } mark || mark.HasAdvanced(Model, wait.IsForDeletion))
        {
            return Advance(wait.Reason);
        }

        return _view.Now - mark.LastProgress < _limits.StallTimeout
            ? Result(Outcome.Running, wait.Reason, [], mark.LastProgress)
            : Result(Outcome.Blocked, $"no progress since {mark.LastProgress:u}: {wait.WithRemedy}", [], mark.LastProgress);
    }

    private Decision Advance(string message, IReadOnlyList<Remap>? remaps = null) =>
        Result(Outcome.Running, message, remaps ?? [], _view.Now);

    private Decision Block(string message) => Result(Outcome.Blocked, message, [], _view.Now);

    private Decision Finish(string message)
    {
        // A continuous job sleeps now, which is no stall.
        var decision = Result(Outcome.Done, message, [], _view.Now);
        return decision with { Memory = decision.Memory with { Progress = null } };
    }

    private Decision Result(Outcome outcome, string message, IReadOnlyList<Remap> remaps, DateTimeOffset lastProgress)
    {
        var progress = ProgressMark.Of(_view, _scope) with { LastProgress = lastProgress };
        return new Decision(outcome, message, remaps, _state, _memory with { Peaks = _load.GetPeaks(), Progress = progress });
    }
}
