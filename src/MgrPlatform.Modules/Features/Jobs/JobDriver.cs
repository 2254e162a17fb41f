using System.Collections.Concurrent;
using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Background;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>Drives one <see cref="JobMachine"/> for each module that has jobs. Thread-safe.</summary>
internal sealed partial class JobDriver : IHostFeature, IBackgroundWork, IModuleWork, IAsyncDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How often the reports of running steps are copied to the metrics and to <c>ceph -s</c>.</summary>
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly Dictionary<JobRequest, TaskCompletionSource<CommandResult>> _replies = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<long, RunningStep> _steps = [];
    private readonly HostEnvironment _env;
    private readonly ModuleDirectory _modules;
    private readonly ModuleRegistry _registry;
    private readonly JobCaller _caller;
    private readonly ActionLog _actions;
    private readonly ModuleModes _modes;
    private readonly HostSignals _signals;
    private readonly CancellationToken _stopping;
    private readonly StatisticsGate _statistics;
    private readonly WorkLoop _loop;
    private long _lastStepId;
    private volatile ModuleJobs _current = ModuleJobs.Empty;
    private volatile ImmutableSortedDictionary<string, string> _storeErrors =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    public JobDriver(
        HostEnvironment env, ModuleDirectory modules, ModuleRegistry registry, JobCaller caller, ActionLog actions, ModuleModes modes,
        HostSignals signals)
    {
        _env = env;
        _modules = modules;
        _registry = registry;
        _caller = caller;
        _actions = actions;
        _modes = modes;
        _signals = signals;
        _stopping = signals.Stopping;
        _statistics = new StatisticsGate(env);
        _loop = new WorkLoop(env, this, error => Failed(env.Logger, error));
    }

    /// <summary>The jobs of the enabled modules. It is the same instance until one of them changes.</summary>
    public ModuleJobs Current => _current;

    /// <summary>What blocks jobs outside their modules, for the health check.</summary>
    public IEnumerable<string> Problems => _loop.StalledOn is null ? _storeErrors.Values : ["All jobs are stalled; restart the manager"];

    IEnumerable<string> IModuleWork.Modules => _modules.All.Select(static agent => agent.Name).Union(_entries.Keys);

    bool IModuleWork.IsFlushed => _entries.Count == 0;

    public void Register(FeatureRegistry registry)
    {
        registry.Sections.Add(JobDeclaration.Section);
        registry.Records.Add(JobStore.Records);
        registry.BackgroundWork.Add(this);
        registry.TimedWork.Add(() => _loop.AskAsync(FindNextDue));
        registry.AfterDrain.Add(_loop.FlushAsync);
        registry.ModuleChanged += agent => _loop.Wake(agent.Name);
        registry.RunStarted += _loop.Wake;
        registry.StoreChanged += OnStoreChanged;
    }

    public IEnumerable<string> FindFailing(ModuleAgent agent) =>
        Peek(agent.Name).Where(static job => !job.IsFinished && job.Error is not ("" or WorkCall.Exited)).Select(JobCaller.FailureKey);

    public bool IsHeldBack(ModuleAgent agent) =>
        new StatisticsGate(_env).HoldsBack(agent.Current) && Peek(agent.Name).Exists(static job => job.IsActive);

    public Task<bool> IsSettledAsync(string module) => _loop.AskAsync(module, () =>
    {
        _ = Tick(module);
        if (_entries.GetValueOrDefault(module)?.Machine is { IsSettled: false })
        {
            return false;
        }

        // A purge asks this. The machine's copy of the jobs must not outlast it, even if the module has been enabled meanwhile.
        Forget(module);
        return true;
    });

    public Task<List<JobStatus>> ListAsync(IEnumerable<ModuleAgent> agents, CancellationToken cancellationToken) =>
        _loop.AskAsync(() => agents.SelectMany(agent => StatusOf(agent.Name)).ToList()).WaitAsync(cancellationToken);

    /// <summary>It does not visit the other jobs, so a module can poll one.</summary>
    public Task<JobStatus?> FindAsync(string module, string id, CancellationToken cancellationToken) => _loop.AskAsync(() =>
    {
        var job = _entries.GetValueOrDefault(module)?.Machine is { IsLoaded: true } machine
            ? machine.Find(id)
            : new JobStore(_env.Backend, module).Peek(id);
        return job is null ? null : StatusOf(module, [job]).Single();
    }).WaitAsync(cancellationToken);

    /// <summary>Takes the progress of a step. A report that arrives after the step has ended is ignored.</summary>
    public void Report(string module, long stepId, double? progress, string? message)
    {
        if (_steps.TryGetValue(stepId, out var step) && step.Module == module)
        {
            var isFirst = !step.HasReported;
            step.Report(progress, message, _env.WorkNow());
            if (isFirst)
            {
                _loop.Wake(module); // The later ones are polled, so that their rate does not matter.
            }
        }
    }

    /// <summary>Succeeds when the change is durable.</summary>
    public async Task<CommandResult> RequestAsync(string module, JobRequest request, CancellationToken cancellationToken)
    {
        if (_env.Options.IsSidecar)
        {
            try
            {
                await _env.Backend.ConfirmActiveAsync(cancellationToken);
            }
            catch (CommandException error) when (error.Errno == Errno.NotSupported)
            {
                return CommandResult.Failure(error.Errno, "'mgrp run' cannot run jobs; use 'mgrp sidecar' or the mgrp manager");
            }
        }

        var reply = new TaskCompletionSource<CommandResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        _loop.Post(module, () =>
        {
            _replies.Add(request, reply);
            Step(EntryFor(module), new JobInput.Requested(request));
        });
        try
        {
            return await reply.Task.WaitAsync(RequestTimeout, _env.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return CommandResult.Failure(Errno.TimedOut, "the change is not stored yet; check 'ceph module job ls'");
        }
    }

    public TimeSpan? Tick(string module)
    {
        var entry = _entries.GetValueOrDefault(module);
        if (entry is null && IsEnabled(module) && _modules.Find(module) is not null && new JobStore(_env.Backend, module).HasUnknownJobs)
        {
            entry = EntryFor(module);
        }

        if (entry is null)
        {
            return null;
        }

        if (entry.Machine.IsSettled && !IsEnabled(module))
        {
            Forget(module); // 'module purge' may now delete its records.
            return null;
        }

        Step(entry, !entry.Machine.IsStoring && entry.Store.HasUnknownJobs ? new JobInput.Outdated() : new JobInput.Tick());
        Publish(module, entry.Machine.StoreError);
        return FindWait(entry);
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private void OnStoreChanged(ImmutableArray<string> keys)
    {
        foreach (var key in keys)
        {
            if (key.StartsWith(JobStore.Prefix, StringComparison.Ordinal))
            {
                _loop.Wake(key[JobStore.Prefix.Length..].Split('/')[0]);
            }
            else if (ModuleModes.IsModeKey(key))
            {
                _loop.Wake();
            }
        }
    }

    private List<JobRecord> Peek(string module) => new JobStore(_env.Backend, module).Peek();

    private Entry EntryFor(string module) =>
        _entries.GetValueOrDefault(module) ?? (_entries[module] = new Entry(module, new JobStore(_env.Backend, module), new JobMachine()));

    private void Forget(string module)
    {
        _entries.Remove(module);
        Publish(module, storeError: null);
    }

    private bool IsEnabled(string module) =>
        !_registry.IsStandby && !_stopping.IsCancellationRequested && _env.Backend.EnabledModules.Contains(module);

    private ModuleRun? FindServingRun(string module) =>
        IsEnabled(module) && _modules.Find(module)?.Current is { Phase: RunPhase.Serving } run ? run : null;

    private bool IsRunning(string module) => FindServingRun(module) is not null;

    private JobContext ContextOf(string module, ModuleRun? run) => new(
        _env.WorkNow(), _env.Clock(), run is not null && !_statistics.HoldsBack(run),
        run is null ? [] : JobDeclaration.ConcurrencyIn(run.Declarations), _modes.IsObserved(module));

    private string? FindObstacle(string module) => FindServingRun(module) is { } run ? _statistics.FindCause(run) : "the module";

    private IEnumerable<JobStatus> StatusOf(string module) =>
        StatusOf(module, _entries.GetValueOrDefault(module)?.Machine is { IsLoaded: true } machine ? machine.Jobs : Peek(module));

    private IEnumerable<JobStatus> StatusOf(string module, IEnumerable<JobRecord> jobs)
    {
        var entry = _entries.GetValueOrDefault(module);
        var obstacle = entry?.Machine.StoreError is null ? FindObstacle(module) : StoreName.Of(_env.Options);
        var context = ContextOf(module, FindServingRun(module));
        var slots = entry?.Machine.CountSlots(context);
        return jobs.Select(job =>
        {
            var step = entry?.Steps.GetValueOrDefault(job.Id);
            var isInStep = step is not null && !job.IsFinished && job.IsAtStepOf(step.Job);
            var cause = job.IsActive ? obstacle ?? FindWaitingFor(job, step?.Job) : null;
            return new JobStatus(module, isInStep ? step!.AddReportTo(job) : job, cause, isInStep);
        });

        string? FindWaitingFor(JobRecord job, JobRecord? called)
        {
            if (JobModes.MustWait(job, context.IsObserved))
            {
                return JobStatus.ActMode;
            }

            if (called is not null)
            {
                var isCleanupWaiting = job.Phase == JobRecord.Cancelling && called.Phase != JobRecord.Cancelling;
                return isCleanupWaiting || job.Number != called.Number ? JobStatus.PreviousStep : null;
            }

            return job.IsDue(context.Now) && slots?.HasRoomFor(job) == false ? JobStatus.FreeSlot : null;
        }
    }

    private DateTimeOffset? FindNextDue()
    {
        _loop.TickAll();
        return _entries.Values.All(static entry => entry.Machine is { IsSettled: true, IsLoaded: true })
            ? _entries.Values.Where(entry => IsRunning(entry.Module)).Min(NextDueOf)
            : DateTimeOffset.MinValue;
    }

    private DateTimeOffset? NextDueOf(Entry entry) => entry.Machine.NextDue(ContextOf(entry.Module, FindServingRun(entry.Module)));

    /// <summary>Work that is overdue is polled, because no event announces that the statistics or the monitors are back.</summary>
    private TimeSpan? FindWait(Entry entry)
    {
        var wait = NextDueOf(entry) - _env.WorkNow();
        if (entry.Machine is { IsLoaded: false } or { IsStoring: true } || wait <= TimeSpan.Zero)
        {
            return JobMachine.RetryDelay;
        }

        var limit = entry.Steps.Values.Any(static step => step.HasReported) ? ProgressInterval
            : entry.Machine.IsSettled ? (TimeSpan?)null : WorkLoop.MaxSleep;
        return wait is null || limit < wait ? limit : wait;
    }

    private void Publish(string module, string? storeError)
    {
        var (jobs, errors) = (_current, _storeErrors);
        _current = jobs.With(module, IsEnabled(module) ? [.. StatusOf(module)] : []);
        _storeErrors = storeError is null
            ? errors.Remove(module)
            : errors.SetItem(module, $"Module '{module}' cannot run its jobs: {storeError}");
        if (_current != jobs || _storeErrors != errors)
        {
            _signals.KeepPolling(); // A turn of the host's loop visits all modules, so the steps of jobs must not each cause one.
        }
    }

    private void Step(Entry entry, JobInput input)
    {
        List<JobEffect> effects = [];
        var run = FindServingRun(entry.Module);
        entry.Machine.Step(input, ContextOf(entry.Module, run), effects);
        foreach (var ended in entry.Steps.Values.Where(step => entry.Machine.FindCalled(step.Job.Id) is null).ToList())
        {
            entry.Steps.Remove(ended.Job.Id);
        }

        foreach (var effect in effects)
        {
            Action action = effect switch
            {
                JobEffect.Reply reply => () => Reply(reply),
                JobEffect.NotifyCancelled cancelled => () => entry.Steps[cancelled.Id].Cancel(),
                JobEffect.Call call => () => StartStep(entry, call.Job, run!),
                JobEffect.StoreOperation operation => () =>
                    _loop.Start(token => CompleteAsync(entry, StoreAsync(entry, operation, token), StoreFailure)),
            };
            action();
        }
    }

    private void Reply(JobEffect.Reply reply)
    {
        _replies[reply.Request].SetResult(reply.Result);
        _replies.Remove(reply.Request);
    }

    private void StartStep(Entry entry, JobRecord job, ModuleRun run)
    {
        var step = entry.Steps[job.Id] = new RunningStep(++_lastStepId, entry.Module, job);
        _loop.Start(_ => CompleteAsync(
            entry, CallAsync(step, run), reason => new JobInput.CallEnded(job.Id, new JobStep(JobStep.Error, reason))));
    }

    private async Task CompleteAsync(Entry entry, Task<JobInput> effect, Func<string, JobInput> describeFailure)
    {
        JobInput result;
        try
        {
            result = await effect;
        }
#pragma warning disable CA1031 // Whatever has failed, the machine needs its input.
        catch (Exception error)
#pragma warning restore CA1031
        {
            result = describeFailure(ModuleText.Printable(error.Message));
        }

        _loop.Post(entry.Module, () => Step(entry, result));
    }

    private async Task<JobInput> CallAsync(RunningStep step, ModuleRun run)
    {
        _steps[step.Id] = step;
        try
        {
            return new JobInput.CallEnded(step.Job.Id, await _caller.CallAsync(step, run));
        }
        finally
        {
            _steps.TryRemove(step.Id, out _);
        }
    }

    private async Task<JobInput> StoreAsync(Entry entry, JobEffect.StoreOperation effect, CancellationToken cancellationToken)
    {
        var result = await entry.Store.ExecuteAsync(effect, cancellationToken);
        if (effect is JobEffect.Save { Job: { IsFinished: true } job })
        {
            var outcome = job.Phase == JobRecord.Failed ? ModuleAction.Failed : ModuleAction.Succeeded;
            _actions.Add(entry.Module, $"job '{job.Id}'", $"job {job.Phase} {job.Id}", outcome, message: ModuleText.OneLine(job.Error));
        }

        return result;
    }

    private static JobInput.StoreFailed StoreFailure(string reason) =>
        new(CommandResult.Failure(Errno.InputOutput, $"reading or storing the jobs failed: {reason}"));

    [LoggerMessage(EventId = 4085, Level = LogLevel.Error, Message = "Internal error while running the jobs of modules")]
    private static partial void Failed(ILogger logger, Exception error);

    private sealed record Entry(string Module, JobStore Store, JobMachine Machine)
    {
        /// <summary>By the job's ID: one for each call that the machine counts.</summary>
        public Dictionary<string, RunningStep> Steps { get; } = new(StringComparer.Ordinal);
    }
}
