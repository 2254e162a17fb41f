using System.Diagnostics;
using System.Net.Sockets;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Start;

/// <summary>What a daemon's start logs about the end of its last run.</summary>
public sealed class UncleanStopTests : IAsyncLifetime
{
    private const string Warning = "The last run did not stop cleanly";
    private const string Monitor = "mon run --id a --data mon -o mon_data_avail_crit=0";
    private const string Manager = "mgr run --id x -c ceph.conf --state data";
    private const string Markers = "*.running";

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
    private readonly string _address = $"127.0.0.1:{FreePorts.Some(1, 26900, 100, [])[0]}";
    private readonly List<Daemon> _daemons = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var conf = $"[global]\nmon_host = v2:{_address}\nkeyring = {_folder}/k\nrun_dir = {_folder}\nmon_data_avail_crit = 0\n"
            + $"mon_cluster_log_file = {_folder}/cluster.log\n[mgr]\nkeyring = {_folder}/$name.key\n";
        await File.WriteAllTextAsync($"{_folder}/ceph.conf", conf, Token);
        await RunAsync($"mon mkfs --id a --data mon --mon a={_address} --keyring k", 0);
    }

    public ValueTask DisposeAsync()
    {
        _daemons.ForEach(static daemon => daemon.Dispose());
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("mon.a", Monitor)]
    [InlineData("mon.a", "ceph-mon -d -i a -c ceph.conf --mon-data mon")]
    [InlineData("mgr.x", Manager)]
    [InlineData("mgr.x", "ceph-mgr -d -i x -c ceph.conf --mgr-data data --mgr-module-path none")]
    [InlineData("sidecar", "sidecar --dir data -c ceph.conf")]
    public async Task Only_the_start_after_a_kill_warns_and_it_names_the_killed_run(string name, string command)
    {
        if (name != "mon.a")
        {
            await StartClusterAsync("x");
        }

        var before = DateTime.UtcNow.AddSeconds(-1);
        var first = await StartAsync(command);
        Assert.DoesNotContain(Warning, await first.StopAsync("TERM", 0), StringComparison.Ordinal);
        var killed = await StartAsync(command);
        Assert.DoesNotContain(Warning, await killed.StopAsync("KILL", 137), StringComparison.Ordinal);

        var log = await (await StartAsync(command)).StopAsync("INT", 0);

        var warning = Assert.Single(log.Split('\n'), static line => line.Contains(Warning, StringComparison.Ordinal));
        Assert.Contains($"({name}, pid {killed.Id}, mgrp ", warning, StringComparison.Ordinal);
        Assert.InRange(DateTimeOffset.Parse(warning.Split("started at ")[1].Split(')')[0], null).UtcDateTime, before, DateTime.UtcNow);
        Assert.Empty(Directory.GetFiles(_folder, Markers, SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_refused_start_is_no_crash_and_does_not_hide_one()
    {
        const string Mistaken = "mon run --id a --data mon -o mon_data_avail_crit=100";
        await RunAsync(Mistaken, 1);
        var running = await StartAsync(Monitor);
        Assert.DoesNotContain(Warning, await RunAsync(Monitor, 1), StringComparison.Ordinal);
        Assert.DoesNotContain(Warning, await running.StopAsync("KILL", 137), StringComparison.Ordinal);

        Assert.Contains($"pid {running.Id},", await RunAsync(Mistaken, 1), StringComparison.Ordinal);
        Assert.Contains($"pid {running.Id},", await (await StartAsync(Monitor)).StopAsync("TERM", 0), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_start_does_not_create_the_data_directory()
    {
        await RunAsync("mon run --id a --data data", 1);
        await RunAsync(Manager, 1); // It has no key.

        Assert.False(Directory.Exists($"{_folder}/data"));
    }

    [Fact]
    public async Task A_second_manager_with_the_same_ID_and_directory_is_refused_while_the_monitor_is_down()
    {
        await StartClusterAsync("x");
        var first = await StartAsync(Manager);
        await _daemons[0].StopAsync("KILL", 137);

        var refusal = await RunAsync(Manager, 1);

        Assert.Matches($@"mgr\.x is already running in .*/data \(pid {first.Id},", refusal);
        Assert.Single(Directory.GetFiles($"{_folder}/data", Markers));
    }

    [Fact]
    public async Task Managers_that_share_a_directory_report_only_their_own_runs()
    {
        await StartClusterAsync("x", "x.y");
        var other = Manager.Replace("--id x", "--id x.y", StringComparison.Ordinal);
        var killed = await StartAsync(other);
        await killed.StopAsync("KILL", 137);

        Assert.DoesNotContain(Warning, await (await StartAsync(Manager)).StopAsync("TERM", 0), StringComparison.Ordinal);
        Assert.Contains($"(mgr.x.y, pid {killed.Id},", await (await StartAsync(other)).StopAsync("TERM", 0), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "pid 4711, mgrp 0.12.0 (0123456789ab), started at 2027-01-09T06:40:17Z")]
    [InlineData("""{"format":2,"pid":1,"version":"v","started":"s"}""", "no details")]
    [InlineData("", "no details")]
    public async Task The_newest_stored_marker_is_reported_whatever_its_format(string? content, string details)
    {
        content ??= await File.ReadAllTextAsync(RepositoryFolder.File("tests/assets/stores/run-marker-format-1.json"), Token);
        var older = $"{_folder}/mon/mon.a.{new string('0', 32)}.running";
        await File.WriteAllTextAsync(older, """{"format":1,"pid":1,"version":"v","started":"s"}""", Token);
        File.SetLastWriteTimeUtc(older, DateTime.UtcNow.AddHours(-1));
        await File.WriteAllTextAsync($"{_folder}/mon/mon.a.{new string('1', 32)}.running", content, Token);

        var log = await (await StartAsync(Monitor)).StopAsync("TERM", 0);

        Assert.Contains($"{Warning} (mon.a, {details})", log, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles($"{_folder}/mon", Markers));
    }

    [Fact]
    public async Task A_daemon_that_cannot_write_its_marker_keeps_running()
    {
        // The marker's name is then too long for a file. Unlike permissions, that also stops root.
        var id = new string('a', 230);
        await RunAsync($"mon mkfs --id {id} --data data --mon {id}={_address} --keyring k", 0);

        var monitor = await StartAsync($"mon run --id {id} --data data -o mon_data_avail_crit=0");

        Assert.Contains("Cannot update the run marker", await monitor.StopAsync("TERM", 0), StringComparison.Ordinal);
    }

    private async Task StartClusterAsync(params string[] managers)
    {
        await StartAsync(Monitor);
        foreach (var id in managers)
        {
            await RunAsync($"ceph -c ceph.conf auth get-or-create mgr.{id} mon allow~* -o mgr.{id}.key", 0);
        }

        // The monitor keeps running, and its marker must not count as left behind by the daemon under test.
        Array.ForEach(Directory.GetFiles($"{_folder}/mon", Markers), File.Delete);
    }

    private async Task<string> RunAsync(string words, int code)
    {
        var run = await Mgrp.RunAsync(_folder, [.. words.Split(' ').Select(static word => word.Replace('~', ' '))]);
        Assert.True(run.ExitCode == code, run.Everything);
        return run.Everything;
    }

    private async Task<Daemon> StartAsync(string words)
    {
        var daemon = new Daemon(_folder, words);
        _daemons.Add(daemon);
        await daemon.WaitUntilReadyAsync();
        return daemon;
    }

    private sealed class Daemon : IDisposable
    {
        private readonly Socket _notices = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        private readonly ProcessLog _log = new(1000);
        private readonly Process _process;

        public Daemon(string folder, string words)
        {
            var info = Mgrp.StartInfo(folder, words.Split(' '));
            _notices.Bind(new UnixDomainSocketEndPoint(info.Environment["NOTIFY_SOCKET"] = Path.Combine(folder, Path.GetRandomFileName())));
            _process = _log.Start(info, "");
        }

        public int Id => _process.Id;

        public async Task WaitUntilReadyAsync()
        {
            var ready = _notices.ReceiveAsync(new byte[256], Token).AsTask();
            var first = await Task.WhenAny(ready, _process.WaitForExitAsync(Token)).WaitAsync(Eventually.Limit, Token);
            Assert.True(first == ready, $"{_log}");
        }

        /// <returns>Everything that the daemon has printed.</returns>
        public async Task<string> StopAsync(string signal, int code)
        {
            await ToolRun.RunAsync(new ProcessStartInfo("kill", ["-s", signal, $"{Id}"]), Token);
            await _process.WaitForExitAsync(Token).WaitAsync(Eventually.Limit, Token);
            Assert.True(_process.ExitCode == code, $"exit code {_process.ExitCode}\n{_log}");
            return $"{_log}";
        }

        public void Dispose()
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
            _process.Dispose();
            _notices.Dispose();
        }
    }
}
