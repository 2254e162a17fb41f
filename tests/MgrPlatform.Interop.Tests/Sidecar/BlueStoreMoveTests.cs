using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Sidecar;

/// <summary>
/// <c>rebalance</c> in a sidecar moves data between BlueStore OSDs while a client reads and writes. Five hosts in three racks have two
/// OSDs each. The first two hosts have DB devices, the PG limit is 60, and deleting a PG takes about a minute.
/// </summary>
[Trait("matrix", "full")]
public sealed class BlueStoreMoveTests
{
    private const int Busy = 16;
    private const double MaxUsageError = 0.02;

    /// <summary>Ceph reports an operation as slow after this time.</summary>
    private const double SlowOperationSeconds = 30;

    // Short PG logs make the OSDs backfill. Small RocksDB buffers keep the metadata small on such small devices.
    private const string Options = """
        osd_min_pg_log_entries = 1
        osd_max_pg_log_entries = 2
        osd_pg_log_trim_min = 1
        osd_crush_update_on_start = false
        osd_pool_default_pg_autoscale_mode = off
        osd_op_queue = wpq
        osd_max_backfills = 8
        osd_recovery_sleep_hdd = 0
        osd_recovery_sleep_hybrid = 0
        osd_target_transaction_size = 5
        osd_heartbeat_interval = 2
        osd_heartbeat_grace = 120
        osd_op_num_shards = 2
        mgr_stats_period = 2
        target_max_misplaced_ratio = 1
        bluestore_prefer_deferred_size_hdd = 0
        bluestore_min_alloc_size = 4096
        bluestore_rocksdb_options_annex = write_buffer_size=2097152,max_total_wal_size=4194304
        """;

    private RealCluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task Adding_and_draining_a_host_and_changing_a_failure_domain_block_no_client_and_end_as_predicted(CephRelease release)
    {
        ClusterFixture.Need(release);
        var plan = new ClusterPlan(release)
        {
            Osds = 10,
            BlueStoreDbs = 4,
            HasFileSystem = false,
            HasAllModules = false,
            Options = Options,
        };
        await using var cluster = _cluster = await RealCluster.StartAsync(plan, Token);
        await CreatePoolsAsync();
        await using var sidecar = await DevPrompt.StartAsync(Mgrp($"sidecar --dir side --act -c {cluster.Conf}"), Token);
        await ConfigureModuleAsync();
        using var client = StartClient();
        Assert.Equal("written", await client.StandardOutput.ReadLineAsync(Token));

        await AddHostAsync();
        await MergeWhileBalancingAsync();
        await DrainHostAsync();
        await ChangeFailureDomainAsync();

        client.StandardInput.Close();
        var slowest = double.Parse(await client.StandardOutput.ReadToEndAsync(Token), CultureInfo.InvariantCulture);
        Print($"The slowest read and write took {slowest:0.0} s.");
        Assert.InRange(slowest, 0, SlowOperationSeconds);
        await TakeBackMovesBeyondAnUnknownLimitAsync();
    }

    private static void Print(string text) => TestContext.Current.TestOutputHelper!.WriteLine(text);

    /// <summary>Moving real data can take several times the usual limit.</summary>
    private static async Task<T> UntilAsync<T>(Func<Task<T>> look, Func<T, bool> isRight, string what)
    {
        const int Attempts = 6;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await Eventually.SeeAsync(look, isRight, what, Token);
            }
            catch (TimeoutException) when (attempt < Attempts)
            {
                Print($"Still waiting until {what}.");
            }
        }
    }

    private async Task CreatePoolsAsync()
    {
        await _cluster.UntilDoneAsync("balancer off", Token);
        await CephAsync("osd set-require-min-compat-client luminous");
        foreach (var host in Enumerable.Range(0, 4))
        {
            await AddToCrushAsync(host);
        }

        await CephAsync(
            "osd crush rule create-replicated hosts default host",
            "osd crush rule create-replicated racks default rack",
            "osd erasure-code-profile set small k=2 m=1 crush-failure-domain=host",
            "osd pool create replicated 64 64 replicated hosts --size 3",
            "osd pool create erasure 32 32 erasure small",
            "osd pool create shrinking 8 8 replicated hosts",
            "config set global mon_max_pg_per_osd 50",
            "config set osd osd_max_pg_per_osd_hard_ratio 1.2");
        await UntilCleanAsync();
    }

    private Task AddToCrushAsync(int host) => CephAsync(
        [.. Enumerable.Range(2 * host, 2).Select(osd => $"osd crush add osd.{osd} 1 root=default rack=r{host % 3} host=h{host}")]);

    private async Task ConfigureModuleAsync()
    {
        await SidecarAsync("mgr module enable rebalance");
        await SidecarAsync("config set mgr mgr/rebalance/interval 2");
        await SidecarAsync("config set mgr mgr/rebalance/max_backfills 12");
        await SidecarAsync("config set mgr mgr/rebalance/max_misplaced 0.5");
    }

    private Process StartClient()
    {
        File.Copy(RepositoryFolder.File("tests/assets/ceph/busy_client.py"), Path.Combine(_cluster.Folder, "client.py"));
        string[] objects = ["replicated=1400", "erasure=1200", "shrinking=100"];
        var info = _cluster.Inside("/usr/bin/python3", [_cluster.PathInside("client.py"), .. objects]);
        info.RedirectStandardInput = true;
        info.RedirectStandardOutput = true;
        return Process.Start(info)!;
    }

    private async Task AddHostAsync()
    {
        await SlowDownDeletionAsync();
        await HoldDuringAsync(() => AddToCrushAsync(4));
        await UntilCleanAsync();

        // At first, a plan is limited by PGs that still peer, and by the empty PGs that the new OSDs delete. The job would go further.
        Print(await UntilAsync(
            () => SidecarAsync("rebalance plan"),
            static plan => !plan.Contains("not active+clean", StringComparison.Ordinal)
                && !plan.Contains("PG limit", StringComparison.Ordinal),
            "the plan has no temporary limit"));
        var predicted = await ReadPreviewAsync();
        await SidecarAsync("rebalance start");
        await UntilJobAsync("Balancing all OSDs: done");

        Assert.True(await CountUndeletedAsync() > 0);
        Assert.Contains("nothing to move", await SidecarAsync("rebalance plan"), StringComparison.Ordinal);
        await AssertUsageAsync("Adding a host", predicted);
    }

    private async Task MergeWhileBalancingAsync()
    {
        await SidecarAsync("rebalance start --continuous");
        await CephAsync("osd pool set shrinking pg_num 6");
        var refusal = await UntilAsync(
            () => RunAsync("ceph --dir side rebalance drain h0 --dry-run"),
            static run => !run.Error.Contains("EAGAIN", StringComparison.Ordinal),
            "the drain is checked");
        Assert.Contains("merging PGs", refusal.Error, StringComparison.Ordinal);
        await UntilAsync(
            () => _cluster.AskAsync("osd pool get shrinking pg_num", Token), static text => text.Trim() == "pg_num: 6", "the PGs merge");
        await SidecarAsync("rebalance stop");
        await UntilDeletedAsync();
    }

    private async Task DrainHostAsync()
    {
        var refusal = await RunAsync("ceph --dir side rebalance drain h0 h1 --dry-run");
        Assert.Contains("PG limit of 60", refusal.Everything, StringComparison.Ordinal);
        await SlowDownDeletionAsync();
        await CephAsync("osd set norebalance");
        Print(await SidecarAsync("rebalance drain h0"));
        var predicted = await ReadPreviewAsync();
        await CephAsync("osd unset norebalance");
        await UntilJobAsync("Draining h0: done");
        await AssertUsageAsync("Draining a host", predicted);

        var key = await _cluster.CephAsync(["auth", "get-or-create", "client.reader", "mon", "allow r", "mgr", "allow r"], default, Token);
        await File.WriteAllTextAsync(Path.Combine(_cluster.Folder, "reader.keyring"), key.Text, Token);
        var plan = await RunAsync($"run -c {_cluster.Conf} --id reader -k reader.keyring rebalance plan");
        Assert.Contains("No data moves to osd.0, osd.1 (drained).", plan.Everything, StringComparison.Ordinal);
    }

    private async Task ChangeFailureDomainAsync()
    {
        // As the manual advises: Ceph creates every remapped PG before hold can pin it, which would take some OSDs to 60 PGs.
        await CephAsync("config set osd osd_max_pg_per_osd_hard_ratio 2");
        await SlowDownDeletionAsync();
        await HoldDuringAsync(() => CephAsync(
            "osd crush reweight osd.0 0", "osd crush reweight osd.1 0", "osd pool set replicated crush_rule racks"));
        var osds = JsonNode.Parse(await SidecarAsync("rebalance plan -f json"))!["osds"]!.AsArray();
        var predicted = osds.ToDictionary(static osd => $"osd.{osd!["id"]}", static osd => (double)osd!["before"]! / (double)osd["size"]!);
        await AssertUsageAsync("Changing the failure domain", predicted);
    }

    /// <summary>A sidecar cannot see options that are set in the OSDs alone.</summary>
    private async Task TakeBackMovesBeyondAnUnknownLimitAsync()
    {
        await CephAsync("tell osd.* config set mon_max_pg_per_osd 1");
        await SidecarAsync("config set mgr mgr/rebalance/max_backfills 1");
        await SidecarAsync("rebalance drain osd.9");
        await UntilJobAsync("so the move was taken back");
        await UntilCleanAsync();
    }

    private async Task HoldDuringAsync(Func<Task> change)
    {
        await CephAsync("osd set norebalance", "osd set nobackfill");
        await change();
        var hold = await RunAsync("ceph --dir side rebalance hold");
        Print(hold.Everything);
        Assert.Equal(hold.Output.Contains("will still move", StringComparison.Ordinal) ? Busy : 0, hold.ExitCode);
        Assert.Matches("^Pinned [1-9]", hold.Output);
        await CephAsync("osd unset nobackfill", "osd unset norebalance");
    }

    /// <summary>By OSD, the usage after the job, or without one after the plan.</summary>
    private async Task<Dictionary<string, double>> ReadPreviewAsync() => JsonNode.Parse(await SidecarAsync("rebalance usage -f json"))!
        .AsArray()
        .ToDictionary(static row => $"{row!["osd"]}", static row => (double)row!["afterwards"]!);

    private async Task AssertUsageAsync(string change, Dictionary<string, double> predicted)
    {
        await UntilDeletedAsync();
        var error = (await ReadOsdsAsync()).Max(osd => Math.Abs(((double)osd!["utilization"]! / 100) - predicted[$"{osd["name"]}"]));
        Print($"{change}: the largest error is {100 * error:0.00} points.\n{await _cluster.AskAsync("osd df", Token)}");
        Assert.InRange(error, 0, MaxUsageError);
    }

    private Task SlowDownDeletionAsync() => CephAsync("config set osd osd_delete_sleep 15");

    private async Task UntilDeletedAsync()
    {
        await UntilCleanAsync();
        await CephAsync("config set osd osd_delete_sleep 0.01");
        await UntilAsync(CountUndeletedAsync, static pgs => pgs == 0, "the OSDs have deleted their old PGs");
    }

    private async Task<int> CountUndeletedAsync()
    {
        var dump = JsonNode.Parse(await _cluster.AskAsync("pg dump -f json", Token))!["pg_map"]!;
        var stored = dump["osd_stats"]!.AsArray().Sum(static osd => (int)osd!["num_pgs"]!);
        return stored - dump["pg_stats"]!.AsArray().Sum(static pg => pg!["acting"]!.AsArray().Count);
    }

    private async Task<JsonArray> ReadOsdsAsync()
    {
        var usage = JsonNode.Parse(await _cluster.AskAsync("osd df -f json", Token))!;
        return usage["nodes"]!.AsArray();
    }

    private Task<string> UntilCleanAsync() => UntilAsync(
        () => _cluster.AskAsync("pg stat", Token),
        static text => text.Split(' ') is [var all, "pgs:", var clean, "active+clean;", ..] && all == clean && all.Length > 2,
        "all PGs are clean");

    private async Task UntilJobAsync(string text) =>
        Print(await UntilAsync(() => SidecarAsync("rebalance status"), status => status.Contains(text, StringComparison.Ordinal), text));

    private async Task CephAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            await _cluster.AskAsync(command, Token);
        }
    }

    private async Task<string> SidecarAsync(string command)
    {
        var run = await Eventually.SeeAsync(() => RunAsync($"ceph --dir side {command}"), static run => run.ExitCode == 0, command, Token);
        return run.Output;
    }

    private Task<ToolRun> RunAsync(string arguments) => ToolRun.RunAsync(Mgrp(arguments), Token);

    private ProcessStartInfo Mgrp(string arguments)
    {
        var info = MgrpProgram.StartInfo(ManagerProcess.Mgrp, arguments.Split(' '));
        info.WorkingDirectory = _cluster.Folder;
        return info;
    }
}
