using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Client.Tests.Monitors;

public sealed class MonitorProberTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("probe");
    private readonly MemoryTransport _transport = new();
    private readonly ManualTimeProvider _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Each_monitor_gets_a_line()
    {
        await using var monitor = new FakeMonitor(new TestKeys(), _transport, Address(1));
        await monitor.StartAsync();

        var probe = await new MonitorProber(_transport, _time).ProbeAsync(await OptionsAsync(1, 2, 3), null, Token);

        string[] expected =
        [
            "  127.0.0.1:1 responds.", "  127.0.0.1:2 refuses connections.", "  127.0.0.1:3 refuses connections.",
            "Monitors that respond: 1 of 3. A quorum needs 2, if the configuration lists all monitors.",
        ];
        Assert.Equal(expected, probe.ToString().Split('\n')[..4]);
        Assert.True(probe.LacksMajority);
    }

    [Fact]
    public async Task A_monitor_that_sends_nothing_hangs()
    {
        await using var listener = await _transport.BindAsync(Address(1), Token);

        var probing = new MonitorProber(_transport, _time).ProbeAsync(await OptionsAsync(1), null, Token);
        _time.Advance(MonitorProber.ResponseTimeout);

        Assert.Equal(ProbeOutcome.Hangs, Assert.Single((await probing).Monitors).Outcome);
    }

    [Fact]
    public async Task A_slow_connection_is_reported_long_before_its_timeout()
    {
        var options = await OptionsAsync(1, 2, 3) with { OnSlowConnect = static probe => !probe.LacksMajority };

        var connecting = ClusterClient.ConnectAsync(options, TimeSpan.FromMinutes(5), _transport, _time, NullLoggerFactory.Instance, Token);
        _time.Advance(TimeSpan.FromSeconds(4));

        var error = await Assert.ThrowsAsync<ClientException>(() => connecting);
        Assert.Equal($"timed out after 4 s: cannot reach a monitor quorum\n{error.Probe}", error.Message);
    }

    [Theory]
    [InlineData(2, 3, "mon.m1 at 127.0.0.1:1 refuses connections, and its admin socket reports the state 'probing'.")]
    [InlineData(9, 1, "127.0.0.1:9 refuses connections.")]
    public async Task An_admin_socket_supplies_the_monmap_unless_it_is_of_another_cluster(int configured, int count, string first)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(_folder.FullName, "ceph-mon.m1.asok")));
        socket.Listen();
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "ceph-mon.stale.asok"), "", Token);
        var mons = Enumerable.Range(1, 3).Select(static port =>
            new { name = $"m{port}", public_addrs = new { addrvec = new[] { new { type = "v2", addr = $"{Address(port)}" } } } });
        var status = JsonSerializer.SerializeToUtf8Bytes(new { name = "m1", state = "probing", monmap = new { epoch = 1, mons } });
        byte[] reply = [0, 0, 0, 0, .. status];
        BinaryPrimitives.WriteInt32BigEndian(reply, status.Length);

        var probing = new MonitorProber(_transport, _time).ProbeAsync(await OptionsAsync(configured), null, Token);
        using var accepted = await socket.AcceptAsync(Token);
        await accepted.SendAsync(reply, Token);
        accepted.Shutdown(SocketShutdown.Send);

        var probe = await probing;
        Assert.Equal((count, first), (probe.Monitors.Count, probe.Monitors[0].ToString()));
    }

    private static IPEndPoint Address(int port) => new(IPAddress.Loopback, port);

    private async Task<MonitorClientOptions> OptionsAsync(params int[] ports)
    {
        var path = Path.Combine(_folder.FullName, "ceph.conf");
        var hosts = string.Join(',', ports.Select(Address));
        await File.WriteAllTextAsync(path, $"[global]\nmon_host = {hosts}\nauth_client_required = none\nrun_dir = {_folder}\n", Token);
        return await MonitorClientOptions.FromAsync(CephConfiguration.Load(new CephConfigurationSource { Path = path }), Token);
    }
}
