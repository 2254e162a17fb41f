using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Lifecycle;

/// <content>Calls into the module. They go straight to its current run.</content>
internal sealed partial class ModuleAgent
{
    private static readonly TimeSpan JoinDelay = TimeSpan.FromSeconds(1);

    private int _heldCalls;

    /// <summary>Refers to the running code, if there is any.</summary>
    public bool HasManifest => (Current?.Plugin ?? Plugin) is { IsCephPlugin: false };

    /// <summary>Takes a place in the current run, which the caller must give back with <see cref="ModuleRun.Leave"/>.</summary>
    /// <param name="onlyReads">Such a call need not wait for the run's predecessor, unless that has state which the run lacks.</param>
    /// <returns>Null when there is no run, or it did not open in time; see <see cref="WhyUnavailable"/>.</returns>
    public async ValueTask<ModuleRun?> EnterAsync(Func<ModuleRun, bool> onlyReads, CancellationToken cancellationToken)
    {
        while (Current is { } run)
        {
            var mayEnter = run.IsOpen || (onlyReads(run) && !run.Declarations.ImportsState && !run.IsOutdated);
            if (!mayEnter && !await HoldAsync(run, cancellationToken))
            {
                return null;
            }

            if (run == Current && run.TryEnter())
            {
                return run;
            }

            await Task.Yield(); // It is being retired: the route to its successor is set already, or about to be.
        }

        return null;
    }

    public string WhyUnavailable() => UnavailableModule.Describe(this, Because(Volatile.Read(ref _route).Reason));

    /// <summary>Checks the command and its caller against the declaration of the run that executes it, and executes it.</summary>
    public async Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var listed = _shared.Commands.Table.Find(request.Prefix);
        bool OnlyReads(ModuleRun run) =>
            run.Declarations.Commands.Any(command => command.Permission == "r" && command.Prefix == request.Prefix);
        if (await EnterAsync(OnlyReads, cancellationToken) is not { } run)
        {
            var denied = listed is null ? null : CommandAdmission.Refuse(listed, request, out _, passesMisfits: !HasManifest);
            return denied ?? (!_env.Backend.EnabledModules.Contains(Name)
                ? CommandResult.Failure(Errno.NotSupported, UnavailableModule.NotEnabled(Name, request.Prefix))
                : CommandResult.Failure(UnavailableModule.Code(this), WhyUnavailable()));
        }

        try
        {
            // The table and the current run are not replaced in one step, so during a reload they can differ.
            var declared = run.Declarations.Commands;
            var entry = declared.Any(command => ReferenceEquals(command, listed?.Declaration))
                ? listed
                : CommandTable.Empty.With(Name, declared).Table.Find(request.Prefix);
            return entry is null
                ? CommandResult.Failure(Errno.TryAgain, $"module '{Name}' is being reloaded and has no command '{request.Prefix}' now")
                : await ExecuteAsync(run, entry, request, cancellationToken);
        }
        finally
        {
            run.Leave();
        }
    }

    /// <summary>Masks from now on those secrets of another module that it passes to this one.</summary>
    public void ReceiveSecrets(ModuleAgent sender, IEnumerable<string> texts)
    {
        // A gateway such as rest writes audit records. A module must not blank out words in them by choosing its secrets.
        var isGateway = Plugin?.Capabilities is { CallRoutes: true, IsUnrestricted: false };
        if (sender != this && !isGateway)
        {
            Secrets.Receive(sender.Secrets, texts);
        }
    }

    /// <summary>Calls a method of the module for another module.</summary>
    public async Task<JsonElement> RemoteAsync(Action<Utf8JsonWriter> writeParameters, CancellationToken cancellationToken)
    {
        var run = await EnterForModuleAsync(cancellationToken) ?? throw new ModuleCallException(-Errno.TryAgain, WhyUnavailable());
        try
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            deadline.CancelAfter(run.Limits.CommandDeadline);
            return await run.Runner.Begin("remote", writeParameters).WaitAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ModuleCallException(
                -Errno.TimedOut, $"module '{Name}' did not respond within {run.Limits.CommandDeadline.TotalSeconds:0.#} s");
        }
        catch (ModuleCallException error)
        {
            var traceback = error.Traceback is null ? null : Secrets.Apply(error.Traceback);
            throw new ModuleCallException(error.Errno, Secrets.Apply(error.Message), traceback);
        }
        catch (RpcException error)
        {
            throw new ModuleCallException(-Errno.InputOutput, $"module '{Name}' exited during the call: {Secrets.Apply(error.Message)}");
        }
        finally
        {
            run.Leave();
        }
    }

    /// <summary>The predecessor's last command may be waiting for this very call, so a long drain takes the call too.</summary>
    private async ValueTask<ModuleRun?> EnterForModuleAsync(CancellationToken cancellationToken)
    {
        if (Current is { IsOpen: false } successor && Runs.Succession.Draining is { } predecessor)
        {
            await successor.Opened.WaitAsync(JoinDelay, _env.Time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (predecessor.TryEnter(joinsDrain: true))
            {
                return predecessor;
            }
        }

        return await EnterAsync(static _ => false, cancellationToken);
    }

    /// <summary>Waits until the run opens, is retired or exits. The limit outlasts the deadline of the predecessor's commands.</summary>
    private async Task<bool> HoldAsync(ModuleRun run, CancellationToken cancellationToken)
    {
        var limits = run.Limits;
        Task decided = Task.WhenAny(run.Opened, run.Closed, run.Runner.Ended);
        if (Interlocked.Increment(ref _heldCalls) <= limits.QueueLength + limits.Concurrency)
        {
            var timeout = RunSuccession.MaxDrainOf(run) + limits.ShutdownTimeout + limits.StartTimeout;
            await decided.WaitAsync(timeout, _env.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Interlocked.Decrement(ref _heldCalls);
        return decided.IsCompleted;
    }

    private async Task<CommandResult> ExecuteAsync(
        ModuleRun run, CommandEntry entry, CommandRequest request, CancellationToken cancellationToken)
    {
        if (DeclarationTag.Refuse(entry, hasManifest: !run.Plugin.IsCephPlugin, request) is { } stale)
        {
            return stale;
        }

        if (CommandAdmission.Refuse(entry, request, out var bound, passesMisfits: run.Plugin.IsCephPlugin) is { } refusal)
        {
            return refusal;
        }

        Secrets.Remember(entry.Declaration, bound.Command);
        var session = _shared.Sessions.Open(bound);
        try
        {
            return await run.ExecuteAsync(bound, session, cancellationToken);
        }
        finally
        {
            _shared.Sessions.Close(session);
        }
    }
}
