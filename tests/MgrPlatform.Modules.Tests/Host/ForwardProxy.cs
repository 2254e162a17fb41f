using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>An HTTP proxy on loopback that asks for a password, and forwards only to the given loopback ports.</summary>
internal sealed class ForwardProxy : IAsyncDisposable
{
    public const string Login = "me:p%40ssword";

    private static readonly string Authorization = $"Proxy-Authorization: Basic {Convert.ToBase64String("me:p@ssword"u8)}\r\n";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly int[] _ports;
    private readonly Task _accepting;

    public ForwardProxy(params int[] ports)
    {
        _ports = ports;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public string Address => _listener.LocalEndpoint.ToString()!;

    /// <summary>The methods of the requests that it has forwarded.</summary>
    public ConcurrentQueue<string> Forwarded { get; } = new();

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
                connections.Add(ServeAsync(await _listener.AcceptSocketAsync(_stopping.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        var token = _stopping.Token;
        await using var client = new NetworkStream(socket, ownsSocket: true);
        var head = await ReadHeadAsync(client);
        if (!head.Contains(Authorization, StringComparison.OrdinalIgnoreCase))
        {
            const string Challenge = "HTTP/1.1 407 No\r\nProxy-Authenticate: Basic realm=\"test\"\r\nConnection: close\r\n";
            await client.WriteAsync(Encoding.ASCII.GetBytes($"{Challenge}Content-Length: 0\r\n\r\n"), token);
            await client.CopyToAsync(Stream.Null, token); // Closing with an unread body would reset the connection.
            return;
        }

        var (method, target) = (head.Split(' ')[0], head.Split(' ')[1]);
        var port = new Uri(method == "CONNECT" ? $"http://{target}" : target).Port;
        using var upstream = new TcpClient();
        await upstream.ConnectAsync(IPAddress.Loopback, _ports.Single(known => known == port), token);
        var server = upstream.GetStream();
        Forwarded.Enqueue(method);
        await (method == "CONNECT"
            ? client.WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray(), token)
            : server.WriteAsync(Encoding.ASCII.GetBytes(head), token));
        await Task.WhenAny(client.CopyToAsync(server, token), server.CopyToAsync(client, token));
    }

    private async Task<string> ReadHeadAsync(Stream client)
    {
        var head = "";
        var next = new byte[1];
        while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await client.ReadExactlyAsync(next, _stopping.Token);
            head += (char)next[0];
        }

        return head;
    }
}
