using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>
/// Drives one module's machine: every input passes through one queue, and its effects are carried out before the next input. Other
/// threads read only the properties.
/// </summary>
internal sealed partial class AgentLoop
{
    private const string NotReloaded = "not reloaded: ";

    private readonly ModuleAgent _agent;
    private readonly AgentFactory _shared;
    private readonly HostEnvironment _env;
    private readonly ModuleMachine _machine;
    private readonly PendingReplies _replies = new();
    private volatile MachineSnapshot _snapshot;
    private volatile CallRoute _route = new(null, "it has not been started yet");
    private volatile ModuleRun? _held;
    private volatile bool _isStandby;
    private string? _switchedVersion;
    private DateTimeOffset _since;
    private int _failedReloads;
    private bool _isRetrying;
    private int? _buildingRun;

    public AgentLoop(ModuleAgent agent, AgentFactory shared)
    {
        _agent = agent;
        _shared = shared;
        _env = shared.Env;
        _machine = new ModuleMachine(_env.Options.Restarts);
        _since = _env.Time.GetUtcNow();
        _snapshot = new MachineSnapshot(_machine, _since, failedReloads: 0);
    }

    public MachineSnapshot Snapshot => _snapshot;

    public CallRoute Route => _route;

    /// <summary>The current run on a standby.</summary>
    public ModuleRun? Held => _held;

    public bool IsStandby => _isStandby;

    private RunSupervisor Runs => _agent.Runs;

    public async Task RunAsync(ModuleInbox inbox)
    {
        await foreach (var (input, reply) in inbox.ReadAllAsync())
        {
            if (input is ModuleInput.Reload)
            {
                _replies.AddReload(_machine.LastRun + 1, reply);
            }
            else if (input is ModuleInput.Attach)
            {
                _replies.AddAttach(reply);
            }
            else if (input is ModuleInput.Suspend)
            {
                _replies.AddSuspension(reply);
            }

            if (input is ModuleInput.Reload or ModuleInput.Suspend)
            {
                _agent.NotifiedRun?.AbandonHungCall();
            }

            Step(input);
            if (input is not (ModuleInput.Reload or ModuleInput.Attach or ModuleInput.Suspend))
            {
                reply.TrySetResult(null);
            }

            if (!_snapshot.IsSuspending)
            {
                _replies.CompleteSuspensions();
            }

            if (_machine.AttachLine is not null || !_machine.IsAttaching)
            {
                _replies.CompleteAttaches(_machine.IsAttaching ? null : WhyNotAttaching());
            }
        }

        _replies.CompleteReloads(int.MaxValue, ModuleInbox.Closed);
        _replies.CompleteAttaches(ModuleInbox.Closed);
        _replies.CompleteSuspensions();
    }

    private void Step(ModuleInput input)
    {
        List<ModuleEffect> effects = [];
        try
        {
            _isRetrying = input is ModuleInput.BackoffElapsed || (_isRetrying && input is ModuleInput.OfRun);
            _buildingRun = input switch
            {
                ModuleInput.BuildStarted build => build.Run,
                ModuleInput.BuildEnded build when build.Run == _buildingRun => null,
                _ => _buildingRun,
            };
            if (input is ModuleInput.Reload)
            {
                input = ReadPluginAgain(effects) ?? input;
            }

            _machine.Step(input is ModuleInput.Failure failure ? AddObstacle(failure) : input, _env.Clock(), effects);
            if (!_isStandby)
            {
                Runs.Failures.NoteStep(input, _route.Run, effects);
            }

            if (input is ModuleInput.RunEnded ended)
            {
                Runs.Forget(ended.Run);
            }

            // A standby's run stays read-only while it shuts down: the active manager's run owns the store and the cluster.
            _isStandby = _machine.IsOnStandby || (_isStandby && _machine.State == ModuleState.Draining);
            effects.ForEach(Execute);
            _agent.Ports.Follow(_machine, input, effects, (_agent.Loaded?.Plugin ?? _agent.Plugin) is { Manifest.KeepsPorts: true });
            PublishState(); // Last, so that the commands exist once the state is "running".
        }
        catch (Exception error)
        {
            StepFailed(_env.Logger, error, _agent.Name); // A bug fails only this step; the module must still be stoppable.
        }

        _agent.Gate.SignalChange();
        effects.ForEach(CompleteReloads); // After the state is published, so that a caller with the result also sees its state.
    }

    /// <returns>The input that replaces a reload of files which must not be loaded; otherwise null.</returns>
    private ModuleInput.Refused? ReadPluginAgain(List<ModuleEffect> effects)
    {
        _agent.RefreshPlugin();
        if (_agent.Plugin is { Problem: { } problem })
        {
            return new ModuleInput.Refused(problem);
        }

        if (_machine.IsOnStandby && _agent.Plugin is { } plugin && ModuleAgent.StandbyRoleOf(plugin) != _machine.Role)
        {
            _machine.Step(ModuleInput.Unload.OtherStandbyMode, _env.Clock(), effects); // The registry then gives it its new role.
        }

        return null;
    }

    private ModuleInput.Failure AddObstacle(ModuleInput.Failure failure)
    {
        // The exit of a run that was stopped is no failure, and 'can_run' gives its own reason.
        if (failure is ModuleInput.RunUnable || failure.Obstacle is not null
            || Runs.FindCalls(failure.Run) is not { Changes.Phase: < RunPhase.Draining } calls)
        {
            return failure;
        }

        return failure with { Obstacle = new ObstacleFinder(_env).Find(failure, calls.Plugin, calls.UsesStorage) };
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
        var former = _snapshot;
        if (_machine.State != former.State)
        {
            _since = _env.Time.GetUtcNow();
            _agent.Log.WriteState($"{_machine.State}{(_machine.Reason.Length > 0 ? $": {_machine.Reason}" : "")}");
            if (_machine.State is ModuleState.Failed or ModuleState.Backoff)
            {
                // Omit the description of the module's state, because the error outlives that state.
                var cause = _machine.RestartReason;
                var isCause = cause.Length > 0 && _machine.Reason.StartsWith(cause, StringComparison.Ordinal);
                _agent.Account.SetLastError(isCause ? cause : _machine.Reason, _since);
            }
        }

        var hasReloaded = former.ReloadProblem.Length > 0 && _machine.ReloadProblem.Length == 0;
        if (hasReloaded && _agent.Account.LastError.Text.StartsWith(NotReloaded, StringComparison.Ordinal))
        {
            _agent.Account.SetLastError("", default);
        }

        _snapshot = new MachineSnapshot(_machine, _since, _failedReloads) { IsBuilding = _buildingRun is not null };
        if (!_snapshot.LooksLike(former))
        {
            _shared.Features.ModuleChanged?.Invoke(_agent);
        }
    }

    private void Execute(ModuleEffect effect)
    {
        Action? action = effect switch
        {
            ModuleEffect.StartRun start => () => Runs.Start(start),
            ModuleEffect.EnterPhase order => () => Runs.Enter(order),
            ModuleEffect.Kill kill => () => Runs.Kill(kill),
            ModuleEffect.ArmBackoff backoff => () => Runs.PostLater(new ModuleInput.BackoffElapsed(backoff.Number), backoff.Delay),
            ModuleEffect.ArmProbation probation => () => Runs.PostLater(new ModuleInput.RunProven(probation.Run), probation.Delay),
            ModuleEffect.Hold held => Runs.TryFind(held.Run, out var run) ? () => Hold(run) : null,
            ModuleEffect.Switch to => Runs.TryFind(to.Run, out var run) ? () => SwitchTo(run) : null,
            ModuleEffect.Withdraw withdraw => () => Withdraw(withdraw),
            ModuleEffect.LoadFailed failed when _machine.CurrentRun is not null => () => ReportFailedReload(failed.Reason),
            ModuleEffect.LoadFailed or ModuleEffect.LoadDone => null, // CompleteReloads handles them after the state is published.
        };
        action?.Invoke();
    }

    private void Hold(ModuleRun run)
    {
        _held = run;
        _agent.Remember(new(run.Plugin.Stamp, run.Declarations)); // A standby's run ends before the active one begins.
    }

    private void Withdraw(ModuleEffect.Withdraw withdraw)
    {
        _held = null;
        _route = new CallRoute(null, withdraw.Reason, withdraw.HoldsCalls);
        if (_machine.Role == ModuleRole.None || _machine.State == ModuleState.Unsupported)
        {
            _shared.Commands.WithdrawCommands(_agent);
        }
    }

    private void SwitchTo(ModuleRun run)
    {
        _agent.Remember(new(run.Plugin.Stamp, run.Declarations));
        _held = null;
        NoteVersion(run);
        _shared.Commands.SwitchCommands(_agent, run.Declarations);
        _route = new CallRoute(run, "");
        run.Calls?.LoadedState?.NoteSwitch();
    }

    /// <summary>An upgrade or a rollback does not change the state, so it needs its own line, time and clean slate.</summary>
    private void NoteVersion(ModuleRun run)
    {
        var (previous, version) = (_switchedVersion, run.Plugin.Version);
        _switchedVersion = version;
        _since = _env.Time.GetUtcNow();
        if (previous is not null && previous != version)
        {
            var line = $"run {run.Number} has version '{version}', which replaces '{previous}'";
            _agent.Log.Write(LogLevel.Information, ModuleLog.HostSource, line);
            _agent.Account.SetLastError("", default);
        }
    }

    /// <summary>A person who saves a file gets the error each time. An automatic retry does not repeat it.</summary>
    private void ReportFailedReload(string reason)
    {
        if (!_isRetrying || _machine.ReloadProblem != _snapshot.ReloadProblem)
        {
            _failedReloads++;
            _agent.Account.SetLastError(NotReloaded + reason, _env.Time.GetUtcNow());
            _agent.Log.Write(LogLevel.Error, ModuleLog.ReloadSource, $"the new code failed to load; the old code still runs: {reason}");
        }
    }

    [LoggerMessage(EventId = 4003, Level = LogLevel.Error, Message = "Module {Module}: internal error during a state change")]
    private static partial void StepFailed(ILogger logger, Exception error, string module);

    /// <summary>Where calls go. Without a run they fail with the reason, unless they are held for a run that is about to load.</summary>
    internal sealed record CallRoute(ModuleRun? Run, string Reason, bool HoldsCalls = false);
}
