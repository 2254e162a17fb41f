using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.Modules.Features.Reports;
using MgrPlatform.Modules.Runs.Declarations;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>Drives the schedules of all modules. One loop owns their machines; the methods are safe from any thread.</summary>
internal sealed partial class Scheduler : IHostFeature, IBackgroundWork, IModuleWork, IAsyncDisposable
{
    private static readonly ScheduleSettings Inactive = new(null, IsReady: false);

    /// <summary>By module, and then by the name of the schedule.</summary>
    private readonly Dictionary<string, SortedDictionary<string, Entry>> _entries = new(StringComparer.Ordinal);
    private readonly HostEnvironment _env;
    private readonly ModuleDirectory _modules;
    private readonly WorkOptions _options;
    private readonly ActionTriggers _triggers;
    private readonly HealthKeeper _health;
    private readonly CancellationToken _stopping;
    private readonly StatisticsGate _statistics;
    private readonly WorkLoop _loop;
    private volatile ImmutableSortedDictionary<string, List<ScheduleStatus>> _failing =
        ImmutableSortedDictionary.Create<string, List<ScheduleStatus>>(StringComparer.Ordinal);

    public Scheduler(
        HostEnvironment env, WorkOptions options, ModuleDirectory modules, ActionTriggers triggers, HealthKeeper health,
        HostSignals signals)
    {
        _env = env;
        _options = options;
        _modules = modules;
        _triggers = triggers;
        _health = health;
        _stopping = signals.Stopping;
        _statistics = new StatisticsGate(env);
        _loop = new WorkLoop(env, this, error => Failed(env.Logger, error));
    }

    /// <summary>Null unless the loop is stuck.</summary>
    public string? Stall
    {
        get
        {
            if (_loop.StalledOn is not { } subject)
            {
                return null;
            }

            var text = $"No schedule runs, because the scheduler has been stalled for more than {WorkLoop.StallTimeout.TotalSeconds:0} s";
            return subject.Length > 0 ? $"{text} on {subject}; pause it and restart the manager" : $"{text}; restart the manager";
        }
    }

    IEnumerable<string> IModuleWork.Modules => _modules.All.Select(static agent => agent.Name).Union(_entries.Keys);

    bool IModuleWork.IsFlushed => AllEntries.All(static entry => entry.Machine.IsSettled);

    private IEnumerable<Entry> AllEntries => _entries.Values.SelectMany(static entries => entries.Values);

    /// <summary>Whole milliseconds, so that a module gets the same time as <c>due</c> and later as <c>previous</c>.</summary>
    private DateTimeOffset Now => DateTimeOffset.FromUnixTimeMilliseconds(_env.WorkNow().ToUnixTimeMilliseconds());

    public void Register(FeatureRegistry registry)
    {
        registry.Sections.Add(ScheduleDeclaration.Section);
        registry.Records.AddRange(ScheduleStore.Runs, ScheduleStore.Pauses);
        registry.BackgroundWork.Add(this);
        registry.TimedWork.Add(FindNextDueAsync);
        registry.AfterDrain.Add(_loop.FlushAsync);
        registry.AddCheck(new("MGR_MODULE_SCHEDULE", "have a failing schedule"), () => Stall is { } stall ? [stall] :
            from failing in _failing.Values.SelectMany(static schedules => schedules)
            select $"Module '{failing.Module}' has a failing schedule '{failing.Declaration.Name}': {failing.Error}");
        registry.ModuleChanged += agent => _loop.Wake(agent.Name);
        registry.RunStarted += _loop.Wake;
        registry.OptionsChanged += Wake;
        registry.StoreChanged += keys =>
        {
            if (keys.Any(ScheduleStore.IsPauseKey))
            {
                Wake();
            }
        };
    }

    public IEnumerable<string> FindFailing(ModuleAgent agent) =>
        from schedule in agent.Declarations.All<ScheduleDeclaration>()
        let record = new ScheduleStore(_env.Backend, agent.Name, schedule.Name).Peek()
        where record is { Error: not ("" or WorkCall.Stopped or ScheduleMachine.Interrupted) }
        select schedule.Name;

    public bool IsHeldBack(ModuleAgent agent) =>
        agent.Declarations.All<ScheduleDeclaration>().Any() && new StatisticsGate(_env).HoldsBack(agent.Current);

    public Task<bool> IsSettledAsync(string module) =>
        _loop.AskAsync(module, () => _entries.GetValueOrDefault(module)?.Values.All(static entry => entry.Machine.IsSettled) ?? true);

    /// <summary>An option or a pause has changed.</summary>
    public void Wake() => _loop.Wake();

    public Task<List<ScheduleStatus>> ListAsync(IEnumerable<ModuleAgent> agents, CancellationToken cancellationToken)
    {
        var listed = agents.SelectMany(agent => agent.Declarations.All<ScheduleDeclaration>().Select(one => Listed(agent, one)));
        return _loop.AskAsync(() => listed.ToList()).WaitAsync(cancellationToken);
    }

    /// <returns>The run's error when it has ended, empty for a success. Null if a run is already requested or in progress.</returns>
    public Task<Task<string>?> RequestAsync(string module, string name) => _loop.AskAsync(module, () =>
    {
        var entry = EntryFor(module, name);
        if (entry.Machine.IsBusy)
        {
            return null;
        }

        entry.Request = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        Step(entry, new ScheduleInput.Requested());
        return entry.Request.Task;
    });

    /// <returns>False when it is too late, because the run has started.</returns>
    public Task<bool> WithdrawAsync(string module, string name, Task<string> request) => _loop.AskAsync(module, () =>
    {
        var entry = EntryFor(module, name);
        if (entry.Request?.Task != request)
        {
            return false;
        }

        entry.Request = null;
        Step(entry, new ScheduleInput.Withdrawn());
        return entry.Current is not { IsManual: true };
    });

    private Task<DateTimeOffset?> FindNextDueAsync() => _loop.AskAsync(() =>
    {
        _loop.TickAll();
        var isBusy = AllEntries.Any(entry => !entry.Machine.IsSettled || _statistics.HoldsBack(_modules.Find(entry.Module)?.Current));
        return isBusy ? DateTimeOffset.MinValue : AllEntries.Min(static entry => entry.Machine.WakeAt);
    });

    public TimeSpan? Tick(string module)
    {
        var run = _env.Options.RunsSchedules ? _modules.Find(module)?.Current : null;
        foreach (var schedule in run?.Declarations.All<ScheduleDeclaration>() ?? [])
        {
            _ = EntryFor(module, schedule.Name);
        }

        if (!_entries.TryGetValue(module, out var entries))
        {
            return null;
        }

        List<ScheduleStatus> failing = [];
        foreach (var entry in entries.Values.ToList())
        {
            var status = Step(entry, new ScheduleInput.Tick());
            if (status is not { IsEnabled: true } && entry.Machine.IsSettled)
            {
                entries.Remove(entry.Name);
            }
            else if (status is { IsFailing: true })
            {
                failing.Add(status with { Record = entry.Machine.Record });
            }
        }

        if (entries.Count == 0)
        {
            _entries.Remove(module);
        }

        _failing = failing.Count == 0 ? _failing.Remove(module) : _failing.SetItem(module, failing);
        return entries.Values.Min(entry => entry.Fault is null ? entry.Machine.WakeAt : Now + WorkLoop.MaxSleep) - Now;
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private Entry EntryFor(string module, string name)
    {
        var entries = _entries.GetValueOrDefault(module) ?? (_entries[module] = new(StringComparer.Ordinal));
        return entries.GetValueOrDefault(name) ?? (entries[name] = new Entry(module, name, new ScheduleStore(_env.Backend, module, name)));
    }

    private ScheduleStatus Listed(ModuleAgent agent, ScheduleDeclaration schedule)
    {
        var store = new ScheduleStore(_env.Backend, agent.Name, schedule.Name);
        var entry = _entries.GetValueOrDefault(agent.Name)?.GetValueOrDefault(schedule.Name);
        return entry is { Fault: not null }
            ? FaultedStatus(entry, schedule)
            : StatusOf(agent, schedule, store, entry?.Machine.Record ?? store.Peek()) with { StoreError = entry?.Machine.StoreError };
    }

    private ScheduleStatus FaultedStatus(Entry entry, ScheduleDeclaration schedule)
    {
        var isEnabled = _env.Backend.EnabledModules.Contains(entry.Module);
        return new ScheduleStatus(entry.Module, schedule, Inactive, entry.Machine.Record, isEnabled, $"internal error: {entry.Fault}");
    }

    private ScheduleStatus StatusOf(ModuleAgent agent, ScheduleDeclaration schedule, ScheduleStore store, ScheduleRecord? record)
    {
        var timing = schedule.Resolve(agent.Name, _env.Backend.Options, out var problem);
        var isEnabled = _env.Backend.EnabledModules.Contains(agent.Name);
        var isReady = isEnabled && !_stopping.IsCancellationRequested && agent.Current is { Phase: RunPhase.Serving };
        var pause = store.Pause;
        var settings = new ScheduleSettings(timing, isReady, pause is { IsPaused: true }, pause?.Since ?? default)
        {
            Obstacle = _statistics.FindCause(agent.Current),
        };
        return new ScheduleStatus(agent.Name, schedule, settings.At(Now), record, isEnabled, problem);
    }

    /// <returns>Null when the module no longer declares the schedule.</returns>
    private ScheduleStatus? Step(Entry entry, ScheduleInput input)
    {
        _loop.WorkOn($"the schedule '{entry.Name}' of module '{entry.Module}'");
        var agent = _modules.Find(entry.Module);
        var declared = Find(agent?.Declarations, entry.Name);
        ScheduleStatus? status = null;
        List<ScheduleEffect> effects = [];
        try
        {
            try
            {
                status = declared is null ? null : StatusOf(agent!, declared, entry.Store, entry.Machine.Record);
            }
            finally
            {
                // A machine that misses the result of an effect would wait for it forever.
                entry.Machine.Step(input, status?.Settings ?? Inactive, Now, effects);
            }

            entry.Fault = null;
            status = status is null ? null : status with { StoreError = entry.Machine.StoreError };
        }
#pragma warning disable CA1031 // A fault of one schedule must not affect the others. It is tried again with each tick.
        catch (Exception error)
#pragma warning restore CA1031
        {
            if (entry.Fault is null)
            {
                Failed(_env.Logger, error);
            }

            entry.Fault = ModuleText.OneLine(error.Message);
            status = declared is null ? null : FaultedStatus(entry, declared);
        }

        foreach (var effect in effects)
        {
            entry.Current = effect as ScheduleEffect.Start;
            _loop.Start(token => ExecuteAsync(entry, effect, token));
        }

        _loop.WorkOn("");
        return status;
    }

    private static ScheduleDeclaration? Find(ModuleDeclarations? declarations, string name) =>
        declarations?.All<ScheduleDeclaration>().FirstOrDefault(schedule => schedule.Name == name);

    private async Task ExecuteAsync(Entry entry, ScheduleEffect effect, CancellationToken disposed)
    {
        ScheduleInput result;
        try
        {
            result = effect switch
            {
                ScheduleEffect.Start start => await StartAsync(entry, start),
                ScheduleEffect.Save save => new ScheduleInput.Saved(IsReplaced: !await entry.Store.SaveAsync(save.Record, disposed)),
                ScheduleEffect.Load => new ScheduleInput.Loaded(await entry.Store.LoadAsync(disposed)),
            };
        }
#pragma warning disable CA1031 // Whatever has failed, the machine needs its input.
        catch (Exception error)
#pragma warning restore CA1031
        {
            var reason = error.Message;
            result = effect is ScheduleEffect.Start ? new ScheduleInput.Finished(reason) : new ScheduleInput.StoreFailed(reason);
            if (!_stopping.IsCancellationRequested)
            {
                Delayed(_env.Logger, entry.Module, entry.Name, reason);
            }
        }

        _loop.Post(entry.Module, () => Complete(entry, result));
    }

    private async Task<ScheduleInput> StartAsync(Entry entry, ScheduleEffect.Start start) =>
        _modules.Find(entry.Module) is { Current: { Phase: RunPhase.Serving } run } agent && Find(run.Declarations, entry.Name) is { } found
            ? await new ScheduleCall(_env, _options, _triggers, _health, agent, run, found).RunAsync(start)
            : new ScheduleInput.NotStarted();

    private void Complete(Entry entry, ScheduleInput result)
    {
        if (result is ScheduleInput.Finished finished && entry.Current is { IsManual: true })
        {
            entry.Request?.TrySetResult(finished.Error);
            entry.Request = null;
        }

        entry.Current = null;
        Step(entry, result);
    }

    [LoggerMessage(EventId = 4080, Level = LogLevel.Error, Message = "Internal error in the scheduler of modules")]
    private static partial void Failed(ILogger logger, Exception error);

    [LoggerMessage(EventId = 4081, Level = LogLevel.Warning, Message = "Module {Module}: schedule {Schedule} is delayed: {Reason}")]
    private static partial void Delayed(ILogger logger, string module, string schedule, string reason);

    private sealed record Entry(string Module, string Name, ScheduleStore Store)
    {
        public ScheduleMachine Machine { get; } = new();

        /// <summary>The exception of the last step, or null.</summary>
        public string? Fault { get; set; }

        /// <summary>The run that the module is handling.</summary>
        public ScheduleEffect.Start? Current { get; set; }

        /// <summary>The operator who waits for a manual run.</summary>
        public TaskCompletionSource<string>? Request { get; set; }
    }
}
