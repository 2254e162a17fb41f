using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Jobs;
using MgrPlatform.Modules.Storage;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>
/// The jobs of one term, with the real machine, store and mode rules, in place of <see cref="JobDriver"/>. A job counts to 3.
/// </summary>
internal sealed class SimulatedJobs : IClusterStore
{
    public const string Module = "worker";

    /// <summary>Its value is the installed version: the names of the jobs that it declares.</summary>
    public const string VersionKey = "mgr/.version/worker";

    private const int LastCount = 3;

    private readonly Dictionary<JobRequest, TaskCompletionSource<CommandResult>> _replies = new(ReferenceEqualityComparer.Instance);
    private readonly HostSimulation _world;
    private readonly SimulatedManager _manager;
    private readonly SimulatedTerm _term;
    private JobMachine _machine = new();
    private JobStore _store;
    private long _heldBack;

    public SimulatedJobs(HostSimulation world, SimulatedManager manager, SimulatedTerm term)
    {
        _world = world;
        _manager = manager;
        _term = term;
        _store = new JobStore(this, Module);
    }

    public KeySnapshot Store => _term.Store;

    public bool IsEnabled { get; set; } = true;

    public bool IsSettled => _machine.IsSettled;

    public bool IsInStep { get; private set; }

    public bool IsObserved => ModuleModes.Records.Find(Store, Module).Exists;

    public string[] DeclaredNames => Store.GetValueOrDefault(VersionKey, "old").Split(' ');

    private JobHistory History => _world.History.Jobs;

    public static bool IsRefusal(Exception error) => error is CommandException or ModuleCallException;

    public Task TickAsync()
    {
        if (IsEnabled || !IsSettled)
        {
            Step(IsSettled && _store.HasUnknownJobs ? new JobInput.Outdated() : new JobInput.Tick());
        }

        return _world.DelayAsync(0.3);
    }

    /// <summary>As the driver does when the jobs of a disabled module have settled.</summary>
    public void DropMachine()
    {
        _machine = new JobMachine();
        _store = new JobStore(this, Module);
    }

    public Task<CommandResult> RequestAsync(JobRequest request)
    {
        var reply = _replies[request] = new TaskCompletionSource<CommandResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        Step(new JobInput.Requested(request));
        return reply.Task;
    }

    public async Task<bool> StartAsync(string name, string key)
    {
        var serial = History.NextSerial(IsObserved);
        var result = await RequestAsync(new JobRequest.Start(name, key, $"{serial}", new JobState(serial, 0).ToJson(), IsObserved));
        if (result.IsSuccess)
        {
            History.Acknowledged(serial);
        }

        return result.IsSuccess;
    }

    public async Task SetStoreAsync(string key, string? value, CancellationToken cancellationToken)
    {
        await _term.SetStoreAsync(key, value, cancellationToken);
        if (_world.TakeCrashAfterWrite())
        {
            History.Seen.Add(JobEvent.CrashAfterWrite);
            _manager.HasCrashed = true;
            await new TaskCompletionSource().Task;
        }
    }

    public Task<KeySnapshot> ReadStoreAsync(string prefix, CancellationToken cancellationToken) =>
        _term.ReadStoreAsync(prefix, cancellationToken);

    public Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken) => _term.ConfirmActiveAsync(cancellationToken);

    private void Step(JobInput input)
    {
        List<JobEffect> effects = [];
        _machine.Step(input, new JobContext(_world.Time.GetUtcNow(), _world.Now, IsEnabled && _term.IsReady, IsObserved), effects);
        foreach (var effect in effects)
        {
            if (effect is JobEffect.Reply reply)
            {
                _replies[reply.Request].SetResult(reply.Result);
                _replies.Remove(reply.Request);
            }
            else
            {
                _manager.Thread.Start(async () => Step(await ExecuteAsync(effect)));
            }
        }
    }

    private async Task<JobInput> ExecuteAsync(JobEffect effect)
    {
        if (effect is JobEffect.Call { Job: var job })
        {
            IsInStep = true;
            var step = await JobModes.CallAsync(job, () => new ModeReading(IsObserved, _heldBack), () => RunModuleAsync(job));
            IsInStep = false;
            return new JobInput.CallEnded(step);
        }

        try
        {
            return await _store.ExecuteAsync(effect, CancellationToken.None);
        }
        catch (Exception error) when (IsRefusal(error))
        {
            return new JobInput.StoreFailed(CommandResult.Failure(Errno.InputOutput, error.Message));
        }
    }

    private async Task<JobStep?> RunModuleAsync(JobRecord job)
    {
        if (!DeclaredNames.Contains(job.Name))
        {
            return new JobStep(JobStep.Failed, UnfinishedJobs.NotDeclared(job));
        }

        var state = JobState.Of(job);
        var next = state with { Count = state.Count + 1 };
        var isCleanup = job.Phase == JobRecord.Cancelling;
        await _world.DelayAsync(1);
        Change(job, isCleanup ? () => History.CleanedUp(state.Serial) : () => History.ChangedCluster(next));
        await RestartSometimesAsync(job);
        await _world.DelayAsync(1);
        if (isCleanup)
        {
            return new JobStep(JobStep.CleanedUp, "");
        }

        if (next.Count < LastCount)
        {
            return new JobStep(JobStep.Next, "counting", next.ToJson(), After: TimeSpan.FromSeconds(1));
        }

        History.Seen.Add(JobEvent.Done);
        return new JobStep(JobStep.Done, "counted", next.ToJson());
    }

    /// <summary>In observe mode, the module gets a success for a change that is not made.</summary>
    private void Change(JobRecord job, Action change)
    {
        if (!IsObserved)
        {
            change();
            return;
        }

        _heldBack++;
        if (!job.Observed)
        {
            History.Seen.Add(JobEvent.RealStepHeldBack);
        }
    }

    /// <summary>During a first step, the new job has the same ID and count of steps as the one whose result is about to arrive.</summary>
    private async Task RestartSometimesAsync(JobRecord job)
    {
        if (job.Steps == 0 && !_world.AreJobsFinishing && _world.Random.Next(4) == 0
            && (await RequestAsync(new JobRequest.Cancel(job.Id, SkipsCleanup: true))).IsSuccess && await StartAsync(job.Name, job.Key))
        {
            History.Seen.Add(JobEvent.RestartDuringStep);
        }
    }
}
