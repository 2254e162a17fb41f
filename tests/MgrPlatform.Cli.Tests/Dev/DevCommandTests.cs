using System.Diagnostics;

namespace MgrPlatform.Cli.Tests.Dev;

/// <summary>The whole program: a cluster in the foreground, asked from beside.</summary>
[Collection(TestCollections.DevClusters)]
public sealed class DevCommandTests : IAsyncDisposable
{
    private static readonly string Mgrp = Path.Combine(AppContext.BaseDirectory, "mgrp.dll");
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
    private Process? _dev;

    public async ValueTask DisposeAsync()
    {
        if (_dev is { HasExited: false })
        {
            _dev.Kill(entireProcessTree: true);
            await _dev.WaitForExitAsync();
        }

        _dev?.Dispose();
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task Dev_prints_READY_and_hints_refuses_a_second_instance_and_exits_on_interrupt()
    {
        var printed = await StartAsync();

        Assert.Contains(printed, line => line.Contains("module fsstatus: running", StringComparison.Ordinal));
        Assert.Contains(printed, line => line.StartsWith("mon.a: in quorum", StringComparison.Ordinal));
        Assert.Contains("mgr.y: standby", printed);
        Assert.Contains("  mgrp ceph fs status", printed);
        Assert.Contains(
            "\"socket\"",
            await File.ReadAllTextAsync(Path.Combine(_folder, ".mgrp", "cluster.json"), TestContext.Current.CancellationToken),
            StringComparison.Ordinal);

        var status = await RunAsync("ceph", "fs", "status");
        Assert.Equal(0, status.ExitCode);
        Assert.StartsWith("cephfs - ", status.Output, StringComparison.Ordinal);
        var daemons = await RunAsync("ceph", "-s");
        Assert.Contains("mon: 1 daemons, quorum a", daemons.Output, StringComparison.Ordinal);
        Assert.Contains("osd: 3 osds: 3 up", daemons.Output, StringComparison.Ordinal);

        var daemon = await RunAsync("ceph", "daemon", "mgr.x", "version");
        Assert.True(daemon.ExitCode == 0, daemon.Everything);
        Assert.Contains("16.2.15", daemon.Output, StringComparison.Ordinal);

        Assert.Equal(daemon.Output, (await RunAsync("ceph", "tell", "mgr.x", "version")).Output);

        Assert.Equal(0, (await RunAsync("ceph", "tell", "mgr.x", "config", "set", "debug_mgr", "20")).ExitCode);
        Assert.Equal("20/20\n", (await RunAsync("ceph", "config", "show", "mgr.x", "debug_mgr")).Output);

        var standby = await RunAsync("ceph", "daemon", "mgr.y", "module", "ls");
        Assert.Equal("Error EAGAIN: mgr.y is a standby; send the command to the active manager, mgr.x\n", standby.Error);

        var active = await RunAsync("ceph", "mgr", "dump", "-f", "scriban={{active_name}} {{active_gid}}");
        var twin = await RunAsync("mgr", "run", "--id", "x", "-c", ".mgrp/ceph.conf");
        Assert.Contains("another daemon is listening on", twin.Error, StringComparison.Ordinal);
        Assert.Equal(active.Output, (await RunAsync("ceph", "mgr", "dump", "-f", "scriban={{active_name}} {{active_gid}}")).Output);

        var second = await RunAsync("dev");
        Assert.Equal(1, second.ExitCode);
        Assert.Contains("a cluster is already running in", second.Error, StringComparison.Ordinal);

        Assert.Equal(0, (await ToolRun.RunAsync(_folder, "sh", "-c", $"kill -INT {_dev!.Id}")).ExitCode);
        await _dev.WaitForExitAsync(TestContext.Current.CancellationToken).WaitAsync(Limit, TestContext.Current.CancellationToken);
        Assert.Equal(0, _dev.ExitCode);
        Assert.False(File.Exists(Path.Combine(_folder, ".mgrp", "mgr.x.asok")));
        Assert.False(File.Exists(Path.Combine(_folder, ".mgrp", "cluster.json")));
    }

    [Theory]
    [InlineData("--mons", "0", "--mons must be 1 to 7")]
    [InlineData("--mgrs", "6", "--mgrs must be 1 to 5")]
    [InlineData("--osds", "3001", "--osds must be 0 to 3000")]
    [InlineData("--pgs", "1000", "--pgs must be a power of two")]
    [InlineData("--from", "/no/such.snapshot", "/no/such.snapshot")]
    [InlineData("--db-size", "300G", "--db-size needs --osds")]
    [InlineData("--backfill-speed", "fast", "is not a backfill speed")]
    [InlineData("--osds", "many", "mgrp: Cannot parse argument 'many' for option '--osds'; see 'mgrp dev --help'")]
    [InlineData("--dir", "/proc/here", "choose a writable --dir")]
    [InlineData("--plugin-path", "/no/such/folder", "--plugin-path takes a plugin")]
    public async Task An_invalid_option_value_fails_with_a_one_line_error(string option, string value, string told)
    {
        var run = await RunAsync("dev", option, value);

        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains(told, Assert.Single(run.Error.TrimEnd().Split('\n')), StringComparison.Ordinal);
    }

    private async Task<List<string>> StartAsync()
    {
        var info = MgrpProgram.StartInfo(Mgrp, "dev");
        info.WorkingDirectory = _folder;
        info.RedirectStandardOutput = true;
        _dev = Process.Start(info)!;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(Limit);
        List<string> printed = [];
        while (await _dev.StandardOutput.ReadLineAsync(limit.Token) is { } line)
        {
            printed.Add(line);
            if (line.StartsWith("READY", StringComparison.Ordinal))
            {
                return printed;
            }
        }

        throw new InvalidOperationException("it ended before READY:\n" + string.Join('\n', printed));
    }

    private Task<ToolRun> RunAsync(params string[] arguments) => ToolRun.RunMgrpAsync(_folder, arguments);
}
