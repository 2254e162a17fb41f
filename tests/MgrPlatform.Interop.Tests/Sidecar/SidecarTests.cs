using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.Interop.Tests.Manager.Documents;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Sidecar;

/// <summary><c>mgrp run</c> and <c>mgrp sidecar</c> as processes.</summary>
public sealed class SidecarTests : IDisposable
{
    private const string Probe = "plugins/sidecar_py";
    private const string Reader = "--id reader -k reader.keyring";

    private static readonly string[] Languages = ["py", "js", "net"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");
    private string _conf = "dev/ceph.conf";

    public SidecarTests() => TestModules.Copy("sidecar_py", Plugins);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Plugins => Path.Combine(_folder.FullName, "plugins");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_sidecar_holds_changes_back_and_keeps_its_store_when_it_is_killed()
    {
        await using var dev = await DevPrompt.StartAsync(Mgrp("dev --dir dev --mgrs 1"), Token);
        await using (var first = await StartSidecarAsync("--plugin-path plugins"))
        {
            await AskSidecarAsync("mgr module disable rest");
            await AskSidecarAsync("mgr module enable sidecar_py");
            Assert.Matches("recorded and not sent", (await RunAsync("ceph --dir side side noout", Errno.PermissionDenied)).Error);
            Assert.Equal("1", await AskSidecarAsync("side count"));
            await KillAsync(first);
        }

        await using var second = await StartSidecarAsync("--plugin-path plugins");
        Assert.Equal("2", await AskSidecarAsync("side count"));
        var health = await AskSidecarAsync("health");
        Assert.Matches("SIDE_COUNTED", health);
        Assert.DoesNotMatch("noout", health);
    }

    [Fact]
    public async Task A_bundled_module_reads_a_file_and_leaves_out_the_counters()
    {
        File.Copy(RepositoryFolder.File("tests/assets/snapshots/format-1.snapshot"), Path.Combine(_folder.FullName, "saved"));
        var run = await RunAsync("run --from saved osd status");
        Assert.Matches(@"^ID +HOST +USED +AVAIL +STATE +\n 0 ", run.Output);
        Assert.Matches("columns are left out", run.Error);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task Modules_run_next_to_ceph_mgr_with_a_read_only_key(CephRelease release)
    {
        var obstacle = CephInstallation.Of(release).FindObstacle();
        Assert.SkipWhen(obstacle is not null, obstacle ?? "");
        await using var cluster = await RealCluster.StartAsync(new ClusterPlan(release) { HasAllModules = false }, Token);
        await PrepareAsync(cluster);
        await CheckRunAsync(cluster);

        await using (var first = await StartSidecarAsync($"{Reader} --plugin-path plugins"))
        {
            Assert.Matches("console: https://", first.Printed);
            Assert.Matches("a sidecar is already running", (await RunAsync("sidecar --dir side", exitCode: 1)).Error);
            await RunAsync($"module pack {Probe} --no-check");
            Assert.Matches("runs in observe mode", await AskSidecarAsync("module install -i sidecar_py-0.1.0.mgrp"));
            await CheckOutagesAsync(cluster);
            await CheckNotificationsAsync(cluster);
            Assert.Equal("2", await AskSidecarAsync("side count"));
            await KillAsync(first);
        }

        await using var second = await StartSidecarAsync(Reader);
        Assert.Equal("3", await AskSidecarAsync("side count"));
        Assert.DoesNotMatch("sidecar", await cluster.AskAsync("config-key ls", Token) + await cluster.AskAsync("mgr dump", Token));
        await AskSidecarAsync("mgr module enable rebalance");
        Assert.Matches("^CLASS +OSDS", await AskSidecarAsync("rebalance plan"));
        await CheckAdviceAsync(cluster);
        await CheckOsdAdviceAsync(cluster);
        await CompareDocumentsAsync(cluster);
    }

    private static async Task KillAsync(DevPrompt sidecar)
    {
        using var process = Process.GetProcessById(sidecar.Id);
        process.Kill();
        await process.WaitForExitAsync(Token);
    }

    private async Task PrepareAsync(RealCluster cluster)
    {
        _conf = cluster.Conf;
        var key = await cluster.CephAsync(["auth", "get-or-create", "client.reader", "mon", "allow r", "mgr", "allow r"], default, Token);
        await File.WriteAllBytesAsync(Path.Combine(_folder.FullName, "reader.keyring"), key.Output, Token);
        TestModules.Copy("greeter_py", Plugins);
        TestModules.Copy("greeter_js", Plugins);
        var sdk = Path.Combine(Path.GetDirectoryName(ManagerProcess.Mgrp)!, "sdk", "dotnet");
        BuiltGreeter.Install(await BuiltGreeter.BuildAsync("greeter_net", "v1", sdk), "greeter_net", Plugins);
    }

    private async Task CheckRunAsync(RealCluster cluster)
    {
        foreach (var language in Languages)
        {
            Assert.Matches("^[1-9]", (await RunAsync($"run {Reader} --module plugins/greeter_{language} greet {language} epoch")).Output);
        }

        Assert.Matches("active.* m ", (await RunAsync($"run {Reader} fs status")).Output);
        Assert.Matches("^CLASS +OSDS", (await RunAsync($"run {Reader} rebalance plan")).Output);
        var preview = (await RunAsync($"run {Reader} preview osd pause", 125)).Output;
        Assert.True(preview.StartsWith("Verdict: unsafe\n- Client I/O is paused.", StringComparison.Ordinal), preview);
        var held = await RunAsync($"run --module {Probe} side noout", Errno.PermissionDenied);
        Assert.Matches("not sent.*\n  osd set key=noout", held.Error);
        Assert.DoesNotMatch("noout", await cluster.AskAsync("osd dump", Token));
    }

    private async Task CheckOutagesAsync(RealCluster cluster)
    {
        Assert.Matches("\"mode\"", await AskSidecarAsync("side balancer"));
        await cluster.KillAsync("mon.a", Token);
        await UntilSidecarAsync("health", "MGR_SIDECAR_STALE");
        Assert.Matches("out of date", (await RunAsync("ceph --dir side side count")).Error);
        await cluster.StartDaemonAsync("mon.a", Token);
        await UntilSidecarAsync("status", "current");

        await cluster.KillAsync("mgr.x", Token);
        await cluster.AskAsync("mgr fail x", Token);
        await UntilSidecarAsync("health", "no manager is active");
        await cluster.StartDaemonAsync("mgr.x", Token);
        await UntilSidecarAsync("side get stats_status", "\"complete\": true");
    }

    private async Task CheckNotificationsAsync(RealCluster cluster)
    {
        Dictionary<string, string> seen = [];
        foreach (var language in Languages)
        {
            await AskSidecarAsync($"mgr module enable greeter_{language}");
            seen[language] = await AskSidecarAsync($"greet {language} seen");
        }

        await cluster.AskAsync("osd out 1", Token);
        foreach (var language in Languages)
        {
            await UntilSidecarAsync($"greet {language} seen", $@"^(?!{seen[language]}$)\d+$");
        }

        await cluster.AskAsync("osd in 1", Token);
    }

    private async Task CheckAdviceAsync(RealCluster cluster)
    {
        await AskSidecarAsync("module mode sidecar_py act");
        var denied = await RunAsync("ceph --dir side side noout", Errno.AccessDenied);
        var caps = denied.Error.Split("ceph auth caps client.reader mon ")[1].Split('\'');
        await cluster.CephAsync(["auth", "caps", "client.reader", "mon", caps[1], "mgr", caps[3]], default, Token);
        await RunAsync($"run {Reader} --act --temporary-store --module {Probe} side noout");
        Assert.Matches("noout", await cluster.AskAsync("osd dump", Token));
    }

    private async Task CheckOsdAdviceAsync(RealCluster cluster)
    {
        var primary = JsonNode.Parse(await cluster.AskAsync("pg map 1.0 -f json", Token))!["acting"]![0];
        var query = $"run {Reader} --module {Probe} side query {primary} 1.0";
        var caps = (await RunAsync(query, Errno.AccessDenied)).Error.Split("ceph auth caps client.reader mon ")[1].Split('\'');
        await cluster.CephAsync(["auth", "caps", "client.reader", "mon", caps[1], "mgr", caps[3], caps[4].Trim(), caps[5]], default, Token);
        Assert.Matches("recovery_state", (await RunAsync(query)).Output);
    }

    /// <summary>The sidecar reads from ceph-mgr. The same module then runs in an mgrp manager that replaces it.</summary>
    private async Task CompareDocumentsAsync(RealCluster cluster)
    {
        await Eventually.SeeAsync(
            async () => (Ours: Pgs(await AskSidecarAsync("side get pg_stats")), Ceph: await cluster.AskAsync("pg dump pgs -f json", Token)),
            static seen => seen.Ours == Pgs(seen.Ceph), "the PGs are those of ceph-mgr", Token);
        await Eventually.SeeAsync(
            async () => (Ours: Pgs(await AskSidecarAsync("side pgs")), Ceph: await cluster.AskAsync("pg dump pgs -f json", Token)),
            static seen => seen.Ours == Pgs(seen.Ceph), "the selected fields are those of ceph-mgr", Token);

        await using var manager = await ManagerProcess.StartAsync(cluster, "y", Token);
        TestModules.Copy("sidecar_py", manager.Plugins);
        await manager.UntilStandbyAsync(Token);
        await cluster.KillAsync("mgr.x", Token);
        await cluster.AskAsync("mgr module enable sidecar_py --force", Token);
        await cluster.AskAsync("mgr fail x", Token);
        await cluster.UntilOutputAsync("side get stats_status", "\"complete\": true", Token);
        string[] names =
        [
            "osd_map", "osd_map_tree", "osd_map_crush", "fs_map", "mon_map", "mgr_map", "service_map", "osd_metadata", "mds_metadata",
            "devices", "df", "pg_summary", "pg_stats", "pool_stats",
        ];
        foreach (var name in names)
        {
            await Eventually.SeeAsync(() => CompareAsync($"side get {name}"), static text => text.Length == 0, $"{name} is equal", Token);
        }

        async Task<string> CompareAsync(string command) =>
            string.Join('\n', FlatDocument.Differences(await cluster.AskAsync(command, Token), await AskSidecarAsync(command)));

        static string Pgs(string json) => string.Join('\n', JsonNode.Parse(json)!["pg_stats"]!.AsArray()
            .Select(static pg => $"{pg!["pgid"]} {pg["state"]} {pg["acting"]!.ToJsonString()} {(pg["stat_sum"] ?? pg)["num_bytes"]}")
            .Order(StringComparer.Ordinal));
    }

    private ProcessStartInfo Mgrp(string arguments)
    {
        var info = MgrpProgram.StartInfo(ManagerProcess.Mgrp, arguments.Split(' '));
        info.WorkingDirectory = _folder.FullName;
        info.Environment["CEPH_CONF"] = _conf;
        info.Environment.Remove("CEPH_ARGS");
        return info;
    }

    private Task<DevPrompt> StartSidecarAsync(string options) => DevPrompt.StartAsync(Mgrp($"sidecar --dir side {options}"), Token);

    private async Task<ToolRun> RunAsync(string arguments, int exitCode = 0)
    {
        var run = await ToolRun.RunAsync(Mgrp(arguments), Token);
        Assert.True(run.ExitCode == exitCode, $"mgrp {arguments}: {run.Everything}");
        return run;
    }

    private async Task<string> AskSidecarAsync(string command) => (await RunAsync($"ceph --dir side {command}")).Output.Trim();

    private Task<ToolRun> UntilSidecarAsync(string command, string pattern) => Eventually.SeeAsync(
        () => ToolRun.RunAsync(Mgrp($"ceph --dir side {command}"), Token),
        run => Regex.IsMatch(run.Output, pattern), $"'{command}' prints /{pattern}/", Token);
}
