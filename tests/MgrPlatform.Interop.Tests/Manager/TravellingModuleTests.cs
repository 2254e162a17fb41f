using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>A package, three managers, Ceph's monitor and Ceph's CLI; a client asks the module a hundred times a second.</summary>
[Trait("matrix", "full")]
public sealed class TravellingModuleTests : IAsyncDisposable
{
    private const int Ballast = 6 << 20;

    private readonly Dictionary<string, ManagerProcess> _managers = [];
    private readonly ConcurrentQueue<string> _replies = []; // Without repetitions.
    private RealCluster? _cluster;
    private ClusterClient? _client;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private RealCluster Cluster => _cluster!;

    private ClusterClient Client => _client!;

    [Fact]
    public Task No_command_fails_when_the_active_manager_is_killed_in_each_step() => TravelAsync(CephRelease.Pacific, kills: true);

    [Theory]
    [InlineData(CephRelease.Pacific, false)]
    [InlineData(CephRelease.Reef, true)]
    [InlineData(CephRelease.Tentacle, true)]
    public Task No_command_fails_without_kills_or_on_later_releases(CephRelease release, bool kills) => TravelAsync(release, kills);

    [Fact]
    public async Task An_upgrade_whose_serve_throws_is_rolled_back_also_when_the_manager_is_killed_during_the_watch()
    {
        await StartClusterAsync(CephRelease.Pacific);
        await StartAsync("a", "b");
        await Cluster.AskAsync($"module install --grant -i {Package("1.0.0")}", Token);
        var fuse = Path.Combine(Cluster.Folder, "fuse");
        var broken = TestPackage.Make(Cluster.Folder, "2.0.0", more: $"""
            def serve(self):
                    import os, time
                    while not os.path.exists('{fuse}'): time.sleep(0.05)
                    raise ValueError('serve broke')
            """);
        var upgrade = $"module upgrade hello --grant -i {Cluster.PathInside(Path.GetFileName(broken))}";

        var interrupted = Cluster.CephAsync($"{upgrade} --watch-seconds 120", Token);
        await Eventually.SeeAsync(() => Cluster.AskAsync("hello", Token), static text => text.Trim() == "2.0.0", "2.0.0 answers", Token);
        var active = Client.Monitors.Maps.MgrMap!.ActiveName;
        _managers.Remove(active, out var manager);
        await manager!.DisposeAsync();
        await File.WriteAllTextAsync(fuse, "", Token);
        await AskMonitorAsync($$"""{"prefix":"mgr fail","who":"{{active}}"}""");
        await AssertRolledBackAsync(await interrupted);

        await AssertRolledBackAsync(await Cluster.CephAsync(upgrade, Token));

        async Task AssertRolledBackAsync(CephRun run)
        {
            Assert.Contains("ValueError: serve broke\nhello 1.0.0 was restored and runs", run.Error, StringComparison.Ordinal);
            Assert.Equal((Errno.Invalid, "1.0.0"), (run.ExitCode, (await Cluster.AskAsync("hello", Token)).Trim()));
        }
    }

    [Fact]
    public async Task A_large_store_is_migrated_restored_and_migrated_again_although_the_manager_is_killed_in_each_step()
    {
        const string Step = """
            def migrate_store(self, from_version):
                    for key, value in sorted(self.get_store_prefix('day/').items()):
                        if not value.startswith('new '): self.set_store(key, 'new ' + value)
            """;
        await StartClusterAsync(CephRelease.Pacific);
        await StartAsync("a", "b");
        var values = Enumerable.Range(0, 5000)
            .ToDictionary(static day => $"day/{day:0000}", static day => Encoding.UTF8.GetBytes($"Zürich 😀 {day}"));
        values["binary"] = [0xff, 0x00, 0xc3];
        values["empty"] = [];
        var original = new StoreExport("hello", 1, null, null, values).ToBytes();
        await Cluster.AskAsync($"module install --grant -i {Package("1.0.0")}", Token);
        const string Fields = """ "store_version": 2, "capabilities": {"store": ["*"]} """;
        var second = await File.ReadAllBytesAsync(TestPackage.Make(Cluster.Folder, "2.0.0", more: Step, fields: Fields), Token);
        const string Upgrade = """{"prefix": "module upgrade", "module": "hello", "grant": true, "option": ["log_level=info"]}""";
        const string Rollback = """{"prefix": "module rollback", "module": "hello", "from": "2.0.0", "restore_data": true}""";

        Assert.Equal(original, await InterruptAsync("""{"prefix": "module import", "module": "hello"}""", original, "1.0.0"));
        var migrated = await InterruptAsync(Upgrade, second, "2.0.0");
        Assert.Equal("info", (await Cluster.AskAsync("config get mgr mgr/hello/log_level", Token)).Trim());
        Assert.Equal(original, await InterruptAsync(Rollback, [], "1.0.0"));
        Assert.DoesNotContain("mgr/hello/", await Cluster.AskAsync("config dump", Token), StringComparison.Ordinal);
        Assert.Equal(migrated, await ExportAsync("--copy 1"));
        Assert.Equal(migrated, await InterruptAsync(Upgrade, second, "2.0.0"));
        Assert.Equal(5000, StoreExport.Parse(migrated).Values.Values.Count(static value => value.AsSpan().StartsWith("new Z"u8)));

        // The manager is killed when the command has changed an early one of its thousands of keys.
        async Task<byte[]> InterruptAsync(string command, byte[] input, string version)
        {
            const string Read = """{"prefix": "config-key get", "key": "mgr/hello/day/0100"}""";
            var watch = Stopwatch.StartNew();
            var before = await AskMonitorAsync(Read);
            var step = Client.Manager.CommandAsync(command, input, TimeSpan.FromMinutes(10), Token);
            await Eventually.SeeAsync(() => AskMonitorAsync(Read), value => value != before || step.IsCompleted, "a change", Token);
            Assert.False(step.IsCompleted, step.IsCompleted ? (await step).Status : "");
            var active = Client.Monitors.Maps.MgrMap!.ActiveName;
            await KillAsync(active);
            await StartAsync(active);
            var result = await step;
            Assert.True(result.IsSuccess, result.Status);
            await Cluster.AskAsync("module wait hello --seconds 0", Token);
            TestContext.Current.TestOutputHelper!.WriteLine($"{watch.Elapsed.TotalSeconds:0.0} s: {result.OutputText}");
            Assert.Equal(version, (await Cluster.AskAsync("hello", Token)).Trim());
            return await ExportAsync("");
        }

        async Task<byte[]> ExportAsync(string arguments)
        {
            await Cluster.AskAsync($"module export hello -o {Cluster.PathInside("export.json")} {arguments}".Trim(), Token);
            return await File.ReadAllBytesAsync(Path.Combine(Cluster.Folder, "export.json"), Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in (IAsyncDisposable?[])[_client, .. _managers.Values, _cluster])
        {
            await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    private async Task StartClusterAsync(CephRelease release)
    {
        ClusterFixture.Need(release);
        _cluster = await RealCluster.StartAsync(
            new ClusterPlan(release) { Osds = 1, HasManager = false, HasFileSystem = false, Options = "paxos_propose_interval = 0.2" },
            Token);
        var options = await MonitorClientOptions.FromAsync(CephConfiguration.Load(new() { Path = Cluster.Conf }), Token);
        _client = await ClusterClient.ConnectAsync(
            options with { Subscriptions = ["mgrmap"] }, Eventually.Limit, null, TimeProvider.System, NullLoggerFactory.Instance, Token);
    }

    private async Task TravelAsync(CephRelease release, bool kills)
    {
        await StartClusterAsync(release);
        await StartAsync("a", "b", "c");
        await OnlyAnAdministratorMayAsync();

        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        var asking = AskAsync(timer);
        await UntilRepliedAsync("absent"); // A new manager holds an unknown command until it knows all of its modules.
        await StepAsync($"module install --grant -i {Package("1.0.0")}", kills);
        Assert.Equal("1.0.0", (await Cluster.AskAsync("hello", Token)).Trim());
        await UntilRepliedAsync("1.0.0");
        await StepAsync($"module upgrade hello --grant -i {Package("2.0.0")} --watch-seconds 1", kills);
        await UntilAllHaveAsync("2.0.0");
        await UntilRepliedAsync("2.0.0");
        await StepAsync("module rollback hello --from 2.0.0", kills);
        await UntilAllHaveAsync("1.0.0");
        await UntilRepliedAsync("1.0.0");

        foreach (var manager in _managers.Values.OrderBy(manager => manager.Name == Client.Monitors.Maps.MgrMap!.ActiveName).ToList())
        {
            await KillAsync(manager.Name);
        }

        await StartAsync("d");
        await StartAsync("a");
        Assert.Equal("1.0.0", (await Cluster.AskAsync("hello", Token)).Trim());

        await StepAsync("module remove hello", kills);
        await Eventually.SeeAsync(
            () => _managers.Keys.Sum(name => Directory.GetDirectories($"{Cluster.Folder}/ours.{name}/state/packages").Length),
            static count => count == 0,
            "no manager has a package",
            Token);
        Assert.DoesNotContain("hello", await Cluster.AskAsync("module ls", Token), StringComparison.Ordinal);
        await UntilRepliedAsync("absent");
        timer.Dispose();
        await asking;
        Assert.Equal("absent, 1.0.0, 2.0.0, 1.0.0, absent", string.Join(", ", _replies));
        Assert.DoesNotContain(kills ? "modules/hello" : "mgrp/packages", await KeysAsync(), StringComparison.Ordinal);
    }

    private async Task OnlyAnAdministratorMayAsync()
    {
        var keyring = Cluster.PathInside("almost.keyring");
        await Cluster.CephAsync(
            ["auth", "get-or-create", "client.almost", "mon", "allow rwx", "mgr", "allow rwx", "-o", keyring], default, Token);
        var direct = await Cluster.CephAsync($"--id almost --keyring {keyring} module install --url /none --sha256 0 --no-enable", Token);
        Assert.Contains("its mgr capabilities lack '*'", direct.Everything, StringComparison.Ordinal);

        var passedOn = await Client.Monitors.CommandAsync("""{"prefix":"module index rm"}""", default, Eventually.Limit, Token);
        Assert.Contains("not through a monitor", passedOn.Status, StringComparison.Ordinal);
    }

    private async Task AskAsync(PeriodicTimer timer)
    {
        while (await timer.WaitForNextTickAsync(Token))
        {
            var reply = await Client.Manager.CommandAsync("""{"prefix":"hello"}""", default, Eventually.Limit, Token);
            var text = reply.IsSuccess ? reply.OutputText
                : -reply.Code is Errno.Invalid or Errno.NotSupported ? "absent"
                : reply.Status;
            if (text != _replies.LastOrDefault())
            {
                _replies.Enqueue(text);
            }
        }
    }

    private Task<string?> UntilRepliedAsync(string expected) =>
        Eventually.SeeAsync(_replies.LastOrDefault, last => last == expected, $"the client's last reply is '{expected}'", Token);

    /// <summary>The active manager is killed when the step's first write shows: amid an upload, or between commit and sweep.</summary>
    private async Task StepAsync(string words, bool kills)
    {
        var before = await KeysAsync();
        var step = Cluster.AskAsync(words, Token);
        if (kills)
        {
            await Eventually.SeeAsync(KeysAsync, keys => keys != before || step.IsCompleted, "the step has begun", Token);
            var active = Client.Monitors.Maps.MgrMap!.ActiveName;
            await KillAsync(active);
            await StartAsync(active);
        }

        await step;
    }

    private async Task<string> KeysAsync() => await AskMonitorAsync("""{"prefix":"config-key dump","key":"mgr/.packages/modules"}""")
        + await AskMonitorAsync("""{"prefix":"config-key ls"}""");

    private async Task<string> AskMonitorAsync(string command) =>
        (await Client.Monitors.CommandAsync(command, default, Eventually.Limit, Token)).OutputText;

    private async Task UntilAllHaveAsync(string version) => await Eventually.SeeAsync(
        () => AskMonitorAsync("""{"prefix":"config-key dump","key":"mgr/.packages/managers"}"""),
        reports => reports.AsSpan().Count(version) == _managers.Count && Client.Monitors.Maps.MgrMap!.Standbys.Values
            .All(static standby => standby.AvailableModules.Any(static module => module.Name == "hello")),
        $"all managers have {version}",
        Token);

    private async Task KillAsync(string name)
    {
        _managers.Remove(name, out var manager);
        await manager!.DisposeAsync();
        await AskMonitorAsync($$"""{"prefix":"mgr fail","who":"{{name}}"}""");
    }

    private async Task StartAsync(params string[] names)
    {
        foreach (var name in names)
        {
            _managers[name] = await ManagerProcess.StartAsync(Cluster, name, Token);
        }

        await Eventually.SeeAsync(
            () => Client.Monitors.Maps.MgrMap,
            map => map is { Available: true } && map.Standbys.Count == _managers.Count - 1,
            "one manager serves and the others stand by",
            Token);
    }

    private string Package(string version) => Cluster.PathInside(Path.GetFileName(TestPackage.Make(Cluster.Folder, version, Ballast)));
}
