using System.Collections.Concurrent;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using MgrPlatform.PluginSdk;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>
/// One loaded instance of a module's code. This class sends it commands within its limits, tracks the commands in progress, and waits
/// for them when the run is replaced. Any thread may use it.
/// </summary>
#pragma warning disable CA1001 // The semaphores are never disposed:
// a caller that is queued when the run ends must still get its turn and receive the error.
internal sealed class ModuleRun
#pragma warning restore CA1001
{
    // One long call, such as parsing a large JSON text, can keep a Python or JavaScript module from responding to pings. A module
    // therefore gets more time while it runs a command that has no deadline.
    private const int BusyTimeoutFactor = 4;

    // An idle module is pinged less often, because the pings cause most of its CPU usage.
    private const int IdlePingFactor = 3;

    // A command that is past its deadline gets the same time again, up to this limit, before its module is killed.
    private const int MaxGraceSeconds = 60;

    // A web framework expects concurrent requests, even in a module that handles one command at a time.
    private const int MinApplicationConcurrency = 64;

    private readonly Plugin _plugin;
    private readonly Func<PluginLimits> _limits;
    private readonly IRunner _runner;
    private readonly ModuleAccount _account;
    private readonly ModuleLog _log;
    private readonly TimeProvider _time;
    private readonly StackLog _stackLog;
    private readonly RunnerPings _pings;
    private readonly SemaphoreSlim _permits;
    private readonly SemaphoreSlim _applicationPermits;
    private readonly RoutePipeline? _pipeline;
    private readonly ConcurrentDictionary<long, CommandInFlight> _inFlight = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _closing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private volatile HungCommand? _abandoned;
    private volatile TaskCompletionSource? _drainInterrupted;
    private long _lastCommand;
    private int _enteredCalls;
    private int _waiting;
    private long _profiledAt = long.MinValue;

    public ModuleRun(
        int number,
        Plugin plugin,
        IRunner runner,
        ModuleDeclarations declarations,
        ModuleAccount account,
        ModuleLog log,
        TimeProvider time,
        Func<PluginLimits>? limits = null)
    {
        Number = number;
        _plugin = plugin;
        _limits = limits ?? (() => plugin.Limits);
        _runner = runner;
        _account = account;
        _log = log;
        _time = time;
        _stackLog = new StackLog(runner, log, time);
        _pings = new RunnerPings(runner, time, LogStacks);
        Failures = new HandlerFailures(account, log, time);
        Declarations = declarations;
        Options = new OptionTable(plugin.Name, declarations.Options);
        _permits = new SemaphoreSlim(plugin.Limits.Concurrency);
        _applicationPermits = new SemaphoreSlim(Math.Max(MinApplicationConcurrency, plugin.Limits.Concurrency));
        _pipeline = runner.QueuesRoutes ? new RoutePipeline(time) : null;
        Notifications = new NotificationPump(runner, declarations.NotifyTypes, time, OnNotifyFailed);
    }

    public int Number { get; }

    public Plugin Plugin => _plugin;

    /// <summary>The current limits. An operator may change them while the module runs.</summary>
    public PluginLimits Limits => IsDebugged ? _limits() with { CommandDeadline = Timeout.InfiniteTimeSpan } : _limits();

    /// <summary>Whether a developer started the runner by hand, with <c>module attach</c>.</summary>
    public bool IsAttached { get; init; }

    /// <summary>Whether the run is attached or has <c>--debug</c>, so that a debugger may pause it indefinitely.</summary>
    public bool IsDebugged { get; init; }

    /// <summary>Called with the location and traceback of an exception that no caller receives.</summary>
    public Action<string, string>? Crashed { get; init; }

    /// <summary>Whether the run has no call in progress, and used no CPU when it was last measured.</summary>
    public bool IsIdle => _inFlight.IsEmpty && _account.BusySince is null;

    public IRunner Runner => _runner;

    public ModuleDeclarations Declarations { get; }

    public HandlerFailures Failures { get; }

    public OptionTable Options { get; }

    public NotificationPump Notifications { get; }

    public RunPhase Phase => Calls?.Changes.Phase ?? RunPhase.Loading;

    /// <summary>Whether the run accepts every kind of call, which it does not while it loads or stops.</summary>
    public bool IsOpen => Phase is RunPhase.Starting or RunPhase.Serving;

    /// <summary>Completes when the run stops accepting calls. Background work must then end.</summary>
    public Task Closed => _closing.Task;

    /// <summary>Completes when the run is closed and its last call has finished.</summary>
    public Task Drained => _drained.Task;

    /// <summary>Why the run was shut down while commands were in progress. Their error messages include it.</summary>
    public string? Interruption { get; set; }

    public ModuleCalls? Calls { get; init; }

    /// <summary>The stored options of all modules, as they were when it was loaded.</summary>
    public IReadOnlyDictionary<string, string>? OptionsAtLoad { get; init; }

    /// <summary>The number of commands that are queued because the run is at its concurrency limit.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    public int InFlight => _inFlight.Count;

    /// <summary>The commands and HTTP requests that the module is handling, oldest first.</summary>
    public IEnumerable<(string Name, TimeSpan Age)> CallsInProgress =>
        _inFlight.Values.OrderBy(static call => call.Started).Select(call => (call.Prefix, _time.GetElapsedTime(call.Started)));

    /// <summary>The first of <see cref="CallsInProgress"/>, with the timestamp of its start.</summary>
    public (string Name, long Started)? OldestCall =>
        _inFlight.Values.MinBy(static call => call.Started) is { } oldest ? (oldest.Prefix, oldest.Started) : null;

    /// <summary>The host's loop sets it while the oldest call hangs.</summary>
    public HungCommand? Hung
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether a reload was requested while the oldest call was reported as hung. That reload does not wait for it.</summary>
    public bool IsHungCallAbandoned => _abandoned is { } call && call.Started == OldestCall?.Started;

    /// <inheritdoc cref="IsHungCallAbandoned"/>
    public void AbandonHungCall()
    {
        _abandoned = Hung;
        if (IsHungCallAbandoned && InFlight == 1)
        {
            _drainInterrupted?.TrySetResult();
        }
    }

    /// <summary>Returns a token source that is cancelled when a call that starts now passes its deadline.</summary>
    public CancellationTokenSource StartDeadline() => new(Limits.CommandDeadline, _time);

    /// <summary>Logs the stacks of a run that seems to hang. Does not wait for them.</summary>
    public void LogStacks(string why) => _stackLog.Write(why, ResidentBytes, Limits.MemoryMib);

    /// <summary>The watchdog's last measurement of this run; 0 before the first. The account's may be that of an earlier run.</summary>
    public long ResidentBytes
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <inheritdoc cref="StackLog.WriteBeforeKillAsync"/>
    public Task LogStacksBeforeKillAsync(string why) => _stackLog.WriteBeforeKillAsync(why);

    /// <summary>Registers a call in this run; false when it is being retired and the caller must look for the new one.</summary>
    /// <param name="joinsDrain">Also enters a run that is being retired, as long as that has other calls in progress.</param>
    public bool TryEnter(bool joinsDrain = false)
    {
        lock (_gate)
        {
            if (Closed.IsCompleted && !(joinsDrain && _enteredCalls > 0))
            {
                return false;
            }

            _enteredCalls++;
            return true;
        }
    }

    public void Leave()
    {
        lock (_gate)
        {
            if (--_enteredCalls == 0 && Closed.IsCompleted)
            {
                _drained.TrySetResult();
            }
        }
    }

    /// <summary>Rejects new calls and waits for those in progress to finish.</summary>
    /// <returns>False when the time ran out, or when the only call was abandoned meanwhile.</returns>
    public async Task<bool> DrainAsync(TimeSpan timeout)
    {
        lock (_gate)
        {
            _closing.TrySetResult();
            if (_enteredCalls == 0)
            {
                _drained.TrySetResult();
            }
        }

        var interrupted = _drainInterrupted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Task.WhenAny(_drained.Task, _runner.Ended, interrupted.Task).CompletesWithinAsync(timeout, _time);
        return _drained.Task.IsCompleted || _runner.Ended.IsCompleted;
    }

    /// <summary>Sends a command, after any that are queued. The caller has called <see cref="TryEnter"/>.</summary>
    public async Task<CommandResult> ExecuteAsync(CommandRequest request, long session, CancellationToken cancellationToken)
    {
        var call = new QueuedCall("command", request.Prefix, writer => CommandMessages.Write(writer, request, session));
        var outcome = await CallAsync(call, cancellationToken);
        var result = outcome.Failure ?? CommandResponse.Read(this, request, call.Handler, outcome.Response);

        // The output is data and stays as it is; the status is a message.
        return result.Status.Length == 0
            ? result
            : result with { Status = ControlCharacters.ReplaceKeepingLines(_log.Mask(result.Status)) };
    }

    /// <summary>Sends a command or an HTTP request, after any that are queued. The caller has called <see cref="TryEnter"/>.</summary>
    public async Task<CallOutcome> CallAsync(QueuedCall request, CancellationToken cancellationToken)
    {
        var limit = request.TakesStream ? Timeout.InfiniteTimeSpan : Limits.CommandDeadline;
        var permits = PermitsFor(request);
        if (request.TakesStream || permits.Wait(0, CancellationToken.None))
        {
            return await SendAsync(request, limit, isPipelined: false, cancellationToken);
        }

        var arrived = _time.GetTimestamp();
        if (PipelineFor(request)?.TryEnter() == true
            && await SendAsync(request, limit, isPipelined: true, cancellationToken) is var sent
            && !RoutePipeline.WasReturned(sent.Response))
        {
            return sent;
        }

        if (Interlocked.Increment(ref _waiting) > _plugin.Limits.QueueLength)
        {
            Interlocked.Decrement(ref _waiting);
            return CallOutcome.Failed(
                Errno.TryAgain, $"module '{_plugin.Name}' has {_plugin.Limits.QueueLength} commands queued; try again later");
        }

        TimeSpan Remaining() => limit == Timeout.InfiniteTimeSpan ? limit
            : TimeSpan.FromTicks(Math.Max(TimeSpan.TicksPerMillisecond, (limit - _time.GetElapsedTime(arrived)).Ticks));
        using var timeout = new CancellationTokenSource(Remaining(), _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            if (OverdueWhileFull(permits) is { } overdue)
            {
                return CallOutcome.Failed(
                    Errno.TryAgain,
                    $"module '{_plugin.Name}' has been running '{overdue.Prefix}' "
                        + $"for {_time.GetElapsedTime(overdue.Started).TotalSeconds:0} s, past its deadline; try again later");
            }

            await permits.WaitAsync(either.Token);
        }
        catch (OperationCanceledException)
        {
            return cancellationToken.IsCancellationRequested
                ? CallOutcome.Failed(Errno.Canceled, "the client cancelled the command")
                : TimedOut(request, limit, "was still queued", advice: "");
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }

        return await SendAsync(request, Remaining(), isPipelined: false, cancellationToken);
    }

    /// <summary>
    /// Returns why this run must be killed, or null: a command is far past its deadline, or the module does not respond to pings. A command
    /// without a deadline may run for hours while the module responds. One loop calls this periodically.
    /// </summary>
    public string? FindFault(ModuleHostOptions options)
    {
        if (IsDebugged)
        {
            return null;
        }

        // A profile can slow a module several times over, so the waits that lead to a kill start again after it.
        if (_runner.Sampler?.Slowdown is not null)
        {
            _profiledAt = _time.GetTimestamp();
            _pings.RestartWait();
        }

        var oldest = _inFlight.Values.MinBy(static command => command.Started);
        if (oldest is null)
        {
            return _pings.FindSilence(options.PingInterval * (IsIdle ? IdlePingFactor : 1), options.PingTimeout);
        }

        var limits = Limits;
        if (!limits.HasDeadline)
        {
            return _pings.FindSilence(options.PingInterval, options.PingTimeout * BusyTimeoutFactor);
        }

        var deadline = limits.CommandDeadline;
        var elapsed = _time.GetElapsedTime(oldest.Started);
        if (elapsed <= deadline)
        {
            return null; // Until its deadline, a command may keep the module too busy to respond to pings.
        }

        var grace = TimeSpan.FromSeconds(Math.Max(options.StuckGrace.TotalSeconds, Math.Min(deadline.TotalSeconds, MaxGraceSeconds)));
        if (_time.GetElapsedTime(Math.Max(oldest.Started, _profiledAt)) - (CommitTime - oldest.CommitTime) > deadline + grace)
        {
            return $"command '{oldest.Prefix}' was still running after {elapsed.TotalSeconds:0} s (deadline {deadline.TotalSeconds:0.#} s)";
        }

        LogOverdue(oldest);
        return _pings.FindSilence(options.PingInterval, options.PingTimeout);
    }

    /// <summary>The host may not have read the response to a ping, so the wait for it starts again.</summary>
    public void NoteHostStall() => _pings.RestartWait();

    private TimeSpan CommitTime => Calls?.Agent.Commits.Total ?? TimeSpan.Zero;

    private SemaphoreSlim PermitsFor(QueuedCall request) => request.IsForApplication ? _applicationPermits : _permits;

    private RoutePipeline? PipelineFor(QueuedCall request) => request is { Method: "route", IsForApplication: false } ? _pipeline : null;

    /// <summary>The permit is released only when the module replies, however late that is.</summary>
    private async Task<JsonElement> HoldPermitAsync(long id, bool isPipelined, Task<JsonElement> reply)
    {
        try
        {
            return await reply;
        }
        finally
        {
            Finish(id, isPipelined);
        }
    }

    private void Finish(long id, bool isPipelined)
    {
        if (!_inFlight.TryRemove(id, out var command))
        {
            return; // A route that takes a stream has no permit.
        }

        if (isPipelined)
        {
            _pipeline!.Leave();
        }
        else
        {
            command.Permits.Release();
        }
    }

    private async Task<CallOutcome> SendAsync(QueuedCall request, TimeSpan remaining, bool isPipelined, CancellationToken cancellationToken)
    {
        var id = Interlocked.Increment(ref _lastCommand);
        var command = new CommandInFlight(request.Name, _time.GetTimestamp(), CommitTime, PermitsFor(request));
        _ = request.TakesStream || _inFlight.TryAdd(id, command);
        var call = request.SendTo(_runner, remaining, isPipelined);
        if (call.IsUnsent)
        {
            Finish(id, isPipelined);
            return CallOutcome.Failed(
                Errno.TryAgain, $"module '{_plugin.Name}' has exited and is being restarted; try again in a moment");
        }

        try
        {
            var reply = await HoldPermitAsync(id, isPipelined, call.Reply).WaitAsync(remaining, _time, cancellationToken);
            if (isPipelined && RoutePipeline.WasReturned(reply))
            {
                return new CallOutcome(reply);
            }

            PipelineFor(request)?.NoteResponse();
            _account.CountCall(_time.GetElapsedTime(command.Started));
            _log.UnknownMembers.CheckResult(request.Method, reply);
            return new CallOutcome(reply) { Body = call.ReadBody?.Invoke() };
        }
        catch (TimeoutException)
        {
            call.Abandon();
            LogOverdue(command);
            return TimedOut(
                request, Limits.CommandDeadline, "is still running",
                $". Look for its stack in 'ceph module logs {_plugin.Name}'. "
                    + $"If it only needs more time, set the option mgr/{_plugin.Name}/command_deadline_s");
        }
        catch (OperationCanceledException)
        {
            call.Abandon();
            return CallOutcome.Failed(Errno.Canceled, "the client cancelled the command");
        }
        catch (ModuleCallException) when (request.Body?.Pipe?.Failure is { Errno: not -Errno.Canceled } aborted)
        {
            return CallOutcome.Failed(aborted.Errno, aborted.Message); // The handler is not at fault for an incomplete body.
        }
        catch (ModuleCallException error)
        {
            _account.CountCall(_time.GetElapsedTime(command.Started));
            Failures.Report(request.Handler, error.Message, error.Traceback);
            var errno = error.Errno < 0 ? error.Errno : Errno.Invalid;
            return CallOutcome.Failed(errno, error.Traceback ?? error.Message) with { HasThrown = true };
        }
        catch (RpcException)
        {
            var reason = Interruption ?? await RunnerExit.ExplainAsync(_runner, _time);
            Failures.Report(request.Handler, reason);
            return CallOutcome.Failed(
                Errno.InputOutput,
                $"module '{_plugin.Name}' exited while running '{request.Handler.Shown}': {reason}; "
                    + "the command may have been partly applied");
        }
    }

    /// <summary>
    /// Returns the oldest command if it is past its deadline and the run is at its concurrency limit. A new command then fails at once,
    /// because it would only wait in the queue until its own deadline.
    /// </summary>
    private CommandInFlight? OverdueWhileFull(SemaphoreSlim permits)
    {
        if (permits.CurrentCount > 0 || Limits is not { HasDeadline: true, CommandDeadline: var deadline })
        {
            return null;
        }

        var oldest = _inFlight.Values.Where(command => command.Permits == permits).MinBy(static command => command.Started);
        return oldest is not null && _time.GetElapsedTime(oldest.Started) > deadline ? oldest : null;
    }

    private CallOutcome TimedOut(QueuedCall request, TimeSpan limit, string state, string advice)
    {
        const string Outage = ". The monitors cannot be reached, so the module may be waiting for them. Check 'ceph status'";
        var text = $"module '{_plugin.Name}' did not respond to '{request.Handler.Shown}' within {limit.TotalSeconds:0.#} s; "
            + $"the {(request.Body is null ? "command" : "request")} {state}{(Calls?.Agent.HasMonitorSession == false ? Outage : advice)}";
        Failures.ReportTimeout(request.Handler, text);
        return CallOutcome.Failed(Errno.TimedOut, text);
    }

    /// <summary>The watchdog also calls this, because the command's client may have left before the deadline.</summary>
    private void LogOverdue(CommandInFlight command)
    {
        if (command.MarkOverdue())
        {
            LogStacks($"command '{command.Prefix}' passed its deadline");
        }
    }

    private void OnNotifyFailed(string type, ModuleCallException error)
    {
        Failures.Report(new HandlerName("notification", type), error.Message, error.Traceback);
        Crashed?.Invoke("notify", error.Traceback is { Length: > 0 } trace ? trace : error.Message);
    }

    private sealed record CommandInFlight(string Prefix, long Started, TimeSpan CommitTime, SemaphoreSlim Permits)
    {
        private int _isOverdue;

        /// <summary>True only for the first call.</summary>
        public bool MarkOverdue() => Interlocked.Exchange(ref _isOverdue, 1) == 0;
    }
}
