using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Start;

/// <summary>The daemons with a socket in systemd's place.</summary>
public sealed class ServiceNoticeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Daemons_send_systemd_notifications_and_a_failed_daemon_exits_with_1()
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
        var address = $"127.0.0.1:{FreePorts.Some(1, 26800, 100, [])[0]}";
        await File.WriteAllTextAsync($"{folder}/ceph.conf", $"[global]\nmon_host = v2:{address}\nkeyring = k\nrun_dir = {folder}\n", Token);
        await RunAsync($"mon mkfs --id a --data mon --mon a={address} --keyring k", 0);
        using var monitor = new Service(folder, "mon run --id a --data mon -o mon_data_avail_crit=0");
        await monitor.ReceiveNoticesAsync("READY=1", "WATCHDOG=1\nSTATUS=leader");
        await RunAsync("mon run --id a --data mon", 1);
        await RunAsync("mgr run --id x -c ceph.conf --state x", 1);

        await RunAsync("ceph -c ceph.conf auth get-or-create mgr.x mon allow~* -o kx", 0);
        await RunAsync("ceph -c ceph.conf mgr module enable fsstatus --force", 0);
        using var manager = new Service(folder, "mgr run --id x -c ceph.conf -k kx --state x");
        await manager.ReceiveNoticesAsync("READY=1", "WATCHDOG=1\nSTATUS=active, 1 module");
        await manager.StopAsync();

        // This one has authenticated, and fails when its term begins: a file is where its state should be.
        using var failing = new Service(folder, "mgr run --id x -c ceph.conf -k kx --state ceph.conf");
        await failing.ReceiveNoticesAsync("READY=1");
        Assert.Equal(1, await failing.ExitAsync());
        await monitor.StopAsync();
        Directory.Delete(folder, recursive: true);

        async Task RunAsync(string words, int code)
        {
            var run = await Mgrp.RunAsync(folder, [.. words.Split(' ').Select(static word => word.Replace('~', ' '))]);
            Assert.True(run.ExitCode == code, run.Everything);
        }
    }

    private sealed class Service : IDisposable
    {
        private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        private readonly Channel<string> _received = Channel.CreateBounded<string>(1000);
        private readonly Process _process;

        public Service(string folder, string words)
        {
            var info = Mgrp.StartInfo(folder, words.Split(' '));
            _socket.Bind(new UnixDomainSocketEndPoint(info.Environment["NOTIFY_SOCKET"] = Path.Combine(folder, Path.GetRandomFileName())));
            _process = new ProcessLog(1).Start(info, "");
            _ = ListenAsync();
        }

        public async Task ReceiveNoticesAsync(params string[] notices)
        {
            foreach (var notice in notices)
            {
                await Eventually.SeeAsync(() => _received.Reader.TryRead(out var seen) ? seen : "", seen => seen == notice, notice, Token);
            }
        }

        public async Task StopAsync()
        {
            await ToolRun.RunAsync(new ProcessStartInfo("kill", [$"{_process.Id}"]), Token);
            await ReceiveNoticesAsync("STOPPING=1");
            Assert.Equal(0, await ExitAsync());
        }

        public async Task<int> ExitAsync()
        {
            await _process.WaitForExitAsync(Token).WaitAsync(Eventually.Limit, Token);
            return _process.ExitCode;
        }

        public void Dispose()
        {
            _process.Kill(entireProcessTree: true);
            _process.Dispose();
            _socket.Dispose();
        }

        private async Task ListenAsync()
        {
            var buffer = new byte[256];
            while (true)
            {
                _received.Writer.TryWrite(Encoding.UTF8.GetString(buffer, 0, await _socket.ReceiveAsync(buffer)));
            }
        }
    }
}
