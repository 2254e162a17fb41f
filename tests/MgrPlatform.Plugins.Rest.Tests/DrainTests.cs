using System.Net;
using System.Net.Sockets;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class DrainTests
{
    [Fact]
    public async Task A_drain_waits_for_a_request_and_asks_its_client_to_reconnect()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var body = new TaskCompletionSource<string>();
        var slow = new RestRoute("GET", "/api/v2/slow", "", async context =>
        {
            entered.SetResult();
            await context.Response.WriteAsync(await body.Task, cancellationToken);
        });
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var log = NullLogger.Instance;
        var open = new Gatekeeper(keys: null!, new FailureLimiter(TimeProvider.System, log), static () => false, static () => "");
        await using var server = await RestServer.StartAsync(listener.Server, certificate: null, [slow], open, log, new ConsoleFiles(""));
        using var client = new HttpClient();
        var request = client.GetAsync(new Uri($"http://127.0.0.1:{server.Port}/api/v2/slow"), cancellationToken);
        await Task.WhenAny(entered.Task, request);

        // The drain asks once in each turn of its wait, so the handler responds only if the drain lasts.
        var turns = 0;
        await server.DrainAsync(() =>
        {
            if (++turns == 20)
            {
                body.SetResult("during the drain");
            }

            return false;
        });
        body.TrySetResult("after the drain");

        using var response = await request;
        Assert.Equal("during the drain", await response.Content.ReadAsStringAsync(cancellationToken));
        Assert.True(response.Headers.ConnectionClose);
    }

    [Fact]
    public async Task An_urgent_drain_still_serves_the_first_request_of_a_client_that_has_connected()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var log = NullLogger.Instance;
        var open = new Gatekeeper(keys: null!, new FailureLimiter(TimeProvider.System, log), static () => false, static () => "");
        var server = await RestServer.StartAsync(listener.Server, certificate: null, [], open, log, new ConsoleFiles(""));
        using var client = new TcpClient("127.0.0.1", server.Port);
        var stream = client.GetStream();

        var turns = 0;
        await server.DrainAsync(() =>
        {
            if (++turns == 5)
            {
                stream.Write("GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n"u8);
            }

            return true;
        });
        await server.DisposeAsync();

        using var reader = new StreamReader(stream);
        Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(cancellationToken));
    }
}
