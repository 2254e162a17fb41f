using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Processes;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Settings;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>
/// Drives one module: every input passes through one queue into its machine, and every effect is carried out before the next input.
/// Commands bypass the queue: they go straight to the active run.
/// </summary>
internal sealed partial class ModuleAgent : IAsyncDisposable
{
    private readonly AgentFactory _shared;
    private readonly HostEnvironment _env;
    private readonly ModuleMachine _machine;
    private readonly ModuleInbox _inbox = new();
    private readonly PendingReplies _replies = new();
    private readonly Task _loop;
    private Plugin? _plugin;
    private Route _route = new(null, "it has not been started yet");
    private ModuleRun? _held;
    private volatile bool _isStandby; // A copy of the machine's state after its last input.
    private volatile Standing _standing = new(ModuleState.Discovered, "");
    private int _restarts;
    private string? _switchedVersion;
    private DateTimeOffset _since;
    private (ModuleState, string, string, int, int?, int) _shown;
    private int _failedReloads;

    public ModuleAgent(string name, AgentFactory shared)
    {
        Name = name;
        (_shared, _env) = (shared, shared.Env);
        var logger = _env.Loggers.CreateLogger($"module.{name}");
        Secrets = new SecretMask(() => shared.Secrets.ValuesOf(name, Declarations));
        Account = new ModuleAccount { Mask = Secrets.Apply };
        Log = new ModuleLog(name, logger, _env.Time) { OnLine = line => shared.Logs.Route(this, line), Mask = ForOperator };
        _machine = new ModuleMachine(_env.Options.Restarts);
        _since = _env.Time.GetUtcNow();
        Runs = new RunSupervisor(this, _env, shared);
        Gate = new CallGate(this, _env.Time);
        _loop = Task.Run(RunAsync);
    }

    public string Name { get; }

    public ModuleLog Log { get; }

    public RunSupervisor Runs { get; }

    public CallGate Gate { get; }

    public ModuleAccount Account { get; }

    public SecretMask Secrets { get; }

    /// <summary>The folder as last found; null when there is none of this name.</summary>
    public Plugin? Plugin => Volatile.Read(ref _plugin);

    /// <summary>The version of the loaded code, or else of the code on disk.</summary>
    public string Version => (Loaded?.Plugin ?? Plugin)?.Version ?? "";

    public ModuleState State => _standing.State;

    /// <summary>The run that handles commands, or null.</summary>
    public ModuleRun? Current => Volatile.Read(ref _route).Run;

    /// <summary>The run that gets notifications, or null.</summary>
    public ModuleRun? NotifiedRun => Runs.Succession.Draining ?? Current;

    /// <summary>The active run, or the one that will be activated when the manager becomes active.</summary>
    public ModuleRun? Loaded => Current ?? Volatile.Read(ref _held);

    /// <summary>The manager is a standby, so this module has read-only access.</summary>
    public bool IsStandby => _isStandby;

    public bool ServesStandby => _machine.ServesStandby;

    /// <summary>Nothing is starting or stopping. A run that is to be started by hand is not waited for.</summary>
    public bool IsSettled => !_isStandby
        && (IsAttaching || State is not (ModuleState.Discovered or ModuleState.Starting or ModuleState.Draining or ModuleState.Warm));

    /// <inheritdoc cref="ModuleMachine.IsAttaching"/>
    public bool IsAttaching => _standing.IsAttaching;

    /// <inheritdoc cref="ModuleMachine.AttachLine"/>
    public string? AttachLine => _standing.AttachLine;

    /// <inheritdoc cref="ModuleMachine.BlockedBy"/>
    public string BlockedBy => _standing.BlockedBy;

    /// <summary>The folder's limits, but for those that an operator has set.</summary>
    public PluginLimits LimitsOf(Plugin plugin, ModuleDeclarations declarations) =>
        OperatorLimits.Apply(plugin.Limits, Name, OperatorLimits.AreReserved(plugin) ? [] : declarations.Options, _env.Backend.Options);

    public void SetPlugin(Plugin? plugin) => Volatile.Write(ref _plugin, plugin is null ? null : RequireManifest(plugin));

    public void Post(ModuleInput input) => _inbox.Add(input);

    /// <summary>Loads the code on disk alongside the running code. Returns null once it is serving, otherwise the error.</summary>
    public Task<string?> ReloadAsync(CancellationToken cancellationToken) => RequestAsync(new ModuleInput.Reload(), cancellationToken);

    /// <inheritdoc cref="ModuleInbox.Add"/>
    public Task<string?> RequestAsync(ModuleInput input, CancellationToken cancellationToken) =>
        _inbox.Add(input).WaitAsync(cancellationToken);

    /// <summary>Stops a run that has failed.</summary>
    public void Fault(int run, string reason)
    {
        Account.SetLastError(reason, _env.Time.GetUtcNow());
        Post(new ModuleInput.RunFaulted(run, ModuleText.OneLine(Secrets.Apply(reason))));
    }

    public ModuleStatus Status()
    {
        var restarts = Volatile.Read(ref _restarts); // Read first, so that a restart is never shown together with the state from before it.
        var standing = _standing;
        var (state, reason) = standing;
        var plugin = Plugin;
        var run = Loaded;
        var (error, time) = Account.LastError;
        return new ModuleStatus(
            Name,
            plugin?.Folder ?? "",
            Version,
            plugin?.Kind ?? "",
            plugin?.IsCephPlugin ?? false,
            state,
            AdaptHints(state == ModuleState.Disabled && reason.Length == 0 ? KnownProblem : reason),
            AdaptHints(standing.ReloadProblem),
            _since,
            run?.Runner.ProcessId,
            Account.CpuPercent,
            Account.CpuTime,
            Account.ResidentBytes,
            Account.ProportionalBytes,
            Account.Calls,
            Account.Failures,
            Account.Timeouts,
            Account.Denied,
            Account.LastDenial,
            Account.Latency.Quantile(0.5),
            Account.Latency.Quantile(0.99),
            run?.Waiting ?? 0,
            restarts,
            _machine.RestartReason,
            _machine.LastRun,
            run?.Number,
            AdaptHints(error),
            time,
            Log.Dropped,
            run?.Notifications.Dropped ?? 0,
            Declarations.Commands,
            Declarations.Options,
            run?.Declarations.NotifyTypes ?? [])
        {
            Engine = run?.Runner.Engine ?? "", IsShared = run?.Runner.IsShared ?? false, 
            DataBytes = Account.DataBytes, Declarations = Declarations, FailedReloads = _failedReloads,
        };
    }

    public async ValueTask DisposeAsync()
    {
        _inbox.Close();
        await _loop;
        await Runs.DisposeAsync();
    }

    public static string Because(string reason) => reason.Length == 0 ? "" : $" ({reason})";

    private async Task RunAsync()
    {
        await foreach (var (input, reply) in _inbox.ReadAllAsync())
        {
            if (input is ModuleInput.Reload)
            {
                _replies.AddReload(_machine.LastRun + 1, reply);
            }
            else if (input is ModuleInput.Attach)
            {
                _replies.AddAttach(reply);
            }

            Step(input);
            if (input is not (ModuleInput.Reload or ModuleInput.Attach))
            {
                reply.TrySetResult(null);
            }

            if (_machine.AttachLine is not null || !_machine.IsAttaching)
            {
                _replies.CompleteAttaches(_machine.IsAttaching ? null : WhyNotAttaching());
            }
        }

        _replies.CompleteReloads(int.MaxValue, ModuleInbox.Closed);
        _replies.CompleteAttaches(ModuleInbox.Closed);
    }

    private void Step(ModuleInput input)
    {
        List<ModuleEffect> effects = [];
        try
        {
            if (input is ModuleInput.Reload)
            {
                RefreshPlugin();
                input = Plugin is { Problem: { } problem } ? new ModuleInput.Refused(problem) : input;
            }

            _machine.Step(input, _env.Clock(), effects);
            if (!_isStandby)
            {
                Runs.Failures.NoteStep(input, Current, effects);
            }

            // A standby's run stays read-only while it shuts down: the active manager's run owns the store and the cluster.
            _isStandby = _machine.IsHeld || (_isStandby && _machine.State == ModuleState.Draining);
            effects.ForEach(Execute);
            PublishState(); // Last, so that the commands exist once the state is "running".
        }
        catch (Exception error)
        {
            StepFailed(_env.Logger, error, Name); // A bug fails only this step; the module must still be stoppable.
        }

        effects.ForEach(CompleteReloads); // After the state is published, so that a caller with the result also sees its state.
    }

    private void CompleteReloads(ModuleEffect effect)
    {
        if (effect is ModuleEffect.LoadDone done)
        {
            _replies.CompleteReloads(done.Run, null);
        }
        else if (effect is ModuleEffect.LoadFailed failed)
        {
            _replies.CompleteReloads(failed.Run, failed.Reason);
        }
    }

    private string WhyNotAttaching() =>
        ((string[])[_machine.ReloadProblem, _machine.Reason]).FirstOrDefault(static reason => reason.Length > 0, "it was cancelled");

    private void PublishState()
    {
        var former = State;
        _standing = new Standing(_machine.State, _machine.Reason)
        {
            IsAttaching = _machine.IsAttaching, AttachLine = _machine.AttachLine, BlockedBy = _machine.BlockedBy,
            ReloadProblem = _machine.ReloadProblem,
        };
        if (State != former)
        {
            _since = _env.Time.GetUtcNow();
            Log.WriteState($"{State}{(_machine.Reason.Length > 0 ? $": {_machine.Reason}" : "")}");
            if (State is ModuleState.Failed or ModuleState.Backoff)
            {
                // Omit the description of the module's state, because the error outlives that state.
                Account.SetLastError(
                    _machine.RestartReason is { Length: > 0 } cause && _machine.Reason.StartsWith(cause, StringComparison.Ordinal)
                        ? cause
                        : _machine.Reason,
                    _since);
            }
        }

        Volatile.Write(ref _restarts, _machine.Restarts);
        var shown = (State, _machine.Reason, _machine.ReloadProblem, _machine.LastRun, _machine.CurrentRun, _failedReloads);
        if (shown != _shown)
        {
            _shown = shown;
            _shared.Features.ModuleChanged?.Invoke(this);
        }
    }

    private void Execute(ModuleEffect effect)
    {
        switch (effect)
        {
            case ModuleEffect.StartRun start:
                Runs.Start(start);
                break;
            case ModuleEffect.Hold held:
                Volatile.Write(ref _held, Runs.TryFind(held.Run, out var warm) ? warm : null);
                if (warm is not null)
                {
                    Remember(new(warm.Plugin.Stamp, warm.Declarations)); // A standby's run ends before the active one begins.
                }

                break;
            case ModuleEffect.Switch to when Runs.TryFind(to.Run, out var run):
                Remember(new(run.Plugin.Stamp, run.Declarations));
                Volatile.Write(ref _held, null);
                NoteSwitch(run);
                _shared.Commands.SwitchCommands(this, run.Declarations);
                Volatile.Write(ref _route, new Route(run, ""));
                run.Calls?.LoadedState?.NoteSwitch();
                break;
            case ModuleEffect.Withdraw withdraw:
                Volatile.Write(ref _held, null);
                Volatile.Write(ref _route, new Route(null, withdraw.Reason));
                if (_machine.State is ModuleState.Disabled or ModuleState.Stopped or ModuleState.Draining or ModuleState.Unsupported)
                {
                    _shared.Commands.WithdrawCommands(this);
                }

                break;
            case ModuleEffect.StartServe serve when Runs.TryFind(serve.Run, out var run):
                Runs.StartServe(run);
                break;
            case ModuleEffect.Retire retire:
                Runs.Retire(retire);
                break;
            case ModuleEffect.Kill kill:
                Runs.Kill(kill);
                break;
            case ModuleEffect.ArmBackoff backoff:
                Runs.Arm(backoff);
                break;
            case ModuleEffect.LoadFailed failed when _machine.CurrentRun is not null:
                _failedReloads++;
                Account.SetLastError($"not reloaded: {failed.Reason}", _env.Time.GetUtcNow());
                Log.Write(LogLevel.Error, ModuleLog.ReloadSource, $"the new code failed to load; the old code still runs: {failed.Reason}");
                break;
            default:
                break; // It comes from a run that has exited, and that exit is already queued.
        }
    }

    /// <summary>An upgrade or a rollback does not change the state, so it needs its own line, time and clean slate.</summary>
    private void NoteSwitch(ModuleRun run)
    {
        var (previous, version) = (_switchedVersion, run.Plugin.Version);
        _switchedVersion = version;
        _since = _env.Time.GetUtcNow();
        if (previous is not null && previous != version)
        {
            Log.Write(LogLevel.Information, ModuleLog.HostSource, $"run {run.Number} has version '{version}', which replaces '{previous}'");
            Account.SetLastError("", default);
        }
    }

    public void RefreshPlugin()
    {
        if (Plugin is { } plugin && _env.Files.Exists(plugin))
        {
            var current = RequireManifest(_env.Files.ReadAgain(plugin));
            Interlocked.CompareExchange(ref _plugin, current, plugin); // Unless it has moved meanwhile.
        }
    }

    private Plugin RequireManifest(Plugin found) => ManifestRecord.RefuseIfMissing(found, Loaded?.Plugin, _env.Backend.Store);

    /// <summary>Published together, because the machine already has the next state's reason while its effects are carried out.</summary>
    private sealed record Standing(ModuleState State, string Reason)
    {
        public bool IsAttaching { get; init; }

        public string? AttachLine { get; init; }

        public string BlockedBy { get; init; } = "";

        public string ReloadProblem { get; init; } = "";
    }

    private sealed record Route(ModuleRun? Run, string Reason);

    [LoggerMessage(EventId = 4003, Level = LogLevel.Error, Message = "Module {Module}: internal error during a state change")]
    private static partial void StepFailed(ILogger logger, Exception error, string module);
}
