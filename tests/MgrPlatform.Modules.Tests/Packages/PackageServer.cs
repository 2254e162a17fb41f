using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>An HTTP server on loopback. The test accepts each request and decides when and with which bytes to respond.</summary>
internal sealed class PackageServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public PackageServer() => _listener.Start();

    public string Origin => $"http://{_listener.LocalEndpoint}";

    public bool HasPendingRequest => _listener.Pending();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Waits for the next request and reads it.</summary>
    public async Task<NetworkStream> AcceptAsync()
    {
        var socket = await _listener.AcceptSocketAsync(Token).AsTask().WaitAsync(TestKit.Eventually.Limit, Token);
        var stream = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(stream, leaveOpen: true);
        while (await reader.ReadLineAsync(Token) is { Length: > 0 })
        {
        }

        return stream;
    }

    /// <param name="head">The status, optionally followed by header lines.</param>
    public static async Task RespondAsync(NetworkStream request, string head, byte[] body)
    {
        await using (request)
        {
            await request.WriteAsync(Encoding.Latin1.GetBytes($"HTTP/1.1 {head}\r\nConnection: close\r\n\r\n"), Token);
            await request.WriteAsync(body, Token);
        }
    }

    public void Dispose() => _listener.Dispose();
}
