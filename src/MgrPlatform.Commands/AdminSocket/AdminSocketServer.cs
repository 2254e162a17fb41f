using System.Net.Sockets;
using MgrPlatform.Threading;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>Serves commands on a Unix socket with Ceph's admin socket protocol, so that <c>ceph daemon PATH …</c> works.</summary>
/// <remarks>
/// Each connection carries one request, and connections are served concurrently. Only the owner can open the socket. A client
/// that is not refused has all permissions.
/// </remarks>
public sealed partial class AdminSocketServer : IAsyncDisposable
{
    private const int Backlog = 2048;
    private static readonly TimeSpan DelayAfterError = TimeSpan.FromMilliseconds(100);
    private readonly AdminSocketOptions _options;
    private readonly Func<CommandRequest, CancellationToken, Task<CommandResult>> _handler;
    private readonly AdminSocketBuiltins _builtins;
    private readonly AdminSocketGuard _guard;
    private readonly TimeProvider _time;
    private readonly ILogger<AdminSocketServer> _logger;
    private readonly RunningTasks _connections;
    private readonly CancellationTokenSource _closing = new();
    private readonly CancellationTokenSource _stopping = new();
    private Socket? _listener;
    private Task _accepting = Task.CompletedTask;
    private int _isStopped;

    /// <param name="table">The available commands, queried for each <c>help</c> and <c>get_command_descriptions</c>.</param>
    /// <param name="handler">Handles every command that is not built in, including unknown ones.</param>
    public AdminSocketServer(
        AdminSocketOptions options,
        Func<CommandTable> table,
        Func<CommandRequest, CancellationToken, Task<CommandResult>> handler,
        ILogger<AdminSocketServer> logger,
        TimeProvider? time = null)
    {
        _options = options;
        _handler = handler;
        _builtins = new AdminSocketBuiltins(options.CephVersion, table);
        _logger = logger;
        _connections = new RunningTasks(error => Log.ConnectionFailed(logger, options.Path, error));
        _time = time ?? TimeProvider.System;
        _guard = new AdminSocketGuard(options, _time, logger);
    }

    /// <summary>The number of connected clients.</summary>
    public int ConnectionCount => _connections.Count;

    /// <summary>Starts listening.</summary>
    /// <exception cref="IOException">The path cannot be used; the message says why.</exception>
    public void Start()
    {
        ObjectDisposedException.ThrowIf(_isStopped != 0, this);
        if (_listener is not null)
        {
            throw new InvalidOperationException("the admin socket has been started before");
        }

        _listener = AdminSocketPath.Listen(_options.Path, Backlog);
        _accepting = AcceptAsync(_listener);
        Log.Listening(_logger, _options.Path);
    }

    /// <summary>
    /// Stops accepting clients, waits for running commands up to <see cref="AdminSocketOptions.StopTime"/>, and then cancels
    /// them.
    /// </summary>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _isStopped, 1) != 0)
        {
            return;
        }

        if (_listener is not null)
        {
            // Delete the path before closing the listener. After the close, another daemon may already have created its own
            // socket there.
            File.Delete(_options.Path);
        }

        await _closing.CancelAsync();
        await _accepting;
        _listener?.Dispose();
        var all = _connections.WhenAllAsync();
        try
        {
            await all.WaitAsync(_options.StopTime, _time);
        }
        catch (TimeoutException)
        {
            Log.StopOverdue(_logger, _options.Path, _connections.Count);
            await _stopping.CancelAsync();
            await all; // Each connection now only sends its reply, which has a timeout.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _closing.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                var socket = await listener.AcceptAsync(_closing.Token);
                var connection = new AdminSocketConnection(socket, _options, _builtins, _guard, _handler, _time, _logger);
                var isFull = _connections.Count >= _options.MaximumConnections;
                if (isFull)
                {
                    Log.TooMany(_logger, _options.Path, _options.MaximumConnections);
                    await connection.RefuseAsync($"{_options.MaximumConnections} commands are already running; try again");
                }
                else
                {
                    // Run on the thread pool, so that a CPU-bound handler does not delay the next accept.
                    _connections.Run(() => connection.RunAsync(_closing.Token, _stopping.Token));
                }
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (SocketException error)
            {
                // The process is probably out of file descriptors. Wait for other connections to close.
                Log.AcceptFailed(_logger, _options.Path, error);
                await Task.Delay(DelayAfterError, _time, CancellationToken.None);
            }
        }
    }
}
