using System.Net;
using System.Net.Sockets;
using MgrPlatform.Plugins.Rest.Events;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class EventStreamTests
{
    [Fact]
    public async Task An_event_stream_closes_cleanly_if_the_module_stops_during_a_write()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var time = TimeProvider.System;
        using var stopping = new CancellationTokenSource();
        var events = EventRoutes.Of(new EventHub(), time, stopping.Token).Single();
        var stoppedInItsFirstWrite = events with
        {
            Handler = context =>
            {
                context.Response.OnStarting(stopping.CancelAsync);
                return events.Handler(context);
            },
        };
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var server = await RestServer.StartAsync(
            listener.Server,
            certificate: null,
            [stoppedInItsFirstWrite],
            new Gatekeeper(keys: null!, new FailureLimiter(time, NullLogger.Instance), isEnabled: static () => false, static () => ""),
            NullLogger.Instance,
            new ConsoleFiles(""));
        using var client = new HttpClient();

        var stream = await client.GetStringAsync(new Uri($"http://127.0.0.1:{server.Port}/api/v2/events"), cancellationToken);

        Assert.Equal(": listening\n\n", stream);
    }
}
