using MgrPlatform.Client;
using MgrPlatform.Commands;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>
/// Lets a sidecar use capabilities that its key got after the start. A session keeps the capabilities with which it was opened, so a
/// denied command is tried once more in a new one. The first session stays open, because reconnecting would resend its pending commands.
/// </summary>
internal sealed class RenewedSessions(ClusterClient first, TimeProvider time) : IAsyncDisposable
{
    private const int MaxRemembered = 1000;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    // A module that keeps sending a denied command causes one authentication per second, after a burst of ten.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Burst = 10 * Interval;

    private readonly Lock _lock = new();
    private readonly long _started = time.GetTimestamp();
    private readonly HashSet<string> _needLatest = [];
    private Session? _latest;
    private TimeSpan _busyUntil;
    private bool _isDisposed;

    /// <param name="kind">Commands of one kind need the same capabilities, as far as the sidecar can tell.</param>
    /// <param name="isDenied">Whether a reply shows that the command was not run for lack of capabilities.</param>
    public async Task<CommandResult> SendAsync(
        string kind, Func<ClusterClient, Task<CommandResult>> send, Func<CommandResult, bool> isDenied, CancellationToken cancellationToken)
    {
        var result = Borrow(kind) is { } latest ? await SendInAsync(latest, send) : await send(first);
        if (!isDenied(result) || await OpenAsync(cancellationToken) is not { } renewed)
        {
            return result;
        }

        Session? unused = renewed;
        try
        {
            result = await send(renewed.Client);
            unused = isDenied(result) ? renewed : Keep(renewed, kind);
            return result;
        }
        finally
        {
            await ReleaseAsync(unused);
        }
    }

    public ValueTask DisposeAsync()
    {
        Session? latest;
        lock (_lock)
        {
            (latest, _latest, _isDisposed) = (_latest, null, true);
        }

        return ReleaseAsync(latest);
    }

    private async Task<CommandResult> SendInAsync(Session session, Func<ClusterClient, Task<CommandResult>> send)
    {
        try
        {
            return await send(session.Client);
        }
        finally
        {
            await ReleaseAsync(session);
        }
    }

    private Session? Borrow(string kind)
    {
        lock (_lock)
        {
            if (_latest is null || !_needLatest.Contains(kind))
            {
                return null;
            }

            _latest.Users++;
            return _latest;
        }
    }

    /// <returns>The session that is no longer needed.</returns>
    private Session? Keep(Session renewed, string kind)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return renewed;
            }

            if (_needLatest.Count < MaxRemembered)
            {
                _needLatest.Add(kind);
            }

            var replaced = _latest;
            _latest = renewed;
            return replaced;
        }
    }

    private ValueTask ReleaseAsync(Session? session)
    {
        lock (_lock)
        {
            if (session is null || --session.Users > 0)
            {
                return ValueTask.CompletedTask;
            }
        }

        return session.Client.DisposeAsync();
    }

    private async Task<Session?> OpenAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            var now = time.GetElapsedTime(_started);
            if (_isDisposed || _busyUntil - now >= Burst)
            {
                return null;
            }

            _busyUntil = (_busyUntil > now ? _busyUntil : now) + Interval;
        }

        try
        {
            // The key and the monitors' addresses may have changed since the start. The new session must reach the same cluster.
            var options = first.Monitors.Options;
            options = options.Reload is { } reload ? await reload(cancellationToken) : options;
            options = options with { Fsid = first.Monitors.Maps.MonMap?.Fsid, RequiresFsid = true, OnSlowConnect = null };
            return new Session(
                await ClusterClient.ConnectAsync(options, ConnectTimeout, null, time, NullLoggerFactory.Instance, cancellationToken));
        }
        catch (Exception error) when (error is ClientException or IOException or UnauthorizedAccessException)
        {
            return null; // The caller reports the denial, which is what the operator must act on.
        }
    }

    private sealed class Session(ClusterClient client)
    {
        public ClusterClient Client => client;

        /// <summary>The commands in progress, plus one while it is the latest session. The last user closes it.</summary>
        public int Users { get; set; } = 1;
    }
}
