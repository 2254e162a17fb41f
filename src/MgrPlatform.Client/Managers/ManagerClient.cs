using System.Collections.Concurrent;
using System.Threading.Channels;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Client.Managers;

/// <summary>A client of the active manager. It sends commands and, for a daemon, periodic reports. All members are thread-safe.</summary>
public sealed partial class ManagerClient : IAsyncDisposable
{
    private const int InputLimit = 1024;
    private const int CommandLimit = 3072; // A new connection must be able to queue all of them.

    private readonly MonitorClient _monitors;
    private readonly MessengerEndpoint _endpoint;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly IManagerReporter? _reporter;
    private readonly ManagerClientMachine _machine;
    private readonly Handler _handler;
    private readonly long _started;
    private readonly ITimer _timer;
    private readonly Dictionary<int, PeerConnection> _open = [];
    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<CommandResult>> _questions = [];
    private readonly Channel<ManagerClientInput> _inputs =
        Channel.CreateBounded<ManagerClientInput>(new BoundedChannelOptions(InputLimit) { SingleReader = true });

    private readonly IDisposable _listening;
    private readonly Task _running;
    private ReportSession _reports = new();
    private MMgrOpen? _introduction;
    private ulong _lastId;
    private int _isSubscribed;
    private bool _missedMap;
    private string? _mapProblem;

    /// <param name="monitors">Supplies the manager map. It must outlive this client.</param>
    /// <param name="reporter">The source of a daemon's reports, or null for a tool, which connects only when it has a command.</param>
    public ManagerClient(
        MonitorClient monitors, MessengerEndpoint endpoint, IManagerReporter? reporter, TimeProvider time, ILogger<ManagerClient> logger)
    {
        _monitors = monitors;
        _endpoint = endpoint;
        _time = time;
        _logger = logger;
        _reporter = reporter;
        _started = time.GetTimestamp();
        _machine = new ManagerClientMachine(reporter is not null, CommandLimit);
        _handler = new Handler(PostAsync);
        _timer = time.CreateTimer(_ => Post(new ManagerClientInput.TimePassed()), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _listening = monitors.Listen(OnMonitorEvent);
        _running = RunAsync();
        if (monitors.Maps.MgrMap is { } map)
        {
            Post(new ManagerClientInput.MapChanged(map));
        }
    }

    /// <summary>Subscribes to the manager map. A daemon calls this to start reporting; a tool need not call it.</summary>
    public async ValueTask StartAsync()
    {
        if (Interlocked.Exchange(ref _isSubscribed, 1) == 0)
        {
            await _monitors.SubscribeAsync("mgrmap");
        }
    }

    /// <summary>
    /// Sends a manager command, that is, one with the flag <c>mgr</c> in its description. It waits for an available manager, and
    /// resends the command after a failover.
    /// </summary>
    /// <param name="limit">The timeout, after which the result is ETIMEDOUT. The command may still have been executed.</param>
    public Task<CommandResult> CommandAsync(
        string command, ReadOnlyMemory<byte> input, TimeSpan? limit, CancellationToken cancellationToken) =>
        AskAsync(command, input, tellFsid: null, onlyManager: null, limit, cancellationToken);

    /// <summary>
    /// Sends a <c>tell</c> command to the active manager: one of its admin socket commands, or <c>get_command_descriptions</c>.
    /// </summary>
    public Task<CommandResult> TellAsync(
        string command, ReadOnlyMemory<byte> input, TimeSpan? limit, CancellationToken cancellationToken) =>
        TellAsync(manager: null, command, input, limit, cancellationToken);

    /// <summary>Sends a <c>tell</c> command to the named manager. It fails with ENXIO if another manager is or becomes active.</summary>
    public async Task<CommandResult> TellAsync(
        string? manager, string command, ReadOnlyMemory<byte> input, TimeSpan? limit, CancellationToken cancellationToken)
    {
        var map = await _monitors.WhenAsync(static maps => maps.MonMap, cancellationToken);
        return await AskAsync(command, input, map.Fsid, manager, limit, cancellationToken);
    }

    /// <summary>Closes the session, notifying the manager if this is a daemon. Pending commands fail with ENOTCONN.</summary>
    public async ValueTask DisposeAsync()
    {
        _listening.Dispose();
        await PostAsync(new ManagerClientInput.Stopped());
        _inputs.Writer.TryComplete();
        await _running;
        await _timer.DisposeAsync();
    }

    private TimeSpan Uptime => _time.GetElapsedTime(_started);

    private async Task<CommandResult> AskAsync(
        string command,
        ReadOnlyMemory<byte> input,
        Guid? tellFsid,
        string? onlyManager,
        TimeSpan? limit,
        CancellationToken cancellationToken)
    {
        await StartAsync();
        var id = Interlocked.Increment(ref _lastId);
        var reply = new TaskCompletionSource<CommandResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        _questions[id] = reply;
        var length = limit ?? _monitors.Options.CommandLimitTime;
        var deadline = length == Timeout.InfiniteTimeSpan || length > TimeSpan.FromDays(3650) ? TimeSpan.MaxValue : Uptime + length;
        try
        {
            var given = new ManagerClientInput.CommandGiven(id, command, input, tellFsid, deadline) { OnlyManager = onlyManager };
            return await TryPostAsync(given)
                ? await reply.Task.WaitAsync(cancellationToken)
                : CommandResult.Failure(Errno.NotConnected, "the client is closed");
        }
        catch (OperationCanceledException)
        {
            Post(new ManagerClientInput.Abandoned(id));
            throw;
        }
        finally
        {
            _questions.TryRemove(id, out _);
        }
    }

    /// <summary>
    /// Called from the monitor client's loop, which must not block. If the input queue is full, this client's loop fetches the
    /// latest map later.
    /// </summary>
    private void OnMonitorEvent(MonitorEvent what)
    {
        if (what is MonitorEvent.MgrMapChanged { Map: { Epoch: > 0 } map }
            && !_inputs.Writer.TryWrite(new ManagerClientInput.MapChanged(map)))
        {
            Volatile.Write(ref _missedMap, true);
        }
        else if (what is MonitorEvent.MapProblemChanged)
        {
            Post(new ManagerClientInput.TimePassed()); // Wake the loop, which checks for map problems on every input.
        }
    }

    private void Post(ManagerClientInput input) => _inputs.Writer.TryWrite(input);

    private async ValueTask PostAsync(ManagerClientInput input) => await TryPostAsync(input);

    private async ValueTask<bool> TryPostAsync(ManagerClientInput input)
    {
        while (!_inputs.Writer.TryWrite(input))
        {
            if (!await _inputs.Writer.WaitToWriteAsync())
            {
                return false;
            }
        }

        return true;
    }

    private async Task RunAsync()
    {
        try
        {
            await TakeInputsAsync();
        }
        catch (Exception error)
        {
            // Without this, callers would wait for a loop that no longer runs.
            Log.LoopFailed(_logger, error);
            _inputs.Writer.TryComplete();
            foreach (var asker in _questions.Values)
            {
                asker.TrySetResult(CommandResult.Failure(Errno.InputOutput, $"internal error in the manager client: {error.Message}"));
            }
        }
    }

    private async Task TakeInputsAsync()
    {
        List<ManagerClientEffect> effects = [];
        await foreach (var input in _inputs.Reader.ReadAllAsync())
        {
            if (_monitors.Maps.Problem is var problem && problem != _mapProblem)
            {
                _mapProblem = problem;
                Step(new ManagerClientInput.MapProblemChanged(problem), effects);
            }

            Step(input, effects);
            if (Volatile.Read(ref _missedMap) && _monitors.Maps.MgrMap is { } map)
            {
                Volatile.Write(ref _missedMap, false);
                Step(new ManagerClientInput.MapChanged(map), effects);
            }

            ArmTimer();
        }
    }

    private void Step(ManagerClientInput input, List<ManagerClientEffect> effects)
    {
        effects.Clear();
        _machine.Step(Uptime, input, effects);
        foreach (var effect in effects)
        {
            Execute(effect);
        }
    }

    private void ArmTimer() => _timer.Change(TimerDelay.Until(_machine.NextWake, Uptime), Timeout.InfiniteTimeSpan);

    private void Execute(ManagerClientEffect effect)
    {
        Action action = effect switch
        {
            ManagerClientEffect.Open wanted => () => Open(wanted),
            ManagerClientEffect.Close closed => () => Close(closed.Connection),
            ManagerClientEffect.Send sent => () => Send(sent.Connection, sent.Message, sent.TransactionId),
            ManagerClientEffect.Introduce introduce => () => Introduce(introduce.Connection),
            ManagerClientEffect.Report report => () => Report(report),
            ManagerClientEffect.SendClose goodbye => () =>
                Send(goodbye.Connection, new MMgrClose(_introduction?.DaemonName ?? "", _introduction?.ServiceName ?? ""), 0),
            ManagerClientEffect.RefreshTickets => () => _monitors.Credentials.RefreshTickets(),
            ManagerClientEffect.Replied replied => () => _questions.GetValueOrDefault(replied.Id)?.TrySetResult(replied.Result),
            ManagerClientEffect.SessionChanged { Manager: { } manager } => () => Log.SessionOpened(_logger, manager),
            ManagerClientEffect.SessionChanged => () => Log.SessionLost(_logger),
        };
        action();
    }

    private void Close(int connection)
    {
        if (_open.Remove(connection, out var gone))
        {
            gone.Close("no longer needed");
        }
    }

    private void Introduce(int connection)
    {
        _reports = new ReportSession();
        _introduction = _reporter!.Introduce();
        Send(connection, _introduction, 0);
    }

    private void Open(ManagerClientEffect.Open wanted) => _open[wanted.Connection] = _endpoint.Connect(
        wanted.Addresses,
        new ConnectOptions(
            EntityType.Manager, PeerPolicy.Lossy, () => _monitors.Credentials.AuthenticatorFor(EntityType.Manager), _handler)
        {
            Modes = _monitors.Options.MonitorModes,
            Tag = wanted.Connection,
        });

    private void Report(ManagerClientEffect.Report due)
    {
        var report = _reporter!.Collect(due.Wanted);
        var message = _reports.Next(report, due.Wanted.StatsThreshold, _introduction!.DaemonName, _introduction.ServiceName);
        Send(due.Connection, message, 0);
        if (report.PgStats is { } pgStats)
        {
            Send(due.Connection, pgStats, 0);
        }
    }

    private void Send(int to, Message message, ulong transactionId)
    {
        if (_open.TryGetValue(to, out var connection) && !connection.Send(message, transactionId))
        {
            connection.Abort("the send queue to the manager is full");
        }
    }

    private sealed class Handler(Func<ManagerClientInput, ValueTask> post) : IPeerHandler
    {
        public ValueTask OnReadyAsync(PeerConnection connection) =>
            post(new ManagerClientInput.ConnectionOpened((int)connection.Tag!));

        public ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message) => post(new ManagerClientInput.Received(
            (int)connection.Tag!,
            message.Header.TransactionId,
            MessageCodec.Decode(message.Header, message.Front, message.Middle, message.Data)));

        public ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason) => ValueTask.CompletedTask;

        public ValueTask OnSessionLostAsync(PeerConnection connection) => ValueTask.CompletedTask;

        public ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason) =>
            post(new ManagerClientInput.ConnectionClosed((int)connection.Tag!, reason));
    }
}
