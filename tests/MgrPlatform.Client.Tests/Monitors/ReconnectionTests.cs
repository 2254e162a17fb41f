using System.Net;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Messages.Mon;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Client.Tests.Monitors;

/// <summary>A client checks the cluster at every connection, and reads its configuration again when it cannot reconnect.</summary>
public sealed class ReconnectionTests : IAsyncLifetime
{
    private const string Status = "{\"prefix\":\"status\"}";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");
    private readonly MemoryTransport _transport = new();
    private readonly TestKeys _keys = new();
    private FakeMonitor _monitor = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Conf => Path.Combine(_folder.FullName, "ceph.conf");

    private string KeyFile => Path.Combine(_folder.FullName, "key");

    public async ValueTask InitializeAsync()
    {
        WriteKey(_keys.Add(MachineHarness.Admin));
        await StartMonitorAsync(3300);
    }

    public async ValueTask DisposeAsync()
    {
        await _monitor.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_client_fails_when_its_monitor_returns_with_another_fsid()
    {
        await using var client = await ConnectAsync();
        var (before, after) = (_monitor.Map.Fsid, Guid.NewGuid());
        await _monitor.StopAsync();
        _monitor.Map = _monitor.Map with { Fsid = after };
        await _monitor.StartAsync();

        var error = await Assert.ThrowsAsync<ClientException>(() => client.Monitors.Running.WaitAsync(Limit, Token));

        Assert.EndsWith($"cluster {after}, but client.admin was connected to cluster {before}", error.Message, StringComparison.Ordinal);
        Assert.Equal(before, client.Monitors.Maps.MonMap!.Fsid);
        var refused = await client.Monitors.CommandAsync(Status, default, Limit, Token);
        Assert.Equal((-Errno.NotConnected, error.Message), (refused.Code, refused.Status));
        Assert.Empty(_monitor.Commands);
        await Assert.ThrowsAsync<ClientException>(() => client.Monitors.WhenAsync(static maps => maps.OsdMap, Token));
    }

    [Theory]
    [InlineData(11UL, true)]
    [InlineData(12UL, false)]
    [InlineData(13UL, false)]
    public void A_client_fails_when_the_monitors_have_lost_an_epoch_that_it_has_seen(ulong newest, bool fails)
    {
        var harness = new MachineHarness().Connect().Receive(1, new MFSMap(12, new FsMap { Epoch = 12 }));
        var query = Assert.Single(harness.Pass(TimeSpan.FromSeconds(5)).Close(1).Open(2).Sent.OfType<MMonGetVersion>());
        Assert.Equal("fsmap", query.What);

        harness.Receive(2, new MMonGetVersionReply(query.Handle, newest, 1));

        var failure = harness.Last.OfType<MonitorClientEffect.Failed>().SingleOrDefault();
        Assert.Equal(fails, failure is not null);
        Assert.Matches("^$|has fsmap epoch 11, but client.admin has already seen epoch 12", failure?.Text ?? "");
    }

    [Fact]
    public async Task A_refused_key_is_reported_until_the_file_has_the_new_one()
    {
        await using var client = await ConnectAsync();
        await _monitor.StopAsync();
        var rotated = _keys.Add(MachineHarness.Admin);
        await _monitor.StartAsync();
        await Eventually.SeeAsync(
            () => Task.FromResult(client.Monitors.Refusal ?? ""),
            static refusal => refusal.StartsWith("authentication failed for client.admin", StringComparison.Ordinal),
            "the refusal is reported",
            Token);

        WriteKey(rotated);

        Assert.Equal(0, (await client.Monitors.CommandAsync(Status, default, Limit, Token)).Code);
        Assert.Null(client.Monitors.Refusal);
        Assert.Equal(0, (await client.Daemons.TellMonitorAsync("a", Status, default, Limit, Token)).Code);
    }

    [Fact]
    public void A_new_key_is_not_used_before_the_monitors_have_refused_the_old_one()
    {
        var harness = new MachineHarness().Connect().Pass(TimeSpan.FromSeconds(5)).Close(1);
        var reloaded = new MonitorClientInput.Reloaded(_keys.Add(MachineHarness.Admin), harness.Options.Seeds);

        Assert.Empty(harness.Step(reloaded).Last.OfType<MonitorClientEffect.KeyChanged>());
        Assert.Single(harness.Refuse(2).Step(reloaded).Last.OfType<MonitorClientEffect.KeyChanged>());
    }

    [Fact]
    public async Task A_monitor_that_has_moved_is_found_through_the_changed_configuration()
    {
        await using var client = await ConnectAsync(huntInterval: TimeSpan.FromSeconds(0.2));
        await _monitor.StopAsync();

        await StartMonitorAsync(3301);

        Assert.Equal(0, (await client.Monitors.CommandAsync(Status, default, Limit, Token)).Code);
    }

    private void WriteKey(CephxKey key) => File.WriteAllText(KeyFile, Convert.ToBase64String(WireWriter.Encode(key)));

    private async Task StartMonitorAsync(int port)
    {
        _monitor = new FakeMonitor(_keys, _transport, new IPEndPoint(IPAddress.Loopback, port));
        await _monitor.StartAsync();
        await File.WriteAllTextAsync($"{Conf}.new", $"[global]\nmon_host = v2:127.0.0.1:{port}\nkeyfile = {KeyFile}\n", Token);
        File.Move($"{Conf}.new", Conf, overwrite: true);
    }

    private async Task<ClusterClient> ConnectAsync(TimeSpan? huntInterval = null)
    {
        var options = await MonitorClientOptions.FromAsync(CephConfiguration.Load(new CephConfigurationSource { Path = Conf }), Token);
        options = options with { HuntInterval = huntInterval ?? options.HuntInterval };
        return await ClusterClient.ConnectAsync(options, Limit, _transport, TimeProvider.System, NullLoggerFactory.Instance, Token);
    }
}
