using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>Reads the cluster for the steps of one kind of job, and carries out what <see cref="NextStep"/> decides.</summary>
internal sealed class JobRunner(string name)
{
    // A step that finds nothing to move has planned, which is expensive.
    private const int IdleIntervals = 40;
    private const int BlockedIntervals = 4;

    /// <summary>After a failover, moves that are younger than this are watched again.</summary>
    private static readonly TimeSpan RecentMoveAge = TimeSpan.FromHours(1);

    private JobMemory _memory = new();
    private bool _isMemoryComplete;

    public MoveQueue? Queue => _memory.Queue;

    public static JobState StateOf(Job job)
    {
        var state = job.GetState<JobState>();
        return state.Format == JobState.CurrentFormat
            ? state
            : throw new CommandException(ErrorCode.NotSupported, $"the job's state has format {state.Format}; upgrade this manager");
    }

    public static CommandException Busy(Job job) =>
        new(ErrorCode.Busy, $"the job '{job.Title}' has not finished; wait for it, or run 'rebalance stop'");

    public async Task RequireFinishedAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        if (await FindUnfinishedAsync(host, cancellationToken) is { } job)
        {
            throw Busy(job);
        }
    }

    public async Task<Job?> FindUnfinishedAsync(ModuleHost host, CancellationToken cancellationToken) =>
        (await host.Jobs.ListAsync(cancellationToken)).FirstOrDefault(job => job.Name == name && !job.IsFinished);

    public async Task StartAsync(ModuleHost host, string title, JobState state, CancellationToken cancellationToken)
    {
        try
        {
            await host.Jobs.StartAsync(name, null, title, state, cancellationToken);
            _memory = new JobMemory { Peaks = _memory.Peaks };
            _isMemoryComplete = false;
            await new Journal(host, name).ClearAsync(cancellationToken);
        }
        catch (ModuleCallException error)
        {
            throw new CommandException(error.Errno, error.Message);
        }
    }

    public async Task<JobStep> StepAsync(
        ModuleHost host, Job job, Func<StepLimits> readLimits, TimeSpan interval, CancellationToken cancellationToken)
    {
        try
        {
            await Preconditions.RequireAllAsync(host, cancellationToken);
            var decision = await AdvanceAsync(host, StateOf(job), readLimits(), cancellationToken);
            var (message, state) = (decision.Message, decision.State);
            return decision.Outcome switch
            {
                Outcome.Running => JobStep.Next(state, state.Progress, message, interval),
                Outcome.Blocked => JobStep.Blocked(message, state, BlockedIntervals * interval),
                _ when state.Continuous => JobStep.Next(state, null, message, IdleIntervals * interval),
                _ when state.Drain is { Count: > 0 } => JobStep.Done($"{message}; 'rebalance status' shows how to remove them", state),
                _ => JobStep.Done(message, state),
            };
        }
        catch (CommandException error) when (error.Errno == -ErrorCode.TryAgain)
        {
            return JobStep.Next(message: error.Message, after: interval);
        }
        catch (CommandException error)
        {
            return JobStep.Blocked(error.Message, after: interval);
        }
    }

    public static async Task<ClusterView> ReadAsync(ModuleHost host, JobState state, CancellationToken cancellationToken)
    {
        var model = await host.GetPlacementModelAsync(cancellationToken);
        var map = await host.GetAsync<OsdMapDocument>(cancellationToken);
        var options = await PlanInput.ReadOptionsAsync(host, model, cancellationToken);
        var view = new ClusterView(model, options, host.Time.GetUtcNow()) { Flags = map.FlagsSet };
        if (state.Continuous)
        {
            // A drain that is paused or blocked waits for the operator, so no other job may continue it.
            var reserved = (await host.Jobs.ListAsync(cancellationToken))
                .Where(static job => job is { Name: RebalanceModule.DrainJob, IsFinished: false })
                .SelectMany(static job => StateOf(job).Drain!);
            return view with { KeptEmpty = options.Excluded.Except(reserved).ToHashSet() };
        }

        return state.Undo is { } undone
            ? view with { Undo = await UndoPlanner.PlanAsync(model, new Journal(host, undone), options.Excluded, cancellationToken) }
            : view;
    }

    private async Task<Decision> AdvanceAsync(ModuleHost host, JobState state, StepLimits limits, CancellationToken cancellationToken)
    {
        var journal = new Journal(host, name);
        if (state is { Drain: { } osds, AreListed: false })
        {
            await DrainedOsds.AddAsync(host, osds, cancellationToken);
            state = state with { AreListed = true };
        }

        if (!_isMemoryComplete)
        {
            await DrainedOsds.ShareAsync(host, isDrain: state.Drain is not null, cancellationToken);
            _memory = _memory with { Watch = WatchRecentMoves(journal, host.Time.GetUtcNow()) };
            _isMemoryComplete = true;
        }

        var view = await ReadAsync(host, state, cancellationToken);
        PlanInput.Validate(view.Model, state.Restrict(view.Options));
        await DrainedOsds.ForgetSharedAsync(host, view.Model, cancellationToken);
        if (view.Model.Osds.Values.All(static osd => osd.MaxPgs is not null))
        {
            // The cluster's marks are known then. An OSD that was replaced or undrained during the drain has none.
            state = state with { Drain = state.Drain?.Intersect(view.Options.Excluded).ToHashSet() };
        }

        var decision = NextStep.Decide(view, limits, state, _memory, cancellationToken);

        // If sending is interrupted, the next step learns from the journal which moves to watch.
        _isMemoryComplete = decision.Remaps.Count == 0;
        var failures = await Upmaps.ApplyAsync(host, view.Model, decision.Remaps, journal, cancellationToken);
        _isMemoryComplete = true;
        var applied = decision.Remaps.Where(remap => !failures.ContainsKey(remap.Pg)).ToList();
        _memory = decision.Memory with
        {
            Queue = decision.Memory.Queue?.Postpone(failures.ContainsKey),
            Watch = decision.Memory.Watch.With(applied, host.Time.GetUtcNow()),
        };
        return decision with
        {
            Outcome = failures.Count > 0 && applied.Count == 0 ? Outcome.Blocked : decision.Outcome,
            Message = failures.Count > 0 ? Upmaps.Describe(failures) : decision.Message,
            State = decision.State with { MaxBytes = state.MaxBytes - applied.Sum(static remap => remap.Bytes) },
        };
    }

    // The timeout for peering starts again, because this process has not seen the PGs yet.
    private static MoveWatch WatchRecentMoves(Journal journal, DateTimeOffset now) =>
        MoveWatch.Empty.With(journal.Read().Where(entry => now - entry.Time < RecentMoveAge).Select(static entry => entry.Remap), now);
}
