using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Runtimes.DotNet;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.Modules.Sandbox;
using MgrPlatform.Modules.Settings;
using MgrPlatform.PluginSdk;
using MgrPlatform.Threading;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Loads the runs of a module, and cleans up after their exit.</summary>
internal sealed partial class RunSupervisor(ModuleAgent agent, HostEnvironment env, AgentFactory shared) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<int, ModuleRun> _runs = new();
    private readonly ConcurrentDictionary<int, CancellationTokenSource> _starting = new();
    private readonly RunningTasks _work = new(error => TaskFailed(env.Logger, error, agent.Name));
    private readonly CancellationTokenSource _disposed = new();

    // A change that is pushed while a run's 'initialize' is being written must not be sent ahead of it: the runner would ignore it.
    private readonly Lock _pushOrder = new();
    private ImmutableList<IRunner> _candidates = [];

    /// <summary>The runners that are still loading.</summary>
    public ImmutableList<IRunner> Candidates => Volatile.Read(ref _candidates);

    /// <summary>The directories of all running code, including runs that are being retired.</summary>
    public IEnumerable<string> Folders => _runs.Values.Select(static run => run.Plugin.Folder);

    public RunSuccession Succession { get; } = new(agent, env, shared);

    public FailureTracker Failures { get; } = new();

    public bool TryFind(int number, [NotNullWhen(true)] out ModuleRun? run) => _runs.TryGetValue(number, out run);

    public void Start(ModuleEffect.StartRun order)
    {
        var cancel = CancellationTokenSource.CreateLinkedTokenSource(_disposed.Token);
        _starting[order.Run] = cancel;
        _work.Add(StartRunAsync(order, cancel));
    }

    public void StartServe(ModuleRun run) => _work.Add(Succession.StartAsync(run));

    public void Retire(ModuleEffect.Retire retire)
    {
        if (TryFind(retire.Run, out var run))
        {
            _work.Add(Succession.RetireAsync(run, retire.Reason));
        }
    }

    public void Arm(ModuleEffect.ArmBackoff backoff) => _work.Add(PostLaterAsync(backoff));

    /// <summary>Pushes changed options or keys to every run, one that is coming up too.</summary>
    public void Push(string method, IEnumerable<KeyValuePair<string, string?>> changes)
    {
        lock (_pushOrder)
        {
            // Candidates first: a run is added to the runs before it is removed from the candidates.
            foreach (var runner in Candidates.Union(_runs.Values.Select(static run => run.Runner)))
            {
                var withheld = method == PairChanges.Options ? shared.Sandboxes.FindUngrantedOptions(runner.Confinement) : [];
                PairChanges.Send(runner, method, changes.Where(change => !withheld.Contains(change.Key)));
            }
        }
    }

    public void Kill(ModuleEffect.Kill kill)
    {
        if (_starting.TryGetValue(kill.Run, out var cancel))
        {
            try
            {
                cancel.Cancel();
            }
            catch (ObjectDisposedException)
            {
                // The run has just started or failed.
            }
        }

        if (_runs.TryGetValue(kill.Run, out var run))
        {
            agent.Log.Write(LogLevel.Warning, "host", $"killing run {kill.Run}: {kill.Reason}");
            run.Runner.Kill(kill.Reason);
        }
    }

    /// <summary>Why this machine cannot load the plugin, such as a missing interpreter; null if it can.</summary>
    public string? FindObstacle(Plugin plugin)
    {
        var start = DescribingStart(plugin);
        try
        {
            return shared.Launcher.RuntimeFor(start).FindObstacle(start);
        }
        catch (RunnerStartException error)
        {
            return error.Message;
        }
    }

    /// <summary>Loads the module for a moment. One that does not load declares nothing, and the monitors refuse to enable it.</summary>
    /// <param name="isUrgent">A caller is waiting for the result.</param>
    /// <returns>Why it would not run; null when it would.</returns>
    public async Task<string?> DescribeAsync(bool isUrgent, CancellationToken cancellationToken)
    {
        if (agent.Plugin is not { } plugin)
        {
            return "its folder no longer exists";
        }

        await shared.Launcher.DescribeGate.WaitAsync(cancellationToken);
        ModuleDeclarations? declarations = null; // Remains null if a later attempt may succeed.
        string? problem = null;
        try
        {
            if (!isUrgent && PluginBuilds.FindUnbuiltProject(plugin) is not null)
            {
                declarations = agent.Declarations; // A build costs too much for a module that may never be enabled.
                return null;
            }

            var start = DescribingStart(plugin) with { Confinement = shared.Sandboxes.Plan(plugin, agent.Log, agent.Account) };
            var runtime = shared.Launcher.RuntimeFor(start);
            if (runtime.FindObstacle(start) is { } obstacle)
            {
                declarations = ModuleDeclarations.None;
                return problem = ModuleText.OneLine(obstacle);
            }

            await using var runner = await runtime.StartAsync(start, cancellationToken);
            if (!isUrgent && !agent.IsUnknown)
            {
                // Commands wait for an unknown module, but nothing waits while stored declarations are verified.
                Posix.Defer(runner.ProcessId!.Value);
            }

            ImmutableInterlocked.Update(ref _candidates, runners => runners.Add(runner));
            try
            {
                declarations = await InitializeAsync(runner, start, RunPurpose.Describe, cancellationToken);
                return problem = declarations.CanRun ? null : declarations.Reason;
            }
            finally
            {
                ImmutableInterlocked.Update(ref _candidates, runners => runners.Remove(runner));
                runner.Kill("it has declared itself"); // It gets no 'shutdown', so disposing it would wait for an exit that never comes.
            }
        }
        catch (Exception error) when (error is RunnerStartException or IOException or UnauthorizedAccessException)
        {
            agent.Log.Write(LogLevel.Debug, "host", $"the module is disabled, and would fail to load if enabled: {error.Message}");
            if (error is RunnerStartException { IsPermanent: true })
            {
                declarations = ModuleDeclarations.None with { CanRun = false, Reason = error.Message };
            }

            return problem = ModuleText.OneLine(error.Message);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            TaskFailed(env.Logger, error, agent.Name);
            return Unexpected(error);
        }
        finally
        {
            agent.Remember(declarations is null
                ? ModuleDescription.AfterFailure(agent.Description, plugin.Stamp, problem ?? "", env.Clock())
                : new ModuleDescription(plugin.Stamp, declarations, problem ?? ""));
            shared.Features.RunEnded?.Invoke(agent.Name, RunnerStart.DescribingRun);
            shared.Launcher.DescribeGate.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync();
        await _work.WhenAllAsync();
        _disposed.Dispose();
    }

    private static string Unexpected(Exception error) =>
        ModuleText.OneLine($"internal error while starting the module: {error.GetType().Name}: {error.Message}");

    private RunnerStart DescribingStart(Plugin plugin) =>
        new(plugin, RunnerStart.DescribingRun, new ModuleCalls(shared.Features, agent, plugin, RunnerStart.DescribingRun), agent.Log);

    private async Task PostLaterAsync(ModuleEffect.ArmBackoff backoff)
    {
        try
        {
            await Task.Delay(backoff.Delay, env.Time, _disposed.Token);
            agent.Post(new ModuleInput.BackoffElapsed(backoff.Number));
        }
        catch (OperationCanceledException)
        {
            // The agent is stopping.
        }
    }

    private async Task StartRunAsync(ModuleEffect.StartRun order, CancellationTokenSource cancel)
    {
        var (number, isStandby, attach) = order;
        IRunner? runner = null;
        Confinement? confinement = null;
        var registered = false;

        // The agent shows its new state only after this effect.
        var hasPredecessor = !isStandby && (agent.IsStandby || _runs.Values.Any(static run => !run.IsSuperseded));
        if (agent.Current is null)
        {
            Succession.HandOver.Discard();
        }

        try
        {
            if (!hasPredecessor && agent.Plugin is { IsPartOfCeph: true })
            {
                await shared.Clients.WhenFenced(agent.Name).WaitAsync(cancel.Token); // Its constructor already acts.
            }

            if (!attach)
            {
                await shared.Launcher.StartGate.WaitAsync(cancel.Token); // A manual start can take a long time.
            }

            try
            {
                agent.RefreshPlugin();
                if (agent.Plugin is not { } plugin)
                {
                    agent.Post(new ModuleInput.RunUnable(number, $"there is no plugin '{agent.Name}' in the plugin paths"));
                    return;
                }

                Failures.NoteStart(number, plugin.Folder);
                if (plugin.Problem is { } problem)
                {
                    agent.Post(new ModuleInput.RunNotStarted(number, problem, IsPermanent: true));
                    return;
                }

                var calls = new ModuleCalls(shared.Features, agent, plugin, number) { IsStandbyRun = isStandby };
                var usesDebugger = !attach && env.Options.Debug?.Covers(plugin.Name) == true;
                confinement = attach || usesDebugger ? null : shared.Sandboxes.Plan(plugin, agent.Log, agent.Account);
                var start = new RunnerStart(plugin, number, calls, agent.Log, attach)
                {
                    ReportAttachLine = line => agent.Post(new ModuleInput.AttachReady(number, line)),
                    OtherRuns = [.. _runs.Keys],
                    UsesDebugger = usesDebugger,
                    Confinement = confinement,
                };
                var runtime = shared.Launcher.RuntimeFor(start);
                if (runtime.FindObstacle(start) is { } obstacle)
                {
                    agent.Post(new ModuleInput.RunUnable(number, ModuleText.OneLine(obstacle)));
                    return;
                }

                shared.Launcher.RequireLevelRecord(plugin);
                runner = await runtime.StartAsync(start, cancel.Token);
                var options = shared.Secrets.GetOptions();
                var mayLoadAgain = hasPredecessor && !attach && !usesDebugger;
                var isImportOnly = mayLoadAgain && plugin.IsPartOfCeph;
                var purpose = isImportOnly ? RunPurpose.Describe : RunPurpose.Active;
                calls.LoadedState = mayLoadAgain ? new LoadedState(agent.Name, env.Backend, shared.Secrets) : null;
                ImmutableInterlocked.Update(ref _candidates, runners => runners.Add(runner));
                var declarations = await InitializeAsync(runner, start, isStandby ? RunPurpose.Standby : purpose, cancel.Token);
                if (!declarations.CanRun && !declarations.RunsAnyway && !isImportOnly)
                {
                    agent.Post(new ModuleInput.RunUnable(number, declarations.Reason));
                    return;
                }

                foreach (var warning in declarations.Warnings.Concat(declarations.Notes))
                {
                    agent.Log.Write(LogLevel.Warning, "host", warning);
                }

                agent.Log.UnknownMembers.Note(declarations.IgnoredProperties);
                ClockMessage.Send(runner, env.Options);
                shared.Features.RunLoaded?.Invoke(calls, declarations);
                var run = new ModuleRun(
                    number, plugin, runner, declarations, agent.Account, agent.Log, env.Time, () =>
                        agent.LimitsOf(plugin, declarations))
                {
                    IsAttached = attach,
                    IsDebugged = attach || usesDebugger,
                    Crashed = (caller, traceback) => shared.Features.Crashed?.Invoke(agent.Name, caller, agent.Secrets.Apply(traceback)),
                    Calls = calls,
                    OptionsAtLoad = options,
                    IsImportOnly = isImportOnly,
                };
                run.Notifications.SetPaused(true);
                cancel.Token.ThrowIfCancellationRequested();
                _runs[number] = run;
                registered = true;
                _work.Add(WatchAsync(run));
                agent.Post(new ModuleInput.RunReady(number));
                if (cancel.IsCancellationRequested)
                {
                    runner.Kill("it is no longer needed"); // The run was cancelled after the last check and before it was registered.
                }
            }
            finally
            {
                if (!attach)
                {
                    shared.Launcher.StartGate.Release();
                }

                if (runner is not null)
                {
                    ImmutableInterlocked.Update(ref _candidates, runners => runners.Remove(runner));
                }
            }
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // No longer needed.
        }
        catch (RunnerStartException error) when (error.IsAttachExpired)
        {
            agent.Log.Write(LogLevel.Warning, "host", error.Message);
            agent.Post(new ModuleInput.AttachExpired(number));
        }
        catch (RunnerStartException error)
        {
            var reason = confinement?.NameDeniedLink(error.Message) ?? error.Message;
            agent.Post(new ModuleInput.RunNotStarted(number, reason, error.IsPermanent));
        }
        catch (IOException error) when (Posix.IsDiskFull(error))
        {
            agent.Post(new ModuleInput.RunBlocked(number, ModuleText.OneLine($"the manager's disk is full: {error.Message}")));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            agent.Post(new ModuleInput.RunNotStarted(number, ModuleText.OneLine(error.Message), IsPermanent: false));
        }
        catch (Exception error)
        {
            TaskFailed(env.Logger, error, agent.Name);
            agent.Post(new ModuleInput.RunNotStarted(number, Unexpected(error), IsPermanent: false));
        }
        finally
        {
            _starting.TryRemove(number, out _);
            cancel.Dispose();
            if (runner is not null && !registered)
            {
                await runner.DisposeAsync();
                shared.Features.RunEnded?.Invoke(agent.Name, number);
            }
        }
    }

    private async Task<ModuleDeclarations> InitializeAsync(
        IRunner runner, RunnerStart start, RunPurpose purpose, CancellationToken cancellationToken)
    {
        var limit = start.Attach || start.UsesDebugger ? Timeout.InfiniteTimeSpan : start.Plugin.Limits.StartTimeout;
        using var timeout = new CancellationTokenSource(limit, env.Time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            var entry = (runner as ChildRunner)?.Entry;
            RunnerCall call;
            lock (_pushOrder)
            {
                IEnumerable<KeyValuePair<string, string>> remaining = [];
                call = runner.Begin(
                    "initialize", writer => remaining = shared.Launcher.WriteInitialize(writer, start, entry, purpose));
                PairChanges.Send(runner, PairChanges.Store, remaining!);
            }

            var declarations = DeclarationReader.Read(await call.WaitAsync(deadline.Token), shared.Features.Sections);
            if (purpose != RunPurpose.Standby && declarations.CanRun
                && PageRules.FindMismatch(start.Plugin.Manifest?.Pages ?? [], declarations.Commands) is { } mismatch)
            {
                throw new RunnerStartException(mismatch, isPermanent: true);
            }

            var isPartial = purpose == RunPurpose.Standby && start.Plugin.ServesStandby;
            ImmutableArray<LevelUse> uses = [.. start.LevelUses, .. declarations.LevelUses, .. LevelAdvice.FindUnwatchedData(start.Plugin)];
            var isStrict = start.Level.Has(LevelRule.StrictChecks);
            string?[] notes = [.. isStrict ? [] : start.Warnings, .. declarations.Notes, LevelAdvice.FindConflict(start.Level, uses)];
            return declarations with
            {
                Level = start.Level,
                LevelUses = uses,
                Reason = agent.Secrets.Apply(declarations.Reason),
                Json = isPartial ? [] : declarations.Json,
                Warnings = [.. isStrict ? start.Warnings : [], .. declarations.Warnings.Select(warning => agent.Secrets.Apply(warning))],
                Notes = [.. notes.OfType<string>().Select(note => agent.Secrets.Apply(note))],
                CompilerWarnings = [.. start.CompilerWarnings],
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            runner.DumpStacks();
            throw new RunnerStartException($"it did not finish loading within {start.Plugin.Limits.StartTimeout.TotalSeconds:0} s");
        }
        catch (ModuleCallException error)
        {
            if (error.Traceback is { Length: > 0 } traceback)
            {
                agent.Log.Write(purpose == RunPurpose.Describe ? LogLevel.Debug : LogLevel.Error, "host", traceback);
                if (purpose == RunPurpose.Active && agent is { Current: null, IsStandby: false })
                {
                    shared.Features.Crashed?.Invoke(agent.Name, "load", agent.Secrets.Apply(traceback));
                }
            }

            var causes = string.Join("; ", start.Warnings.Prepend(error.Message));
            throw new RunnerStartException(agent.Secrets.Apply(causes), isPermanent: true);
        }
        catch (FormatException error)
        {
            throw new RunnerStartException($"its declarations are invalid: {error.Message}", isPermanent: true);
        }
        catch (RpcException)
        {
            var reason = agent.Secrets.Apply(await runner.Ended);
            throw new RunnerStartException($"it exited while loading: {reason}");
        }
    }

    /// <summary>Waits for a run to end, cleans up after it, and only then reports that it has ended.</summary>
    private async Task WatchAsync(ModuleRun run)
    {
        var reason = ModuleText.OneLine(agent.Secrets.Apply(await run.Runner.Ended));
        try
        {
            await run.Runner.DisposeAsync();
        }
        finally
        {
            // Even if the cleanup failed: the machine starts no successor until it has this input.
            shared.Features.RunEnded?.Invoke(agent.Name, run.Number); // First, so that a new run finds either this one or its fence.
            _runs.TryRemove(run.Number, out _);
            agent.Log.Write(LogLevel.Information, "host", $"run {run.Number} exited{ModuleAgent.Because(reason)}");
            agent.Post(new ModuleInput.RunEnded(run.Number, reason.Length > 0 ? reason : "it exited", run.Runner.IsBlameless));
        }
    }

    [LoggerMessage(EventId = 4004, Level = LogLevel.Error, Message = "Module {Module}: internal error while starting or stopping a run")]
    private static partial void TaskFailed(ILogger logger, Exception error, string module);
}
