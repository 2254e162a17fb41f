using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>
/// The listening sockets of one module, which outlive its runs. A socket is <i>unused</i> while no process of a run has a descriptor
/// of it. Clients then wait in the kernel's queue, so an unused socket is closed as soon as no run is expected to take it. Thread-safe.
/// </summary>
internal sealed class KeptPorts(ModuleLog log, HostEnvironment env) : IDisposable
{
    /// <summary>The longest time that clients wait for the next run.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private const int MaxSockets = 16;

    // The wait when a socket is probably no longer needed. A server that restarts or crashes also closes its socket first.
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly List<Entry> _entries = [];
    private ITimer? _timer;
    private long _lastId;
    private string? _whyNotKept;

    public static ModuleCallException NotStarted() =>
        new(-Errno.TryAgain, "'listen' is not allowed before the module has started; call it in serve");

    /// <summary>
    /// A run asks for a socket. Whether or not it gets one, it is past its start, so it takes its other sockets in a moment or never.
    /// </summary>
    public void NoteRequest(ModuleCalls run)
    {
        lock (_gate)
        {
            if (HasStarted(run))
            {
                _entries.ForEach(entry => entry.ShortDeadline ??= env.Clock() + ShortWait);
                CloseExpired();
            }
        }
    }

    /// <exception cref="SocketException">The address cannot be used.</exception>
    public (long Id, SafeHandle Descriptor) Take(ModuleCalls run, IRunner runner, IPEndPoint endPoint)
    {
        lock (_gate)
        {
            if (!HasStarted(run))
            {
                throw NotStarted();
            }

            runner.RefreshProcesses(); // The module may just have passed one of its sockets to a new child.
            foreach (var own in _entries.Where(kept => kept.Run == run))
            {
                // A copy that a forked child has inherited must not keep the module from restarting its server.
                var isRequested = endPoint.Equals(own.Socket.EndPoint);
                SetUse(own, isRequested ? own.Socket.IsOpenIn([.. runner.Processes.Take(1)]) == true : own.MayBeOpenInRun());
            }

            CloseUnused(static unused => !unused.Socket.IsListening, "the module has called 'shutdown' on the socket");
            var entry = _entries.Find(kept => kept.IsUnused && kept.Matches(endPoint)) ?? Open(endPoint);
            entry.Run = run;
            entry.Runner = runner;
            entry.Delivery = null;
            entry.UnusedSince = null;
            CloseExpired();
            return (++_lastId, entry.Socket.Share());
        }
    }

    /// <summary>An addition to the error of code that may have tried to bind a kept port directly; otherwise empty.</summary>
    public string ExplainConflict(string error)
    {
        lock (_gate)
        {
            var isConflict = error.Contains("address already in use", StringComparison.OrdinalIgnoreCase);
            return isConflict && _entries.Find(static kept => kept is { IsUnused: true, ShortDeadline: null }) is { } entry
                ? $"; mgrp keeps {entry.Socket.EndPoint} open for this module, so use the SDK's 'listen', or remove \"keep_ports\""
                : "";
        }
    }

    /// <summary>Finds the sockets that their run has closed. The host's loop calls this in each turn.</summary>
    public void Poll()
    {
        lock (_gate)
        {
            var used = _entries.FindAll(static entry => !entry.IsUnused);
            used.ForEach(entry => SetUse(entry, entry.MayBeOpenInRun()));
            if (used.Exists(static entry => entry.IsUnused))
            {
                CloseExpired();
            }
        }
    }

    /// <summary>The agent's loop calls this after each step of the machine. A run starts only in a later step than it is chosen.</summary>
    /// <param name="nextKeepsPorts">The code of the current run, or else of the next one, takes its sockets from the host.</param>
    public void Follow(ModuleMachine machine, ModuleInput input, List<ModuleEffect> effects, bool nextKeepsPorts)
    {
        lock (_gate)
        {
            foreach (var entry in _entries.Where(kept => input is ModuleInput.RunEnded ended && kept.Run?.Run == ended.Run))
            {
                entry.Run = null;
                entry.Runner = null;
                entry.UnusedSince ??= env.Clock();
                entry.ShortDeadline = null;
            }

            // A stopping server closes its socket first, and clients arrive before the next poll.
            foreach (var entry in _entries.Where(static kept => kept.Run is null or { Changes.Phase: >= RunPhase.Draining }))
            {
                entry.Socket.RestoreBacklog();
            }

            var backoff = effects.OfType<ModuleEffect.ArmBackoff>().LastOrDefault();
            _whyNotKept = machine switch
            {
                { Role: ModuleRole.None or ModuleRole.Warm } => "the module was stopped",
                { State: ModuleState.Failed or ModuleState.Unsupported } => "the module has failed",
                _ when !nextKeepsPorts => "the new code has no \"keep_ports\" in its manifest",
                { State: ModuleState.Backoff } when backoff is null => _whyNotKept,
                { State: ModuleState.Backoff } when backoff.Delay > ShortWait => "the module keeps failing",
                _ => null,
            };
            ReleaseToLastRun();
            CloseExpired();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _timer?.Dispose();
            _entries.ForEach(static entry => entry.Socket.Dispose());
            _entries.Clear();
        }
    }

    /// <summary>No other run acts in these phases. The first is included because 'start' is sent just before the phase changes.</summary>
    private static bool HasStarted(ModuleCalls run) =>
        run.Changes.Phase is RunPhase.Importing or RunPhase.Starting or RunPhase.Serving or RunPhase.Draining or RunPhase.ShuttingDown;

    private void SetUse(Entry entry, bool isUsed)
    {
        if (isUsed)
        {
            entry.UnusedSince = null;
            return;
        }

        // A socket that was in transit at the last check already counts as unused, although a server may have had it since.
        entry.Socket.RestoreBacklog();
        if (!entry.IsUnused)
        {
            entry.UnusedSince = env.Clock();
            entry.ShortDeadline = entry.Run!.Changes.Phase < RunPhase.Draining ? env.Clock() + ShortWait : null;
            entry.Delivery ??= entry.Runner!.Begin("ping", static _ => { }).Reply;
        }
    }

    /// <summary>
    /// With no run to follow, a port must refuse clients from the moment that its server closes it. The host's descriptor would let them
    /// connect until the next poll, and a load balancer cannot retry a connection that is reset after that.
    /// </summary>
    private void ReleaseToLastRun()
    {
        var stopping = _entries.FindAll(
            kept => _whyNotKept is not null && kept.Run is { Changes.Phase: RunPhase.Draining or RunPhase.ShuttingDown });

        // A descriptor that is still on its way to the run must stay valid.
        foreach (var entry in stopping.Where(static kept => kept.Socket.IsOpenIn(kept.Runner!.Processes) == true))
        {
            _entries.Remove(entry);
            entry.Socket.Release();
            var line = $"the port {entry.Socket.EndPoint} closes with its server, because {_whyNotKept}";
            log.Write(LogLevel.Information, ModuleLog.HostSource, line);
        }
    }

    private Entry Open(IPEndPoint endPoint)
    {
        // A socket with the same port could conflict, as 127.0.0.1 does with 0.0.0.0. Others are left to their deadline, because
        // /proc does not show a descriptor that is on its way to a child.
        CloseUnused(
            unused => unused.Socket.EndPoint.Port == endPoint.Port || _entries.Count >= MaxSockets,
            $"the module has moved to {endPoint}");
        if (_entries.Count >= MaxSockets)
        {
            throw new ModuleCallException(-Errno.NoSpace, $"a module can have at most {MaxSockets} listening sockets; close one first");
        }

        var entry = new Entry(endPoint, new SharedListener(endPoint));
        _entries.Add(entry);
        return entry;
    }

    private void CloseExpired()
    {
        lock (_gate)
        {
            var now = env.Clock();
            bool IsExpired(Entry entry) => entry.IsUnused && (_whyNotKept is not null || entry.Deadline <= now);

            // /proc does not show a descriptor that is on its way to a process, so it is read again before a port closes.
            foreach (var entry in _entries.Where(kept => kept.Runner is not null && IsExpired(kept)))
            {
                SetUse(entry, entry.Delivery is { IsCompleted: false } || entry.MayBeOpenInRun());
            }

            CloseUnused(IsExpired, _whyNotKept ?? "the module no longer listens on it");
            _timer?.Dispose();
            _timer = null;
            if (_entries.Min(static entry => entry.Deadline) is { } next)
            {
                // A module inside the host calls this on its own thread. A timer that captured its context would keep its code loaded.
                using var flow = ExecutionContext.SuppressFlow();
                _timer = env.Time.CreateTimer(_ => CloseExpired(), null, next - now, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void CloseUnused(Func<Entry, bool> isSelected, string reason)
    {
        foreach (var entry in _entries.FindAll(kept => kept.IsUnused && isSelected(kept)))
        {
            _entries.Remove(entry);
            entry.Socket.Dispose();
            log.Write(LogLevel.Information, ModuleLog.HostSource, $"closed the port {entry.Socket.EndPoint}, because {reason}");
        }
    }

    private sealed class Entry(IPEndPoint requested, SharedListener socket)
    {
        public SharedListener Socket => socket;

        /// <summary>The run that took it last, until that exits.</summary>
        public ModuleCalls? Run { get; set; }

        public IRunner? Runner { get; set; }

        /// <summary>A ping that follows the socket. A runner reads in order, so its response proves that the socket has arrived.</summary>
        public Task? Delivery { get; set; }

        public TimeSpan? UnusedSince { get; set; }

        public TimeSpan? ShortDeadline { get; set; }

        public bool IsUnused => UnusedSince is not null;

        /// <summary>Null while it is in use.</summary>
        public TimeSpan? Deadline => ShortDeadline < UnusedSince + MaxWait ? ShortDeadline : UnusedSince + MaxWait;

        public bool MayBeOpenInRun() => Runner is not null && socket.IsOpenIn(Runner.Processes) != false;

        /// <summary>The two differ for port 0.</summary>
        public bool Matches(IPEndPoint endPoint) => endPoint.Equals(requested) || endPoint.Equals(socket.EndPoint);
    }
}
