using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Manager.Role;

/// <summary>
/// Keeps a term that has ended from changing the cluster. A change names its term where the receiver checks it. For other receivers the
/// manager first confirms its role with the monitors, which leaves a short window. Safe from any thread.
/// </summary>
#pragma warning disable CA1001 // The token sources have no timers, and late senders still read them.
internal sealed class TermFence
#pragma warning restore CA1001
{
    private static readonly CommandResult Interrupted =
        CommandResult.Failure(Errno.Stale, "this manager is no longer active; the change was not confirmed and is not sent again");

    private readonly Func<CancellationToken, Task<MgrMap>> _readMap;
    private readonly Func<MonitorKind> _monitorKind;
    private readonly TimeProvider _time;
    private readonly ConfirmationQueue _queue;
    private readonly CancellationTokenSource _ended = new();
    private CancellationTokenSource _session = new();
    private volatile MgrMap? _activation;
    private long _lastPosition;

    /// <param name="readMap">Returns the map that the monitors have now, or throws a <see cref="CommandException"/>.</param>
    public TermFence(Func<CancellationToken, Task<MgrMap>> readMap, Func<MonitorKind> monitorKind, TimeProvider time)
    {
        _readMap = readMap;
        _monitorKind = monitorKind;
        _time = time;
        _queue = new ConfirmationQueue(ConfirmAsync, time);
    }

    /// <summary>Completes after a round trip to the monitors, which by then have sent what the previous term stored.</summary>
    /// <param name="activation">The map that made this manager active.</param>
    public async Task BeginAsync(MgrMap activation, CancellationToken cancellationToken)
    {
        _activation = activation;
        await _queue.SendAsync(0, static () => Task.FromResult(CommandResult.Done), cancellationToken);
    }

    /// <summary>Not called for a clean stop, in which modules may still save their state.</summary>
    public void End() => _ended.Cancel();

    public void Follow(MonitorEvent happened)
    {
        if (happened is MonitorEvent.MgrMapChanged changed)
        {
            Follow(changed.Map);
        }
        else if (happened is MonitorEvent.SessionLost)
        {
            _queue.Invalidate();
            Interlocked.Exchange(ref _session, new CancellationTokenSource()).Cancel();
        }
    }

    /// <returns>The current epoch of the manager map, or null unless this term is in progress.</returns>
    public async Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken)
    {
        var map = await _readMap(cancellationToken);
        Follow(map);
        return _activation is null || _ended.IsCancellationRequested ? null : map.Epoch;
    }

    /// <param name="timeout">Bounds the wait for a confirmation.</param>
    /// <param name="send">Sends the command's text. After its token is cancelled, it must not send it again.</param>
    public Task<CommandResult> SendAsync(
        CommandTarget target,
        JsonObject command,
        TimeSpan timeout,
        Func<string, CancellationToken, Task<CommandResult>> send,
        CancellationToken cancellationToken)
    {
        // A standby stores its own version report. The module host refuses the changes of its modules.
        var text = CommandEncoder.Encode(command);
        if (_activation is not { } activation || !FenceRules.IsFenced(target, command))
        {
            return send(text, cancellationToken);
        }

        if (_ended.IsCancellationRequested)
        {
            return Task.FromResult(ManagerTerm.Ended);
        }

        MonitorKind? receiver = target is { Type: "mon", Id.Length: 0 } ? _monitorKind() : null;
        return receiver == MonitorKind.Mgrp
            ? send(ManagerTerm.Of(activation).AddTo(text), cancellationToken)
            : SendConfirmedAsync(async token => await send(text, token), receiver == MonitorKind.Ceph, timeout, cancellationToken);
    }

    /// <summary>Sends messages that get no reply, such as orders to OSDs, after a confirmation of the role.</summary>
    public Task<CommandResult> SendOrdersAsync(Action send, TimeSpan timeout, CancellationToken cancellationToken)
    {
        return _ended.IsCancellationRequested
            ? Task.FromResult(ManagerTerm.Ended)
            : SendConfirmedAsync(Send, confirmsResend: false, timeout, cancellationToken);

        Task<CommandResult> Send(CancellationToken _)
        {
            send();
            return Task.FromResult(CommandResult.Done);
        }
    }

    private void Follow(MgrMap map)
    {
        if (_activation is { } activation && map.Epoch > activation.Epoch && ManagerTerm.Of(map) != ManagerTerm.Of(activation))
        {
            End();
        }
    }

    /// <param name="confirmsResend">Withdraws the change when the session is lost, because the client would resend it unchecked.</param>
    private async Task<CommandResult> SendConfirmedAsync(
        Func<CancellationToken, Task<CommandResult>> send, bool confirmsResend, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var position = Interlocked.Increment(ref _lastPosition);
        using var deadline = new CancellationTokenSource(timeout, _time);
        while (!_ended.IsCancellationRequested && !deadline.IsCancellationRequested)
        {
            var sessionLost = confirmsResend ? Volatile.Read(ref _session).Token : CancellationToken.None;
            using var attempt =
                CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token, _ended.Token, sessionLost);
            var token = attempt.Token;
            try
            {
                return await _queue.SendAsync(position, () => send(token), token);
            }
            catch (OperationCanceledException) when (token.IsCancellationRequested)
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }

        return _ended.IsCancellationRequested
            ? Interrupted
            : CommandResult.Failure(Errno.TimedOut, $"timed out after {timeout.TotalSeconds:0} s");
    }

    private async Task<CommandResult> ConfirmAsync()
    {
        try
        {
            return await ConfirmActiveAsync(CancellationToken.None) is null ? Interrupted : CommandResult.Done;
        }
        catch (Exception error)
        {
            var errno = (error as CommandException)?.Errno ?? Errno.InputOutput;
            return CommandResult.Failure(errno, $"cannot confirm that this manager is active: {error.Message}");
        }
    }
}
