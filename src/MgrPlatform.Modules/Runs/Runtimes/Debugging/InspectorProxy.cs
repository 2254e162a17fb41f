using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.Modules.Runs.Runtimes.Debugging;

/// <summary>
/// Forwards a fixed port to the inspector of the newest live Node.js process. The processes cannot listen on that port themselves,
/// because the old code keeps running while the new code loads, and afterwards if the load fails.
/// </summary>
internal sealed class InspectorProxy : IAsyncDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _accepting;
    private volatile Targets _targets = new([]);
    private int _sessions;

    /// <param name="listener">Already started. The proxy owns it.</param>
    public InspectorProxy(TcpListener listener)
    {
        _listener = listener;
        _accepting = AcceptAsync();
    }

    public EndPoint Address => _listener.LocalEndpoint;

    public bool IsAttached => Volatile.Read(ref _sessions) > 0;

    /// <summary>Disconnects the debuggers, which also resumes the old process if it is paused.</summary>
    public void SwitchTo(int port, Task exited)
    {
        var old = _targets;
        _targets = new Targets([new Inspector(port, exited), .. old.Live]);
        old.Replaced.SetResult();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_stopping.Token)));
                connections.RemoveAll(static connection => connection.IsCompleted);
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using (client)
        {
            client.NoDelay = true;
            while (_targets is var targets && targets.Live.FirstOrDefault() is { } newest)
            {
                using var server = new TcpClient(AddressFamily.InterNetwork) { NoDelay = true };
                if (await TryConnectAsync(server, newest.Port))
                {
                    var (debugger, inspector) = (client.GetStream(), server.GetStream());
                    await Task.WhenAny(
                        debugger.CopyToAsync(inspector, _stopping.Token), CopyRepliesAsync(inspector, debugger), targets.Replaced.Task);
                    return;
                }

                await Task.Delay(RetryInterval, _stopping.Token);
            }
        }
    }

    private async Task<bool> TryConnectAsync(TcpClient server, int port)
    {
        try
        {
            await server.ConnectAsync(IPAddress.Loopback, port, _stopping.Token);
            return true;
        }
        catch (SocketException)
        {
            return false; // The process is still starting.
        }
    }

    /// <summary>Only a WebSocket is a session. Browsers also poll the port for its list of targets.</summary>
    private async Task CopyRepliesAsync(Stream inspector, Stream debugger)
    {
        var status = new byte["HTTP/1.1 101".Length];
        await inspector.ReadExactlyAsync(status, _stopping.Token);
        var sessions = status.AsSpan().EndsWith(" 101"u8) ? 1 : 0;
        Interlocked.Add(ref _sessions, sessions);
        try
        {
            await debugger.WriteAsync(status, _stopping.Token);
            await inspector.CopyToAsync(debugger, _stopping.Token);
        }
        finally
        {
            Interlocked.Add(ref _sessions, -sessions);
        }
    }

    private sealed record Inspector(int Port, Task Exited);

    private sealed record Targets(ImmutableArray<Inspector> NewestFirst)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IEnumerable<Inspector> Live => NewestFirst.Where(static inspector => !inspector.Exited.IsCompleted);
    }
}
