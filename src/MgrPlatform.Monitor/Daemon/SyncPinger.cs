using MgrPlatform.Consensus.Timing;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// Pings the other monitors while the loop waits for the disk. The sync stays on the loop's thread, because handing it over would
/// add two thread switches to every commit. The pings have a dedicated thread, because the loop may be blocking the only pool
/// thread.
/// </summary>
internal sealed partial class SyncPinger : IDisposable
{
    // A short stall must not make thousands of clients reconnect.
    private static readonly TimeSpan ClientLimit = TimeSpan.FromSeconds(15);

    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Action<string, TimeSpan> _ping;
    private readonly ManualResetEventSlim _hasWork = new(false, spinCount: 0);
    private readonly ManualResetEventSlim _stopped = new(false, spinCount: 0);
    private readonly Thread _thread;
    private RunningSync? _running;
    private RunningSync? _logged;
    private RunningSync? _disconnected;
    private TimeSpan _previous;

    /// <param name="ping">Sends the age of the running sync to an address.</param>
    public SyncPinger(TimeProvider time, ILogger logger, Action<string, TimeSpan> ping)
    {
        _time = time;
        _logger = logger;
        _ping = ping;
        _thread = new Thread(Watch) { IsBackground = true, Name = "mon sync pings" };
    }

    public bool WasSlow => _previous >= SyncPings.Negligible;

    /// <summary>
    /// Whether the running sync counts as hung, so that clients are better off at another monitor. Any thread may read it.
    /// </summary>
    public bool IsHung => Volatile.Read(ref _running) is { Peers.Count: > 0 } sync && _time.GetElapsedTime(sync.StartedAt) >= sync.Timeout;

    /// <summary>Called on the pinger's thread when a hung sync has lasted 15 s.</summary>
    public Action DisconnectClients { get; init; } = static () => { };

    public void Start() => _thread.Start();

    /// <summary>Runs the sync on the caller's thread, and returns how long it took.</summary>
    public TimeSpan Run(Action sync, IReadOnlyList<string> peers, bool isDiskFailing = false)
    {
        var began = _time.GetTimestamp();
        Volatile.Write(ref _running, new RunningSync(began, SyncPings.Timeout(_previous, isDiskFailing), peers));
        _hasWork.Set();
        try
        {
            sync();
        }
        finally
        {
            Volatile.Write(ref _running, null);
        }

        return _previous = _time.GetElapsedTime(began);
    }

    public void Dispose()
    {
        if (_thread.IsAlive)
        {
            _stopped.Set();
            _hasWork.Set();
            _thread.Join();
        }

        _stopped.Dispose();
        _hasWork.Dispose();
    }

    // Wakes at most once per interval however many syncs there are, and not at all while the monitor is idle.
    private void Watch()
    {
        while (!_stopped.Wait(SyncPings.Interval))
        {
            _hasWork.Reset();
            if (Volatile.Read(ref _running) is { } sync)
            {
                Ping(sync);
            }
            else if (!_stopped.IsSet)
            {
                _hasWork.Wait();
            }
        }
    }

    private void Ping(RunningSync sync)
    {
        var age = _time.GetElapsedTime(sync.StartedAt);
        if (age >= sync.Timeout)
        {
            OnHung(sync, age);
        }
        else if (age >= SyncPings.Negligible)
        {
            foreach (var peer in sync.Peers)
            {
                _ping(peer, age);
            }
        }
    }

    private void OnHung(RunningSync sync, TimeSpan age)
    {
        if (!ReferenceEquals(_logged, sync))
        {
            _logged = sync;
            LogHung(_logger, (int)age.TotalSeconds);
        }

        if (!ReferenceEquals(_disconnected, sync) && age >= ClientLimit && sync.Peers.Count > 0)
        {
            _disconnected = sync;
            DisconnectClients();
        }
    }

    [LoggerMessage(
        EventId = 2008,
        Level = LogLevel.Warning,
        Message = "A sync of the store has not returned for {Seconds} s; this monitor is unavailable until it does. Check its disk")]
    private static partial void LogHung(ILogger logger, int seconds);

    private sealed record RunningSync(long StartedAt, TimeSpan Timeout, IReadOnlyList<string> Peers);
}
