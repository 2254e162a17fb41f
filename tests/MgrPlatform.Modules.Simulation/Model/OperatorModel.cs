using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Simulation.Model;

/// <summary>
/// Judges the commands of one module. Each must take effect at one moment between its request and its reply, or not at all. The model
/// keeps every state that some such order explains, and reports a violation when an event leaves none. It reads no record of the host.
/// </summary>
internal sealed class OperatorModel(World world, string module)
{
    private readonly List<Attempt> _open = [];

    /// <summary>Every state that the module's keys have had, except in the middle of a replacement.</summary>
    private readonly HashSet<string> _pastKeys = [""];

    /// <summary>The values of <c>store_version</c> for whose migration an operator has waived the copy.</summary>
    private readonly HashSet<int> _waived = [];
    private HashSet<Expectation> _states = [new()];
    private List<StoreContent> _redundantCopies = [];
    private int _namedEvictions;

    /// <summary>After a violation, the model no longer knows what to expect.</summary>
    public bool HasFailed => _states.Count == 0;

    /// <summary>Since the last observation, no fault has occurred and no commands have overlapped. No command may fail by chance.</summary>
    public bool IsCalm { get; private set; } = true;

    /// <summary>Whether the installed code may have begun a migration that the manager must not undo by itself.</summary>
    public bool MayKeepFailedMigration()
    {
        Explore();
        return HasFailed || _states.Any(static state => state is { IsWatched: true, Data.MigratingFrom: not null } && !state.Undo().Any());
    }

    /// <summary>For a script that changes the monitors' keys directly, which the model cannot follow.</summary>
    public void Abandon() => _states = [];

    public void Disturb() => IsCalm = false;

    public void NoteFailedWrite()
    {
        Disturb();
        _open.ForEach(static attempt => attempt.HasMetFailure = true);
    }

    /// <summary>Also called for a failover, which can lose the log entry of the last write.</summary>
    public void NoteEviction() => _namedEvictions++;

    public void Saved(Code code) => Change(state => state with { Installed = new Expectation.Package(code) });

    public void OptionSet(string? value) => Change(state => state with { Option = value });

    public void Sent(Attempt attempt)
    {
        Explore();
        world.History.Note($"the model of {module} has {_states.Count} state(s)");
        IsCalm &= _open.Count == 0;
        var used = BitsOf(_open);
        attempt.Bit = ~used & (used + 1);
        var lost = _open.FindLast(other => ReferenceEquals(other.Order, attempt.Order));
        attempt.IsResent = lost is not null;

        // A successor with a lagging view can still run the replaced code, so a lost restore stays open until the next observation.
        if (lost is not null && !(world.ViewLag > 0 && attempt.Order.RestoresData))
        {
            // The monitors refuse the writes of the manager that got it first, so that attempt has had its effect or has none.
            attempt.Bit = lost.Bit;
            _open.Remove(lost);
            _states = [.. _states.Select(state => state with { Acted = state.Acted & ~lost.Bit })];
        }

        _open.Add(attempt);
        if (attempt.Order is Order.Import import)
        {
            _pastKeys.Add(import.Data.Keys);
        }
        else if (attempt.Order.SkipsCopy)
        {
            _waived.UnionWith(world.Versions.Values.Select(static code => code.StoreVersion));
        }
    }

    public void Replied(Attempt attempt, CommandResult reply)
    {
        var order = attempt.Order;
        var detail = $"{order.ToJson().ToJsonString()} returns {reply.Code}: {reply.OutputText.Trim()} {reply.Status}";
        var isRefusal = -reply.Code is Errno.PermissionDenied or Errno.Busy or Errno.Exists or Errno.NotFound or Errno.FileTooBig;
        var claimsEffect = reply.IsSuccess
            && (order is not Order.Rollback || reply.OutputText.Contains("was rolled back from", StringComparison.Ordinal));
        Explore();
        if (claimsEffect)
        {
            Require(HasActed, "a command succeeds that must be refused", detail);
            world.History.Count(order switch
            {
                Order.Import => "imports",
                Order.Purge => "purges of migrated data",
                _ when reply.Status.Contains("replaced with its copy", StringComparison.Ordinal) => "requested restores",
                _ => "changes of the version",
            });
        }
        else if (reply.IsSuccess || (isRefusal && !attempt.HasMetFailure))
        {
            Require(state => !HasActed(state), "a refused command takes effect", detail);
        }

        if (!claimsEffect && IsCalm)
        {
            Require(MayFail, "a command fails without a cause", detail);
        }

        Close(attempt.Bit);
        if (order is Order.Upgrade upgrade && !isRefusal && (claimsEffect || !attempt.HasMetFailure))
        {
            Change(state => state.Installed?.Code == upgrade.Code ? state with { IsWatched = false } : state);
        }

        bool HasActed(Expectation state) => (state.Acted & attempt.Bit) != 0;

        bool MayFail(Expectation state) => HasActed(state)
            ? state.Installed?.Code.CanFail == true || state.Undone?.CanFail == true
            : state.Apply(attempt).All(static next => next.Installed?.Code.CanFail == true)
                || !state.AfterEvictions().Apply(attempt).Any()
                || (order is Order.Purge && world.Monitors.Enabled.Contains(module));
    }

    /// <summary>Called for each commit of a run's write.</summary>
    public void Wrote(SimulatedRunner run, string before, string after)
    {
        RequireData(run, before, run.HasMigrated ? null : run.IsMigrating, "a run writes to other data than the commands have left");
        _states = [.. _states.Select(state => state with { Data = state.Data with { Keys = after } })];
        _pastKeys.Add(after);
    }

    public void Started(SimulatedRunner run, string keys) =>
        RequireData(run, keys, isMigrating: false, "a run starts on other data than the commands have left");

    /// <summary>The migration step has returned. The manager can still be replaced before it has recorded that.</summary>
    public void Migrated(SimulatedRunner run)
    {
        Explore();
        _states.UnionWith([.. _states.Where(IsItsMigration).Select(static state => state.FinishMigration())]);

        bool IsItsMigration(Expectation state) => state.Data.MigratingFrom is not null && state.Data.Version == run.Code.StoreVersion;
    }

    public void Exported(StoreContent data) =>
        world.History.Require(HasFailed || _pastKeys.Contains(data.Keys), "an export is not a state of the store", data);

    /// <summary>No command is in progress, and the manager has finished all changes.</summary>
    public void Settled(Observation seen)
    {
        Explore();
        Close(BitsOf(_open));
        var detail = $"{module} has {seen}";
        Require(HasVersions, "the installed version is not what the commands have left", detail);
        Require(state => state.Option == seen.Option, "the option is not what the commands have left", detail);
        Require(state => state.Data == seen.Data, "the data is not what the commands have left", detail);
        Require(state => seen.Copies.Count <= state.AllowedCopies(seen.Copies), "too many copies are kept", detail);
        Require(_ => seen.Copies.Distinct().Count() == seen.Copies.Count, "the same data is kept twice", detail);
        Require(_ => seen.Copies.All(copy => _pastKeys.Contains(copy.Keys)), "a copy is not a state of the store", detail);
        Require(state => state.Copies is not null || seen.Copies.Count == 0 || !IsCalm, "a copy is kept without a cause", detail);
        Require(state => seen.Copies.Count >= Expectation.MaxCopies || !Missing(state).Any(), "replaced data is in no copy", detail);
        Require(state => Missing(state).Count() <= _namedEvictions, "a copy is gone, and the log names no eviction", detail);
        Require(EvictsRedundantCopiesFirst, "a needed copy is evicted before a redundant one", detail);
        Require(NumbersAdditionalCopiesLast, "a copy of an unfinished migration takes the number of another copy", detail);
        Require(state => !IsCalm || NumbersOtherCopiesByAge(state), "the copies are not numbered newest first", detail);
        CountEffects(seen);

        _states = [.. _states.Select(Adopt)];
        _redundantCopies = [.. seen.Copies.Where(data => _states.All(state => IsRedundant(state, data)))];
        _namedEvictions = 0;
        IsCalm = true;

        bool HasVersions(Expectation state) => state.Installed?.Code.Has(Traits.Package) == false
            || (state.Installed?.Code.Version == seen.Version && state.Installed?.Previous?.Code.Version == seen.PreviousVersion);

        IEnumerable<Expectation.Copy> Missing(Expectation state) => state.AllCopies.Where(copy => !seen.Copies.Contains(copy.Data));

        // The newest copy of an earlier version stays even if it is redundant, because a rollback needs it.
        bool EvictsRedundantCopiesFirst(Expectation state) => Missing(state).All(static copy => copy.IsRedundant)
            || !seen.Copies.Intersect(_redundantCopies).Any(data => IsRedundant(state, data) && !IsWayBack(state, data));

        bool IsWayBack(Expectation state, StoreContent data)
        {
            var byAge = state.SortByAge(seen.Copies);
            return data == byAge.Find(copy => copy.Version < byAge[0].Version);
        }

        bool NumbersAdditionalCopiesLast(Expectation state) =>
            state.SortByAge(seen.Copies).OrderBy(state.IsAdditional).SequenceEqual(seen.Copies);

        // A fault can leave the copy of a migration that never began, which makes equal data newer than the model knows.
        bool NumbersOtherCopiesByAge(Expectation state)
        {
            var expected = state.AllCopies.Where(static copy => !copy.IsAdditional).Select(static copy => copy.Data).ToList();
            return expected.Intersect(seen.Copies).SequenceEqual(seen.Copies.Intersect(expected));
        }

        Expectation Adopt(Expectation state) => state.WithCopies(state.SortByAge(seen.Copies)
            .Select(data => new Expectation.Copy(data, IsRedundant(state, data), state.IsAdditional(data)))) with
        {
            Migration = state.Migration?.Before is { } before && !seen.Copies.Contains(before)
                ? state.Migration with { Before = null }
                : state.Migration,
            IsWatched = false,
            Undone = null,
        };
    }

    private static ulong BitsOf(List<Attempt> attempts) => attempts.Aggregate(0UL, static (bits, attempt) => bits | attempt.Bit);

    private static bool IsRedundant(Expectation state, StoreContent data) =>
        state.AllCopies.Any(copy => copy.Data == data && copy.IsRedundant);

    private void CountEffects(Observation seen)
    {
        world.History.Count("observations");
        if (!HasFailed && _states.All(static state => state.Undone is not null && state.Copies is { IsRedundant: true }))
        {
            world.History.Count("automatic restores");
        }

        if (!HasFailed && _states.All(state => state.AllCopies.Count() > seen.Copies.Count))
        {
            world.History.Count("evictions");
        }
    }

    /// <param name="isMigrating">Null accepts both whole and partly migrated data.</param>
    private void RequireData(SimulatedRunner run, string keys, bool? isMigrating, string rule)
    {
        Explore();
        Require(
            state => state.Data.Keys == keys && state.Data.Version == run.Code.StoreVersion
                && state.Data.MigratingFrom is null != isMigrating,
            rule,
            $"{run} finds [{keys}]");
    }

    /// <summary>Adds the states that follow if open commands, an automatic undo or a migration take effect now, in any order.</summary>
    private void Explore()
    {
        var queue = new Queue<Expectation>(_states);
        while (queue.TryDequeue(out var state))
        {
            foreach (var next in StepsFrom(state).Where(_states.Add))
            {
                queue.Enqueue(next);
            }
        }
    }

    private IEnumerable<Expectation> StepsFrom(Expectation state)
    {
        var commands =
            from attempt in _open
            where (state.Acted & attempt.Bit) == 0
            from next in state.Apply(attempt)
            select next with { Acted = state.Acted | attempt.Bit };
        var undos = !IsCalm || state.Installed?.Code.CanFail == true ? state.Undo() : [];

        // A run that was loaded before the last upgrade can still begin its own migration.
        var codes = world.Runners.Select(static run => run.Code).Where(code => code.Name == module).Append(state.Installed?.Code);
        var migrations = codes.OfType<Code>().SelectMany(code => state.BeginMigration(code, keepsCopy: true)
            .Concat(_waived.Contains(code.StoreVersion) ? state.BeginMigration(code, keepsCopy: false) : []));
        return commands.Concat(undos).Concat(migrations);
    }

    private void Close(ulong bits)
    {
        _open.RemoveAll(attempt => (attempt.Bit & bits) != 0);
        _states =
        [
            .. from state in _states
               select state with { Acted = state.Acted & ~bits, Imported = state.Imported & ~bits, Upgraded = state.Upgraded & ~bits },
        ];
    }

    private void Change(Func<Expectation, Expectation> change)
    {
        Explore();
        _states = [.. _states.Select(change)];
    }

    private void Require(Func<Expectation, bool> isPossible, string rule, string detail)
    {
        var before = _states;
        _states = [.. before.Where(isPossible)];
        if (HasFailed && before.Count > 0)
        {
            var expected = before.Select(static state => $"{state}, copies {string.Join(' ', state.AllCopies.Select(Describe))}");
            world.History.Require(false, rule, $"{detail}; expected {string.Join(" or ", expected.Distinct().Take(4))}");
        }

        static string Describe(Expectation.Copy copy) => $"{copy.Data}{(copy.IsRedundant ? " (redundant)" : "")}";
    }
}
