using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Groups;
using MgrPlatform.TestKit.Processes;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Benchmarks.Load;

/// <summary>A real monitor whose OSDs are a <see cref="JoinedCrowd"/>, with one manager at a time that runs one module.</summary>
internal sealed class CrowdedCluster(int osds) : IAsyncDisposable
{
    private static readonly string Script = Path.Combine(AppContext.BaseDirectory, "ceph", "real-cluster.sh");

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-crowded-").FullName;
    private readonly JoinedCrowd _crowd = new(osds);

    private string Conf => Path.Combine(_folder, "ceph.conf");

    public Task<string> CephAsync(string words) => Tool.RunAsync("ceph", words.Split(' '), Conf);

    public async Task<JsonNode> JsonAsync(string words) => JsonNode.Parse(await CephAsync($"{words} -f json"))!;

    public async Task StartAsync(string module)
    {
        const string Lines = "mon_osd_report_timeout = 86400\nosd_pool_default_pg_autoscale_mode = off\nmon_max_pg_per_osd = 100000\n"
            + "paxos_propose_interval = 3\nmon_osd_prime_pg_temp = false\nmgr_initial_modules = ";
        await Tool.RunAsync("env", [
            "AUTH=none", "NO_MGR=1", "NO_MDS=1", "MGR_MODULES=prometheus orchestrator", $"GLOBAL_LINES={Lines}{module}",
            "bash", Script, "up", _folder, $"{FreePorts.OfKernel(1)[0]}", "0"]);
        var crush = Path.Combine(_folder, "crush");
        await Tool.RunAsync("crushtool", [
            "-o", crush, .. $"--build --num_osds {osds} host straw2 {JoinedCrowd.PerHost} rack straw2 10 root straw2 0".Split(' ')]);
        await CephAsync($"osd setmaxosd {osds}");
        await CephAsync($"osd setcrushmap -i {crush}");
        var map = await JsonAsync("mon dump");
        await _crowd.BootAsync(AddressOf(map["mons"]![0]!["public_addrs"]!), Guid.Parse($"{map["fsid"]}"), up => Tool.UntilAsync(
            async () => (int?)(await JsonAsync("osd stat"))["num_up_osds"] == up, $"{up} OSDs are up"));
        for (var pool = 1; pool <= PgScene.Pools; pool++)
        {
            await CephAsync($"config set mon mon_osd_max_initial_pgs {PgScene.PgsPerPool}");
            await CephAsync($"osd pool create pool{pool} {PgScene.PgsPerPool}");
        }

        await CephAsync($"config set mgr mgr/{module}/server_addr 127.0.0.1 --force");
        await CephAsync($"config set mgr mgr/{module}/server_port {FreePorts.OfKernel(1)[0]} --force");
    }

    /// <summary>Does some work once a manager has heard of all groups, and ends that manager.</summary>
    public async Task WithManagerAsync(bool isOurs, Func<Process, Task> work)
    {
        var id = isOurs ? CephManager.Ours : CephManager.Theirs;
        var state = Directory.CreateDirectory(Path.Combine(_folder, $"mgr.{id}")).FullName;
        using var manager = Tool.Start(isOurs
            ? new ProcessStartInfo(Tool.Mgrp, ["mgr", "run", "--id", id, "-c", Conf, "--state", state])
            : new ProcessStartInfo("ceph-mgr", ["-f", "-i", id, "-c", Conf, "--err-to-stderr=false"]));
        using var done = new CancellationTokenSource();
        var reporting = Task.CompletedTask;
        try
        {
            await Tool.UntilAsync(async () => (bool)(await JsonAsync("mgr stat"))["available"]!, $"mgr.{id} is available");
            reporting = _crowd.ReportAsync(AddressOf((await JsonAsync("mgr dump"))["active_addrs"]!), done.Token);
            var all = $"{PgScene.Pools * PgScene.PgsPerPool} active+clean";
            await Tool.UntilAsync(async () => (await CephAsync("pg stat")).Contains(all, StringComparison.Ordinal), all);
            await work(manager);
        }
        finally
        {
            await done.CancelAsync();
            await Task.WhenAny(reporting);
            manager.Kill(entireProcessTree: true);
            await reporting; // Its failure is the cause of any other.
        }

        await CephAsync($"mgr fail {id}");
    }

    public async Task<string> FindServiceAsync(string name)
    {
        JsonNode? address = null;
        await Tool.UntilAsync(async () => (address = (await JsonAsync("mgr services"))[name]) is not null, $"{name} listens");
        return $"{address}";
    }

    public async ValueTask DisposeAsync()
    {
        await _crowd.DisposeAsync();
        await Tool.RunAsync("bash", [Script, "down", _folder]);
        Directory.Delete(_folder, recursive: true);
    }

    private static EntityAddressVector AddressOf(JsonNode addresses)
    {
        var first = addresses["addrvec"]![0]!;
        return new([new EntityAddress(EntityAddressType.Msgr2, (uint)first["nonce"]!, IPEndPoint.Parse($"{first["addr"]}"))]);
    }
}
