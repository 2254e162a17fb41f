using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The monitors of one product, an administrator's client, and the simulated OSDs.</summary>
internal sealed class ScaleCluster(CephInstallation? ceph, ClusterSize size, int monitors = 3) : IAsyncDisposable
{
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    /// <summary>Less than the 1,024 commands that a client may have pending.</summary>
    public const int PendingCommands = 1000;

    private readonly SocketTransport _transport = new();

    // Bound but not listening: the OSDs' address belongs to this process and refuses every connection.
    private readonly Socket _osdAddress = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private RealCluster? _daemons;
    private ClusterClient? _admin;

    public RealCluster Daemons => _daemons ?? throw new InvalidOperationException("the cluster has not started");

    public ClusterSize Size => size;

    /// <summary>Null if the daemons are mgrp's.</summary>
    public CephInstallation? Ceph => ceph;

    public string Product => Ceph is null ? "mgrp" : $"Ceph {Ceph.Version()}";

    public IReadOnlyList<SimulatedOsd> Osds { get; private set; } = [];

    public IReadOnlyList<EntityAddress> MonitorAddresses { get; private set; } = [];

    /// <summary>The index of the monitor that <see cref="Admin"/> uses, so that no command is forwarded.</summary>
    public int Leader { get; private set; }

    public ClusterClient Admin => _admin ?? throw new InvalidOperationException("the cluster has not started");

    public OsdMap Map => Admin.Monitors.Maps.OsdMap!;

    public static Task ForEachAsync<T>(IEnumerable<T> items, int atOnce, Func<T, Task> action) => Parallel.ForEachAsync(
        items, new ParallelOptions { MaxDegreeOfParallelism = atOnce }, (item, _) => new ValueTask(action(item)));

    /// <summary>Starts the monitors, and creates the OSDs with their keys and CRUSH locations. No OSD has connected yet.</summary>
    public async Task StartAsync()
    {
        _daemons = await BenchCluster.StartAsync(ceph, monitors);
        var configuration = CephConfiguration.Load(new CephConfigurationSource { Path = Daemons.Conf });
        var options = await MonitorClientOptions.FromAsync(configuration, CancellationToken.None);
        MonitorAddresses = options.Seeds;
        Leader = await Daemons.FindLeaderAsync();
        options = options with { Seeds = [options.Seeds[Leader]], HuntParallel = 1, Subscriptions = ["osdmap", "mgrmap"] };
        _admin = await ClusterClient.ConnectAsync(
            options, Timeout, null, TimeProvider.System, NullLoggerFactory.Instance, CancellationToken.None);
        await UntilMapAsync(static _ => true);

        await SetOptionAsync("mon", "mon_osd_report_timeout", "36000"); // The simulated OSDs send no beacons.
        await MonitorAsync(new { prefix = "osd setmaxosd", newmax = size.Osds });
        var ids = Enumerable.Range(0, size.Osds).ToList();
        await ForEachAsync(ids, PendingCommands, id => MonitorAsync(new { prefix = "osd create", uuid = SimulatedOsd.UuidOf(id), id }));
        await ImportKeysAsync(ids);
        await SetCrushMapAsync();
        await MonitorAsync(new { prefix = "osd set-require-min-compat-client", version = "luminous", yes_i_really_mean_it = true });

        _osdAddress.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var address = (IPEndPoint)_osdAddress.LocalEndPoint!;
        Osds = [.. ids.Select(id => new SimulatedOsd(id, Map.Client.Fsid, options.Key!, address, _transport))];
    }

    public async Task<CommandResult> MonitorAsync(object command, byte[]? input = null)
    {
        var json = JsonSerializer.Serialize(command);
        return Checked(json, await Admin.Monitors.CommandAsync(json, input, Timeout, CancellationToken.None));
    }

    public async Task<CommandResult> ManagerAsync(object command)
    {
        var json = JsonSerializer.Serialize(command);
        return Checked(json, await Admin.Manager.CommandAsync(json, default, Timeout, CancellationToken.None));
    }

    public Task SetOptionAsync(string who, string name, string value) =>
        MonitorAsync(new { prefix = "config set", who, name, value, force = true });

    /// <summary>Commits an OSD map that moves no PG.</summary>
    public async Task CommitEpochAsync()
    {
        var epoch = Map.Epoch;
        await MonitorAsync(new { prefix = "osd pool set-quota", pool = "pool0", field = "max_objects", val = $"{(1L << 40) + epoch}" });
        await UntilMapAsync(map => map.Epoch > epoch);
    }

    /// <summary>After the manager was killed: lets the next one become active without waiting for a beacon timeout.</summary>
    public async Task FailManagerAsync()
    {
        foreach (var osd in Osds)
        {
            osd.LeaveManager();
        }

        await MonitorAsync(new { prefix = "mgr fail", who = "x" });
        await Tool.UntilAsync(() => Task.FromResult(Admin.Monitors.Maps.MgrMap is { Available: false }), "no manager is active");
    }

    public async Task UntilMapAsync(Func<OsdMap, bool> condition)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            await Admin.Monitors.WhenAsync(maps => maps.OsdMap is { } map && condition(map) ? map : null, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"the OSD map did not reach the expected state in {Timeout.TotalMinutes} minutes");
        }
    }

    /// <summary>Each election raises the election epoch by two.</summary>
    public async Task<int> CountElectionsAsync()
    {
        using var status = JsonDocument.Parse((await MonitorAsync(new { prefix = "quorum_status", format = "json" })).OutputText);
        return status.RootElement.GetProperty("election_epoch").GetInt32() / 2;
    }

    public async ValueTask DisposeAsync()
    {
        await (_admin?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_daemons?.DisposeAsync() ?? ValueTask.CompletedTask);
        await ForEachAsync(Osds, 1000, static osd => osd.DisposeAsync().AsTask());
        _transport.Dispose();
        _osdAddress.Dispose();
    }

    private static CommandResult Checked(string command, CommandResult result) =>
        result.IsSuccess ? result : throw new InvalidOperationException($"{command} failed with {result.Code}: {result.Status}");

    /// <summary>All OSDs share the administrator's secret, with an OSD's capabilities.</summary>
    private async Task ImportKeysAsync(IEnumerable<int> ids)
    {
        var secret = (await MonitorAsync(new { prefix = "auth get-key", entity = "client.admin" })).OutputText.Trim();
        var entries = ids.Select(id => $"""
            [osd.{id}]
            key = {secret}
            caps mon = "allow profile osd"
            caps mgr = "allow profile osd"
            caps osd = "allow *"

            """);
        await MonitorAsync(new { prefix = "auth import" }, Encoding.ASCII.GetBytes(string.Concat(entries)));
    }

    private async Task SetCrushMapAsync()
    {
        var text = Path.Combine(Daemons.Folder, "crush.txt");
        var compiled = Path.Combine(Daemons.Folder, "crush");
        await File.WriteAllTextAsync(text, size.CrushText());
        await Tool.RunAsync("crushtool", ["-c", text, "-o", compiled]);
        await MonitorAsync(new { prefix = "osd setcrushmap" }, await File.ReadAllBytesAsync(compiled));
    }
}
