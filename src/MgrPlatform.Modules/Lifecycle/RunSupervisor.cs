using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Threading.Channels;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.Modules.Services;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>The runs of a module: their start, their serve, their end.</summary>
internal sealed class RunSupervisor(ModuleAgent agent, HostContext context) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<int, ModuleRun> _runs = new();
    private readonly ConcurrentDictionary<int, CancellationTokenSource> _starting = new();
    private readonly ConcurrentDictionary<int, Task> _work = new();
    private readonly CancellationTokenSource _disposed = new();
    private int _lastWork;
    private volatile bool _attachNext;
    private TaskCompletionSource<string>? _attachLine;

    /// <summary>From which code runs, that which is being retired too.</summary>
    public IEnumerable<string> Folders => _runs.Values.Select(static run => run.Plugin.Folder);

    public bool TryFind(int number, [NotNullWhen(true)] out ModuleRun? run) => _runs.TryGetValue(number, out run);

    public void Start(int number, bool isStandby)
    {
        var cancel = CancellationTokenSource.CreateLinkedTokenSource(_disposed.Token);
        _starting[number] = cancel;
        Track(StartRunAsync(number, isStandby, cancel));
    }

    public void StartServe(ModuleRun run) => Track(StartServeAsync(run));

    public void Retire(ModuleRun run) => Track(RetireAsync(run));

    public void Arm(ModuleEffect.ArmBackoff backoff) => Track(PostLaterAsync(backoff));

    /// <summary>The next run is not started, but awaited: returns the command that starts it by hand.</summary>
    public async Task<string> AttachAsync(CancellationToken cancellationToken)
    {
        var line = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _attachLine = line;
        _attachNext = true;
        agent.Post(new ModuleInput.Reload());
        return await line.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Pushes changed options or keys to every run, one that is coming up too.</summary>
    public void Push(string method, Action<Utf8JsonWriter> writeParameters)
    {
        foreach (var run in _runs.Values)
        {
            run.Runner.Notify(method, writeParameters);
        }

        foreach (var runner in context.Candidates(agent.Name))
        {
            runner.Notify(method, writeParameters);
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
                // It has come up, or has failed, this moment.
            }
        }

        if (_runs.TryGetValue(kill.Run, out var run))
        {
            agent.Log.Write(LogLevel.Warning, "host", $"ending run {kill.Run}: {kill.Reason}");
            run.Runner.Kill(kill.Reason);
        }
    }

    /// <summary>Loads the module for a moment. One that does not load declares nothing, and the monitors refuse to enable it.</summary>
    /// <param name="isUrgent">Somebody waits for it.</param>
    /// <returns>Why it would not run; null when it would.</returns>
    public async Task<string?> DescribeAsync(bool isUrgent, CancellationToken cancellationToken)
    {
        if (agent.Plugin is not { } plugin)
        {
            return "its folder is gone";
        }

        await context.DescribeGate.WaitAsync(cancellationToken);
        var declarations = ModuleDeclarations.None;
        try
        {
            var start = new RunnerStart(
                plugin, ModuleAgent.DescribingRun, new ModuleCalls(context, agent, plugin, ModuleAgent.DescribingRun), agent.Log);
            var runtime = context.RuntimeFor(plugin);
            if (runtime.FindObstacle(start) is { } obstacle)
            {
                return obstacle;
            }

            await using var runner = await runtime.StartAsync(start, cancellationToken);
            if (!isUrgent)
            {
                Posix.Defer(runner.ProcessId!.Value);
            }

            context.AddCandidate(agent.Name, runner);
            try
            {
                declarations = await InitializeAsync(runner, start, RunPurpose.Describe, cancellationToken);
                return declarations.CanRun ? null : declarations.Reason;
            }
            finally
            {
                context.RemoveCandidate(agent.Name, runner);
            }
        }
        catch (Exception error) when (error is RunnerStartException or IOException or UnauthorizedAccessException)
        {
            agent.Log.Write(LogLevel.Debug, "host", $"it is not enabled, and would not load: {error.Message}");
            if (error is RunnerStartException { IsPermanent: true })
            {
                declarations = declarations with { CanRun = false, Reason = error.Message };
            }

            return error.Message;
        }
        finally
        {
            agent.Remember(plugin, declarations); // Whatever it was: nobody looks twice.
            context.DescribeGate.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync();
        await Task.WhenAll(_work.Values);
        _disposed.Dispose();
    }

    /// <summary>Work of the agent is awaited when it is disposed; none of it throws.</summary>
    private void Track(Task work)
    {
        var id = Interlocked.Increment(ref _lastWork);
        _work[id] = work;
        work.ContinueWith(
            _ => _work.TryRemove(id, out var _),
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    private async Task PostLaterAsync(ModuleEffect.ArmBackoff backoff)
    {
        try
        {
            await Task.Delay(backoff.Delay, context.Time, _disposed.Token);
            agent.Post(new ModuleInput.BackoffElapsed(backoff.Number));
        }
        catch (OperationCanceledException)
        {
            // The agent ends.
        }
    }

    private async Task StartRunAsync(int number, bool isStandby, CancellationTokenSource cancel)
    {
        IRunner? runner = null;
        var registered = false;
        var isRestart = agent.State == ModuleState.Backoff; // It shows its new state when this effect is carried out.
        try
        {
            var attach = _attachNext;
            _attachNext = false;
            if (!attach)
            {
                await context.StartGate.WaitAsync(cancel.Token); // Whoever starts a runner by hand takes his time.
            }

            try
            {
                agent.RefreshPlugin();
                if (agent.Plugin is not { } plugin)
                {
                    agent.Post(new ModuleInput.RunUnable(number, $"there is no plugin '{agent.Name}' in the plugin paths"));
                    return;
                }

                if (plugin.Problem is { } problem)
                {
                    agent.Post(new ModuleInput.RunNotStarted(number, problem, IsPermanent: true));
                    return;
                }

                var calls = new ModuleCalls(context, agent, plugin, number) { IsStandbyRun = isStandby };
                var start = new RunnerStart(plugin, number, calls, agent.Log, attach, line => _attachLine?.TrySetResult(line))
                {
                    IsRestart = isRestart,
                };
                var runtime = context.RuntimeFor(plugin);
                if (runtime.FindObstacle(start) is { } obstacle)
                {
                    agent.Post(new ModuleInput.RunUnable(number, obstacle));
                    return;
                }

                runner = await runtime.StartAsync(start, cancel.Token);
                context.AddCandidate(agent.Name, runner);
                var declarations = await InitializeAsync(runner, start, isStandby ? RunPurpose.Standby : RunPurpose.Active, cancel.Token);
                if (!declarations.CanRun && !declarations.RunsAnyway)
                {
                    agent.Post(new ModuleInput.RunUnable(number, declarations.Reason));
                    return;
                }

                foreach (var warning in declarations.Warnings)
                {
                    agent.Log.Write(LogLevel.Warning, "host", warning);
                }

                var run = new ModuleRun(
                    number, plugin, runner, declarations, agent.Account, agent.Log, context.Time, () =>
                        agent.LimitsOf(plugin, declarations))
                {
                    IsAttached = attach,
                    Crashed = (caller, traceback) => context.Crashes.Add(agent.Name, caller, traceback),
                };
                cancel.Token.ThrowIfCancellationRequested();
                _runs[number] = run;
                registered = true;
                Track(WatchAsync(run));
                agent.Post(new ModuleInput.RunReady(number));
                if (cancel.IsCancellationRequested)
                {
                    runner.Kill("it is no longer wanted"); // Said between the last look and the entry among the runs.
                }
            }
            finally
            {
                if (!attach)
                {
                    context.StartGate.Release();
                }

                if (runner is not null)
                {
                    context.RemoveCandidate(agent.Name, runner);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // Not wanted any more.
        }
        catch (RunnerStartException error)
        {
            agent.Post(new ModuleInput.RunNotStarted(number, error.Message, error.IsPermanent));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            agent.Post(new ModuleInput.RunNotStarted(number, error.Message, IsPermanent: false));
        }
        finally
        {
            _starting.TryRemove(number, out _);
            cancel.Dispose();
            if (runner is not null && !registered)
            {
                await runner.DisposeAsync();
                context.Told.Forget(agent.Name, number);
            }
        }
    }

    private async Task<ModuleDeclarations> InitializeAsync(
        IRunner runner, RunnerStart start, RunPurpose purpose, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (!start.Attach)
        {
            deadline.CancelAfter(start.Plugin.Limits.StartTimeout);
        }

        try
        {
            var entry = (runner as ChildRunner)?.Entry;
            var answer = await runner.Begin("initialize", writer => context.WriteInitialize(writer, start.Plugin, entry, purpose))
                .WaitAsync(deadline.Token);
            return ModuleDeclarations.Read(answer);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            runner.DumpStacks();
            throw new RunnerStartException($"it did not answer initialize within {start.Plugin.Limits.StartTimeout.TotalSeconds:0} s");
        }
        catch (ModuleCallException error)
        {
            if (error.Traceback is { Length: > 0 } traceback)
            {
                agent.Log.Write(purpose == RunPurpose.Describe ? LogLevel.Debug : LogLevel.Error, "host", traceback);
                if (purpose == RunPurpose.Active && agent is { Current: null, IsStandby: false })
                {
                    context.Crashes.Add(agent.Name, "load", traceback);
                }
            }

            throw new RunnerStartException(error.Message, isPermanent: true);
        }
        catch (FormatException error)
        {
            throw new RunnerStartException($"what it declares is wrong: {error.Message}", isPermanent: true);
        }
        catch (RpcException)
        {
            var reason = await runner.Ended;
            throw new RunnerStartException($"it ended while it was loading: {reason}");
        }
    }

    private async Task StartServeAsync(ModuleRun run)
    {
        try
        {
            await run.Runner.Begin("start", static _ => { }).Answer;
        }
        catch (ModuleCallException error)
        {
            agent.Fault(run.Number, $"serve was not started: {error.Message}");
        }
        catch (RpcException)
        {
            // The run's end is reported by the one who watches it.
        }
    }

    private async Task RetireAsync(ModuleRun run)
    {
        await run.DrainAsync(context.Options.DrainPatience);
        var patience = run.Plugin.Limits.ShutdownTimeout;
        using var deadline = new CancellationTokenSource(patience, context.Time);
        var reason = "it was retired";
        try
        {
            await run.Runner.Begin("shutdown", writer => writer.WriteNumber("deadline_ms", (long)patience.TotalMilliseconds))
                .Answer.WaitAsync(deadline.Token);
            await Task.WhenAny(run.Runner.Ended, Task.Delay(TimeSpan.FromMilliseconds(500), context.Time, CancellationToken.None));
        }
        catch (OperationCanceledException)
        {
            reason = $"it did not shut down within {patience.TotalSeconds:0.#} s";
            agent.Log.Write(LogLevel.Warning, "host", $"run {run.Number} is killed: {reason}");
        }
        catch (ModuleCallException error)
        {
            agent.Log.Write(LogLevel.Warning, "host", $"shutdown failed: {error.Traceback ?? error.Message}");
        }
        catch (RpcException)
        {
            // It is gone already.
        }

        run.Runner.Kill(reason);
    }

    /// <summary>Sees a run's end, removes all that is left of it, and only then says that it has ended.</summary>
    private async Task WatchAsync(ModuleRun run)
    {
        var reason = await run.Runner.Ended;
        await run.Runner.DisposeAsync();
        _runs.TryRemove(run.Number, out _);
        context.Told.Forget(agent.Name, run.Number);
        agent.Log.Write(LogLevel.Information, "host", $"run {run.Number} ended{ModuleAgent.Because(reason)}");
        agent.Post(new ModuleInput.RunEnded(run.Number, reason.Length > 0 ? reason : "it ended", run.Runner.IsBlameless));
    }
}
