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

    private JobMemory _memory = new();

    public MoveQueue? Queue => _memory.Queue;

    public static JobState StateOf(Job job)
    {
        var state = job.GetState<JobState>();
        return state.Format == JobState.CurrentFormat
            ? state
            : throw new CommandException(ErrorCode.NotSupported, $"the job's state has format {state.Format}; upgrade this manager");
    }

    public async Task<Job?> FindUnfinishedAsync(ModuleHost host, CancellationToken cancellationToken) =>
        (await host.Jobs.ListAsync(cancellationToken)).FirstOrDefault(job => job.Name == name && !job.IsFinished);

    public async Task StartAsync(ModuleHost host, string title, JobState state, CancellationToken cancellationToken)
    {
        try
        {
            await host.Jobs.StartAsync(name, null, title, state, cancellationToken);
            _memory = new JobMemory { Peaks = _memory.Peaks };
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
                _ when state.Drain is not null => JobStep.Done($"{message}; 'rebalance status' shows how to remove them", state),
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

    public static async Task<ClusterView> ReadAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        const int PgCountColumn = 5;
        var usage = await host.GetAsync("osd_usage", cancellationToken);
        var map = await host.GetAsync<OsdMapDocument>(cancellationToken);
        var options = await PlanInput.ReadOptionsAsync(host, cancellationToken);
        return new ClusterView(await host.GetPlacementModelAsync(cancellationToken), options, host.Time.GetUtcNow())
        {
            Flags = map.FlagsSet,
            StoredPgs = usage!.Root.EnumerateArray().ToDictionary(row => row[0].GetInt32(), row => row[PgCountColumn].GetInt32()),
        };
    }

    private async Task<Decision> AdvanceAsync(ModuleHost host, JobState state, StepLimits limits, CancellationToken cancellationToken)
    {
        if (state is { Drain: { } osds, AreListed: false })
        {
            await DrainedOsds.WriteAsync(host, osds.Union(await DrainedOsds.ReadAsync(host, cancellationToken)), cancellationToken);
            state = state with { AreListed = true };
        }

        var view = await ReadAsync(host, cancellationToken);
        PlanInput.Validate(view.Model, state.Restrict(view.Options));

        // An OSD that was replaced during the drain is no longer in the list.
        state = state with { Drain = state.Drain?.Intersect(view.Options.Excluded).ToHashSet() };
        var decision = NextStep.Decide(view, limits, state, _memory, cancellationToken);
        var failures = await Upmaps.ApplyAsync(host, view.Model, decision.Remaps, cancellationToken);
        _memory = decision.Memory with { Queue = decision.Memory.Queue?.Postpone(failures.ContainsKey) };

        var applied = decision.Remaps.Where(remap => !failures.ContainsKey(remap.Pg)).ToList();
        return decision with
        {
            Outcome = failures.Count > 0 && applied.Count == 0 ? Outcome.Blocked : decision.Outcome,
            Message = failures.Count > 0 ? Upmaps.Describe(failures) : decision.Message,
            State = decision.State with { MaxBytes = state.MaxBytes - applied.Sum(static remap => remap.Bytes) },
        };
    }
}
