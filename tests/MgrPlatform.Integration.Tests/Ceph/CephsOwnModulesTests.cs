using System.Collections.Immutable;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Ceph;

/// <summary>Debian's folder of Ceph 16.2.15's own modules, unmodified, as a plugin path.</summary>
public sealed class CephsOwnModulesTests
{
    private const string CrashId = "2026-01-02T03:04:05.678901Z_0a1b2c3d-0000-4000-8000-123456789abc";

    private static readonly ImmutableArray<string> Running =
    [
        "alerts", "balancer", "crash", "insights", "iostat", "localpool", "nfs", "orchestrator", "osd_support", "pg_autoscaler", "progress",
        "prometheus", "restful", "selftest", "stats", "status", "telegraf", "telemetry", "test_orchestrator", "zabbix",
        "devicehealth", "mirroring", "rbd_support", "snap_schedule", "volumes", // With librados.
    ];

    /// <summary>What cannot run on this machine, and the words that it is told with.</summary>
    private static readonly ImmutableSortedDictionary<string, string> Refused = new Dictionary<string, string>
    {
        ["influx"] = "influxdb python module not found",
    }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_iostat_module_handles_its_command()
    {
        await using var cluster = await StartAsync("iostat");
        await cluster.EnableAsync("iostat");

        var reply = await cluster.SayAsync("iostat --width 80 --print_header");

        Assert.True(reply.IsSuccess, reply.Status);
        Assert.Matches(@"Read\s+\|\s+Write\s+\|\s+Total\s+\|\s+Read IOPS\s+\|\s+Write IOPS\s+\|\s+Total IOPS", reply.OutputText);
        Assert.Matches(@"\d+ [kMGi]*B/s", reply.OutputText);
        var once = await cluster.MgrpCephAsync("-p", "0", "iostat");
        Assert.True(once.ExitCode == 0, once.Everything);
        Assert.Contains("B/s", once.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_balancer_completes_a_round_and_finds_nothing_to_move()
    {
        await using var cluster = await StartAsync("balancer");
        await cluster.EnableAsync("balancer");

        // It is always on, so its first round may have come before the OSDs' reports.
        await cluster.UntilAsync(
            "pg stat", static result => Regex.IsMatch(result.OutputText, @"^(\d+) pgs: \1 active\+clean;"), "all groups are clean");
        await cluster.AskAsync("module reload balancer");

        var status = await Eventually.SeeAsync(
            async () => JsonNode.Parse(await cluster.AskAsync("balancer status"))!,
            static status => $"{status["last_optimize_duration"]}".Length > 0 && $"{status["optimize_result"]}".Length > 0,
            "its first round is over",
            TestContext.Current.CancellationToken);

        Assert.StartsWith("Unable to find further optimization", status["optimize_result"]!.GetValue<string>(), StringComparison.Ordinal);
        Assert.Equal((0, ""), (cluster.Module("balancer").Restarts, cluster.Module("balancer").LastError));
    }

    [Theory]
    [MemberData(nameof(RecordedText.Moments), MemberType = typeof(RecordedText))]
    public async Task Cephs_status_module_prints_what_was_recorded(string moment)
    {
        OfficialCeph.NeedModules();
        await using var host = await RecordedText.StartHostAsync(moment, Path.Combine(OfficialCeph.Modules, "status"), OfficialCeph.Python);

        Assert.Equal(RecordedText.Read(moment, "fs_status.txt"), (await host.CallAsync("fs status")).OutputText);
        Assert.Equal(RecordedText.Read(moment, "osd_status.txt"), (await host.CallAsync("osd status")).OutputText);
    }

    [Fact]
    public async Task Crashes_are_posted_listed_shown_and_removed()
    {
        await using var cluster = await StartAsync("crash");
        await cluster.EnableAsync("crash");
        var file = Path.Combine(cluster.Folder, "meta");
        await File.WriteAllTextAsync(
            file,
            new JsonObject
            {
                ["crash_id"] = CrashId, ["timestamp"] = "2026-01-02T03:04:05.678901Z", ["process_name"] = "ceph-osd",
                ["entity_name"] = "osd.1",
                ["ceph_version"] = "16.2.15", ["utsname_hostname"] = "vm", ["backtrace"] = new JsonArray("(abort()+0x1)", "(main()+0x2)"),
            }.ToJsonString(),
            TestContext.Current.CancellationToken);

        var posted = await cluster.MgrpCephAsync("crash", "post", "-i", file);
        Assert.True(posted.ExitCode == 0, posted.Everything);

        Assert.Contains(CrashId, await cluster.AskAsync("crash ls"), StringComparison.Ordinal);
        Assert.Contains("1 crashes recorded", await cluster.AskAsync("crash stat"), StringComparison.Ordinal);
        Assert.Equal("osd.1", JsonNode.Parse(await cluster.AskAsync($"crash info {CrashId}"))!["entity_name"]!.GetValue<string>());
        await cluster.AskAsync($"crash rm {CrashId}");
        Assert.DoesNotContain(CrashId, await cluster.AskAsync("crash ls"), StringComparison.Ordinal);
        var unknown = await cluster.SayAsync("crash info 2026-nosuch");
        Assert.Contains("crash info: 2026-nosuch not found", unknown.Status, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Supported_Ceph_modules_run_and_an_unsupported_one_reports_the_reason()
    {
        await using var cluster = await StartAsync();
        var all = Running.AddRange(Refused.Keys).Order(StringComparer.Ordinal);
        Assert.Equal(all, cluster.Dev.Admin.MgrMap!.AvailableModules.Select(module => module.Name));

        // At its start snap_schedule reads an object of each file system, and recorded OSDs serve none.
        var fileSystem = (await cluster.JsonAsync("fs ls"))[0]!["name"];
        await cluster.AskAsync($"fs fail {fileSystem}");
        await cluster.AskAsync($"fs rm {fileSystem} --yes-i-really-mean-it");

        foreach (var module in all)
        {
            await cluster.AskAsync($"mgr module enable {module} --force");
        }

        foreach (var (module, reason) in Refused)
        {
            var told = $"Module '{module}' has failed dependency: {reason}";
            await cluster.UntilAsync("health detail", result => result.OutputText.Contains(told, StringComparison.Ordinal), told);
        }

        foreach (var module in Running)
        {
            await cluster.UntilAsync(module, status => status.State == ModuleState.Running, "running");
        }

        Assert.All(Running, module => Assert.Equal((0, ""), (cluster.Module(module).Restarts, cluster.Module(module).LastError)));
    }

    /// <param name="only">This one of them alone; empty for all, of which ten are always on.</param>
    private static Task<InProcessCluster> StartAsync(string only = "")
    {
        OfficialCeph.NeedModules();
        return InProcessCluster.StartAsync(options => options with
        {
            Python = OfficialCeph.Python, PluginPaths = [Path.Combine(OfficialCeph.Modules, only)], HasBundledModules = false,
        });
    }
}
