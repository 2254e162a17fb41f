using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Threading.Channels;
using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;
using ClusterLogLevel = MgrPlatform.Wire.Messages.Mon.LogLevel;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// A daemon's or tool's connection to the monitors. It reconnects after any failure and keeps its global ID. All members are
/// thread-safe.
/// </summary>
public sealed partial class MonitorClient : IAsyncDisposable
{
    private const int InputLimit = 1024;

    private readonly MonitorClientMachine _machine;
    private readonly MonitorLinks _links;
    private readonly MonitorProber _prober;
    private readonly OptionsReloader _reloader;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _started;
    private readonly ITimer _timer;
    private readonly Channel<MonitorClientInput> _inputs =
        Channel.CreateBounded<MonitorClientInput>(new BoundedChannelOptions(InputLimit) { SingleReader = true });

    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<MonitorClientEffect>> _questions = [];
    private readonly TaskCompletionSource _connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly MonitorListeners _listeners = new();
    private readonly Task _running;
    private volatile MonitorClientOptions _options;
    private volatile string? _refusal;
    private string _noted = ""; // The last notice logged since a session was opened.
    private string _waitingFor = "no monitor has responded";
    private ulong _lastId;

    /// <param name="endpoint">The endpoint that makes the connections. It must outlive the client.</param>
    public MonitorClient(MonitorClientOptions options, MessengerEndpoint endpoint, TimeProvider time, ILogger<MonitorClient> logger)
    {
        _options = options;
        _time = time;
        _logger = logger;
        _started = time.GetTimestamp();
        _machine = new MonitorClientMachine(options, endpoint.Self.Addresses, RandomNumberGenerator.Fill);
        _links = new MonitorLinks(endpoint, PostAsync);
        _prober = new MonitorProber(endpoint.Transport, time);
        _reloader = new OptionsReloader(options, Post, logger);
        Credentials = new ClusterCredentials(
            options, () => Post(new MonitorClientInput.TicketRejected()), () => Post(new MonitorClientInput.RotatingKeysStale()));
        _timer = time.CreateTimer(_ => Post(new MonitorClientInput.TimePassed()), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _running = RunAsync();
    }

    public EntityName Name => _options.Name;

    public MonitorClientOptions Options => _options;

    /// <summary>The client's tickets and, for a daemon, the rotating keys that verify its own clients.</summary>
    public ClusterCredentials Credentials { get; }

    /// <summary>
    /// Faults when the client has stopped permanently. A <see cref="ClientException"/> means that the monitors rejected the first
    /// authentication, belong to another cluster, or have lost epochs that this client has seen.
    /// </summary>
    public Task Running => _ended.Task;

    /// <inheritdoc cref="MonitorClientMachine.Refusal"/>
    public string? Refusal => _refusal;

    public ClusterMaps Maps => _listeners.Maps;

    /// <summary>This client's address as a monitor last saw it; null before the first connection.</summary>
    public EntityAddress? FindOwnAddress() => _links.OwnAddress;

    /// <inheritdoc cref="MonitorListeners.HasSession"/>
    public bool HasSession() => _listeners.HasSession;

    /// <summary>The global ID, or zero before the first authentication.</summary>
    public ulong GlobalId => Credentials.GlobalId;

    /// <summary>Sends a command to the monitors, and resends it after each reconnect until a reply arrives.</summary>
    /// <param name="command">A JSON object with the key <c>prefix</c>.</param>
    /// <param name="input">The input that Ceph's CLI reads with <c>-i</c>.</param>
    /// <param name="limit">The timeout, after which the result is ETIMEDOUT. The command may still have been executed.</param>
    public async Task<CommandResult> CommandAsync(
        string command, ReadOnlyMemory<byte> input, TimeSpan? limit, CancellationToken cancellationToken)
    {
        var reply = await AskAsync(id => new MonitorClientInput.CommandGiven(id, command, input, Deadline(limit)), cancellationToken);
        return ((MonitorClientEffect.Replied)reply).Result;
    }

    /// <summary>
    /// Returns the range of versions that the monitors have of a map: <c>osdmap</c>, <c>fsmap</c>, <c>mgrmap</c> or <c>monmap</c>.
    /// </summary>
    /// <exception cref="ClientException">No reply arrived in time.</exception>
    public async Task<(ulong Newest, ulong Oldest)> GetVersionAsync(string map, TimeSpan? limit, CancellationToken cancellationToken)
    {
        var reply = await AskAsync(id => new MonitorClientInput.VersionAsked(id, map, Deadline(limit)), cancellationToken);
        return reply switch
        {
            MonitorClientEffect.VersionReceived versions => (versions.Newest, versions.Oldest),
            MonitorClientEffect.Replied { Result: var result } => throw new ClientException(-result.Code, result.Status),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }

    /// <summary>
    /// Subscribes to updates such as <c>osdmap</c>, <c>mgrmap</c>, <c>fsmap</c>, <c>servicemap</c>, <c>mgrdigest</c>,
    /// <c>kv:PREFIX</c> or <c>log-info</c>. The client always subscribes to <c>monmap</c> and <c>config</c>.
    /// </summary>
    /// <param name="start">The first version to receive, or 0 to start with the latest.</param>
    /// <param name="once">Whether the subscription ends after one update.</param>
    public ValueTask SubscribeAsync(string name, ulong start = 0, bool once = false) =>
        PostAsync(new MonitorClientInput.SubscriptionWanted(name, start, once));

    /// <summary>Reconnects as a new instance, as after a restart. <see cref="MonitorEvent.SessionOpened"/> has the new global ID.</summary>
    public ValueTask RenewGlobalIdAsync() => PostAsync(new MonitorClientInput.NewGlobalIdWanted());

    public ValueTask UnsubscribeAsync(string name) => PostAsync(new MonitorClientInput.SubscriptionDropped(name));

    /// <summary>
    /// Sends a daemon's message at most once. Without a session it is queued for the next one, and the oldest queued message is
    /// dropped if the queue is full. A message that is lost with a session is not resent.
    /// </summary>
    public ValueTask SendAsync(Message message) => PostAsync(new MonitorClientInput.MessageGiven(message));

    /// <summary>
    /// Like <see cref="SendAsync"/>, for messages that carry the complete state. Of those of one type that wait for a session, only
    /// the latest is sent, so that recovering monitors do not process stale reports.
    /// </summary>
    public ValueTask SendLatestAsync(Message message) =>
        PostAsync(new MonitorClientInput.MessageGiven(message, ReplacesEarlier: true));

    /// <summary>Queues a cluster log entry. It is sent within a second, or when the monitors are reachable again.</summary>
    /// <param name="channel"><c>cluster</c> or <c>audit</c>.</param>
    /// <param name="module">The manager module that wrote the line, if any.</param>
    public ValueTask LogAsync(ClusterLogLevel level, string channel, string text, string module = "") =>
        PostAsync(new MonitorClientInput.Logged(level, channel, text, module));

    /// <summary>
    /// Calls the listener for every monitor event, in order, until the result is disposed. The listener runs on the client's loop
    /// and must not block or throw.
    /// </summary>
    public IDisposable Listen(Action<MonitorEvent> listener) => _listeners.Add(listener);

    /// <summary>
    /// Waits until <paramref name="find"/> returns a value for the current maps, and returns it. The caller must have subscribed to
    /// the map.
    /// </summary>
    /// <exception cref="ClientException">A map cannot be decoded or the client has failed, so waiting might never end.</exception>
    public async Task<T> WhenAsync<T>(Func<ClusterMaps, T?> find, CancellationToken cancellationToken)
        where T : class
    {
        var found = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var listening = Listen(_ => Look());
        Look();
        var waiting = found.Task.WaitAsync(cancellationToken);
        if (await Task.WhenAny(waiting, Running) is { IsFaulted: true } failed)
        {
            await failed;
        }

        return await waiting;

        void Look()
        {
            var maps = Maps;
            if (find(maps) is { } reply)
            {
                found.TrySetResult(reply);
            }
            else if (maps.Problem is { } problem)
            {
                found.TrySetException(new ClientException(UndecodableMaps.Errno, problem));
            }
        }
    }

    /// <summary>Closes the session. Pending requests fail with ENOTCONN.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_inputs.Writer.TryWrite(new MonitorClientInput.Stopped()) || await _inputs.Writer.WaitToWriteAsync())
        {
            _inputs.Writer.TryWrite(new MonitorClientInput.Stopped());
        }

        _inputs.Writer.TryComplete();
        await _running;
        await _timer.DisposeAsync();
    }

    private TimeSpan Uptime => _time.GetElapsedTime(_started);

    private TimeSpan Deadline(TimeSpan? limit)
    {
        var length = limit ?? _options.CommandLimitTime;
        return length == Timeout.InfiniteTimeSpan || length > TimeSpan.FromDays(3650) ? TimeSpan.MaxValue : Uptime + length;
    }

    private async Task<MonitorClientEffect> AskAsync(Func<ulong, MonitorClientInput> question, CancellationToken cancellationToken)
    {
        var id = Interlocked.Increment(ref _lastId);
        var reply = new TaskCompletionSource<MonitorClientEffect>(TaskCreationOptions.RunContinuationsAsynchronously);
        _questions[id] = reply;
        try
        {
            if (!await TryPostAsync(question(id)))
            {
                return new MonitorClientEffect.Replied(id, CommandResult.Failure(Errno.NotConnected, "the client is closed"));
            }

            return await reply.Task.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            Post(new MonitorClientInput.Abandoned(id)); // If the input queue is full, the request is removed at its deadline instead.
            throw;
        }
        finally
        {
            _questions.TryRemove(id, out _);
        }
    }

    private void Post(MonitorClientInput input) => _inputs.Writer.TryWrite(input);

    private async ValueTask PostAsync(MonitorClientInput input) => await TryPostAsync(input);

    /// <summary>Queues an input for the loop. Returns false if the client is closed.</summary>
    private async ValueTask<bool> TryPostAsync(MonitorClientInput input)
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
            _ended.TrySetResult();
        }
        catch (Exception error)
        {
            // Without this, callers would wait for a loop that no longer runs.
            Log.LoopFailed(_logger, error);
            _inputs.Writer.TryComplete();
            var failure = CommandResult.Failure(Errno.InputOutput, $"internal error in the monitor client: {error.Message}");
            _connected.TrySetException(new ClientException(Errno.InputOutput, failure.Status, error));
            foreach (var (id, asker) in _questions)
            {
                asker.TrySetResult(new MonitorClientEffect.Replied(id, failure));
            }

            End(error);
        }
    }

    private void End(Exception error)
    {
        _ended.TrySetException(error);
        _ = _ended.Task.Exception; // Mark the exception as observed. It has been logged, and not every owner awaits this task.
    }

    private async Task TakeInputsAsync()
    {
        List<MonitorClientEffect> effects = [];
        await foreach (var input in _inputs.Reader.ReadAllAsync())
        {
            effects.Clear();
            try
            {
                _machine.Step(new Moment(Uptime, UTime.From(_time.GetUtcNow())), input, effects);
            }
            catch (Exception error) when (input is MonitorClientInput.Received received)
            {
                // A bad message must only cost the session. If it ended this loop, the daemon would silently lose the monitors.
                Log.MonitorBrokeFormat(_logger, received.Message.Kind.Type, error);
                _links.Break(received.Connection, error.Message);
            }

            foreach (var effect in effects)
            {
                Execute(effect);
            }

            _refusal = _machine.Refusal;
            if (!_connected.Task.IsCompleted)
            {
                Volatile.Write(ref _waitingFor, _machine.WaitingFor);
            }

            ArmTimer();
        }

        _connected.TrySetException(new ClientException(Errno.NotConnected, "the client is closed"));
        _ = _connected.Task.Exception; // Mark the exception as observed, in case no caller is waiting.
    }

    private void ArmTimer() => _timer.Change(TimerDelay.Until(_machine.NextWake, Uptime), Timeout.InfiniteTimeSpan);

    private void Execute(MonitorClientEffect effect)
    {
        Action action = effect switch
        {
            MonitorClientEffect.Open wanted => () => _links.Open(wanted, _options),
            MonitorClientEffect.Close closed => () => _links.Close(closed.Connection),
            MonitorClientEffect.Send sent => () => _links.Send(sent),
            MonitorClientEffect.Connected => () => _connected.TrySetResult(),
            MonitorClientEffect.Failed failed => () => Fail(failed),
            MonitorClientEffect.Reload => () => _reloader.Start(),
            MonitorClientEffect.KeyChanged changed => () => _options = _options with { Key = changed.Key },
            MonitorClientEffect.Replied replied => () => Reply(replied.Id, replied),
            MonitorClientEffect.VersionReceived replied => () => Reply(replied.Id, replied),
            MonitorClientEffect.TicketsChanged changed => () => Credentials.Take(changed),
            MonitorClientEffect.RotatingKeysChanged changed => () => Credentials.Take(changed),
            MonitorClientEffect.Noted noted => () => LogNotice(noted.Text),
            MonitorClientEffect.Happened happened => () => Announce(happened.Event),
        };
        action();
    }

    private void Fail(MonitorClientEffect.Failed failed)
    {
        Log.Refused(_logger, failed.Text);
        _connected.TrySetException(new ClientException(failed.Errno, failed.Text));
        End(new ClientException(failed.Errno, failed.Text));
    }

    private void LogNotice(string text)
    {
        // Every round of the hunt repeats the notice, so log it only once.
        if (text != _noted)
        {
            _noted = text;
            Log.Noted(_logger, text);
        }
    }

    private void Announce(MonitorEvent what)
    {
        Record(what);
        _listeners.Post(what);
    }

    private void Reply(ulong id, MonitorClientEffect reply)
    {
        if (_questions.TryGetValue(id, out var asker))
        {
            asker.TrySetResult(reply);
        }
    }

    private void Record(MonitorEvent what)
    {
        switch (what)
        {
            case MonitorEvent.SessionOpened opened:
                _noted = "";
                Log.SessionOpened(_logger, opened.Monitor, opened.GlobalId);
                break;
            case MonitorEvent.SessionLost { IsPlanned: true } left:
                Log.SessionLeft(_logger, left.Reason);
                break;
            case MonitorEvent.SessionLost lost:
                Log.SessionLost(_logger, lost.Reason);
                break;
            case MonitorEvent.MapProblemChanged { Problem: { } problem }:
                Log.MapUndecodable(_logger, problem);
                break;
            case MonitorEvent.GlobalIdChanged changed:
                Log.GlobalIdChanged(_logger, changed.Before, changed.Now);
                break;
        }
    }
}
