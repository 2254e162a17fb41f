using System.Net;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.TestKit.Ceph;

/// <summary>The mgrp monitors of a <see cref="RealCluster"/>. Monitor <c>a</c> is its child process <c>mon.a</c>.</summary>
public sealed class MgrpMonitors(RealCluster cluster, MgrpMonitorPlan plan)
{
    // Above the dev clusters' ports and below the ephemeral range, so that no port is taken while its monitor is down.
    private const int FirstPort = 26000;
    private const int PortCount = 600;

    private readonly SortedDictionary<string, int> _ports = new(StringComparer.Ordinal);

    public IReadOnlyList<string> Names => [.. _ports.Keys];

    public IPEndPoint AddressOf(string name) => new(plan.Host, _ports[name]);

    /// <summary>Chooses the address of a new monitor. The caller adds it to the monmap.</summary>
    public string Reserve(string name)
    {
        _ports[name] = FindPort();
        return $"{AddressOf(name)}";
    }

    /// <summary>Creates a monitor's store, and rewrites the cluster's configuration with all reserved addresses.</summary>
    public async Task CreateAsync(string name)
    {
        (await MkfsAsync(name, cluster.Fsid)).RequireSuccess($"mkfs of mon.{name}");
        await File.WriteAllTextAsync(cluster.Conf, ConfText());
    }

    public Task<CephRun> MkfsAsync(string name, string fsid, params string[] arguments)
    {
        var members = Names.SelectMany(member => (string[])["--mon", $"{member}={AddressOf(member)}"]);
        string[] cipher = plan.Cipher is null ? [] : ["--cipher", plan.Cipher];
        var mkfs = plan.Mgrp([
            "mon", "mkfs", "--id", name, "--data", DataOf(name), "--fsid", fsid, "--keyring", cluster.Keyring,
            .. cipher, .. members, .. arguments,
        ]);
        return CephRun.RunAsync(mkfs, default, CancellationToken.None);
    }

    public void Start(string name)
    {
        string[] options = ["mon_data_avail_warn=0", "mon_data_avail_crit=0", .. plan.Options];
        var arguments = options.SelectMany(static option => (string[])["-o", option]);
        cluster.Children.Start($"mon.{name}", plan.Mgrp(["mon", "run", "--id", name, "--data", DataOf(name), .. arguments]));
    }

    /// <summary>Starts a monitor with another fsid that has this cluster's keys, and these monitors in its monmap.</summary>
    public async Task StartForeignAsync(string name)
    {
        var run = await MkfsAsync(name, $"{Guid.NewGuid()}", "--mon", $"{name}={plan.Host}:{FindPort()}");
        run.RequireSuccess($"mkfs of mon.{name}");
        Start(name);
    }

    public Task KillAsync(string name) => cluster.Children.KillAsync($"mon.{name}");

    public Task SignalAsync(string name, string signal) => cluster.Children.SignalAsync($"mon.{name}", signal);

    /// <summary>Deletes the store of a monitor that is not running.</summary>
    public void Wipe(string name) => Directory.Delete(DataOf(name), recursive: true);

    /// <summary>How many of a monitor's recent log lines contain a text.</summary>
    public int Logged(string name, string text) => cluster.Children.Log.Count($"mon.{name}", text);

    public async Task UntilQuorumAsync(params IReadOnlyList<string> names)
    {
        var expected = string.Join(", ", names.Order(StringComparer.Ordinal));
        try
        {
            await using var client = await cluster.ConnectAsync();
            await Eventually.SeeAsync(
                async () => string.Join(", ", (await client.QuorumAsync()).Order(StringComparer.Ordinal)),
                quorum => quorum == expected,
                $"the quorum is {expected}",
                CancellationToken.None);
        }
        catch (Exception error) when (error is TimeoutException or Client.ClientException)
        {
            throw new TimeoutException($"{error.Message}\n{cluster.Log}", error);
        }
    }

    internal async Task StartAllAsync()
    {
        List<string> names = [.. Enumerable.Range(0, plan.Count).Select(RealCluster.MonitorName)];
        names.ForEach(name => Reserve(name));
        foreach (var name in names)
        {
            await CreateAsync(name);
        }

        names.ForEach(Start);
        await UntilQuorumAsync(names);
    }

    private int FindPort() => FreePorts.Some(1, FirstPort, PortCount, _ports.Values)[0];

    private string DataOf(string name) => Path.Combine(cluster.Folder, name);

    private string ConfText() => $"""
        [global]
        fsid = {cluster.Fsid}
        mon_host = {string.Join(' ', Names.Select(name => $"v2:{AddressOf(name)}"))}
        keyring = {cluster.Folder}/keyring
        auth_cluster_required = cephx
        auth_service_required = cephx
        auth_client_required = cephx
        run_dir = {cluster.Folder}
        log_file = {cluster.Folder}/$name.log
        admin_socket = {cluster.Folder}/$name.asok
        public_addr = {plan.Host}
        [mgr]
        mgr_data = {cluster.Folder}/mgr.$id
        osd_pool_default_size = 2
        [osd]
        osd_data = {cluster.Folder}/osd.$id
        osd_objectstore = memstore
        memstore_device_bytes = 268435456
        osd_crush_chooseleaf_type = 0
        [mds]
        mds_data = {cluster.Folder}/mds.$id

        """;
}
