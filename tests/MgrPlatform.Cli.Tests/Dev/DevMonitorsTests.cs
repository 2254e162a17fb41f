using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.Tests.Dev;

/// <summary>The whole program with three monitors: a quorum and two managers in one process, asked over messenger v2.</summary>
[Trait("tier", "slow")]
public sealed class DevMonitorsTests : IAsyncDisposable
{
    private const string CephCli = "/usr/bin/ceph";
    private static readonly string Mgrp = Path.Combine(AppContext.BaseDirectory, "mgrp.dll");
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
    private Process? _dev;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Conf => Path.Combine(_folder, ".mgrp", "ceph.conf");

    public async ValueTask DisposeAsync()
    {
        if (_dev is { HasExited: false })
        {
            _dev.Kill(entireProcessTree: true);
            await _dev.WaitForExitAsync(CancellationToken.None);
        }

        _dev?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Three_monitors_and_two_managers_serve_clients_and_keep_their_state_across_a_restart()
    {
        var printed = await StartAsync();
        Assert.Contains(printed, static line => line.Contains("module fsstatus: running", StringComparison.Ordinal));
        Assert.Contains("  mgrp ceph -s", printed);
        foreach (var file in new[] { "ceph.conf", "ceph.client.admin.keyring", "ceph.mon.keyring" })
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(_folder, ".mgrp", file)));
        }

        await using (var client = await ConnectAsync())
        {
            var status = await AskAsync(client, """{"prefix":"status"}""");
            Assert.Contains("mon: 3 daemons, quorum a,b,c", status, StringComparison.Ordinal);
            Assert.Contains("standbys: ", status, StringComparison.Ordinal);
            await AskAsync(client, """{"prefix":"config-key set","key":"kept","val":"over a restart"}""");
        }

        var modules = await RunAsync("ceph", "module", "ls");
        Assert.True(modules.ExitCode == 0, modules.Everything);
        Assert.Contains("fsstatus    python      running", modules.Output, StringComparison.Ordinal);

        await SeeStorageFailAndHealAsync();

        var second = await RunAsync("dev", "--mons", "3");
        Assert.Equal(ExitCode.Failure, second.ExitCode);
        Assert.Contains("a cluster is already running in", second.Error, StringComparison.Ordinal);

        await InterruptAsync();
        Assert.False(File.Exists(Path.Combine(_folder, ".mgrp", "cluster.json")));
        var other = await RunAsync("dev", "--mons", "1");
        Assert.Contains("was created with --mons 3", other.Error, StringComparison.Ordinal);

        Assert.Contains(await StartAsync(isKept: true), static line => line.Contains("existing stores", StringComparison.Ordinal));
        await using (var client = await ConnectAsync())
        {
            Assert.Equal("over a restart", await AskAsync(client, """{"prefix":"config-key get","key":"kept"}"""));
        }

        await RunCephCliAsync();
        await InterruptAsync();
    }

    [Fact]
    public async Task A_port_in_use_is_reported_in_one_line()
    {
        using var taken = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        taken.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        taken.Listen();
        Directory.CreateDirectory(Path.Combine(_folder, ".mgrp"));
        await File.WriteAllTextAsync(
            Conf, $"[global]\nfsid = {Guid.NewGuid()}\nmon_host = v2:127.0.0.1:{((IPEndPoint)taken.LocalEndPoint!).Port}\n", Token);

        var run = await RunAsync("dev", "--mons", "1");

        Assert.Equal(ExitCode.Failure, run.ExitCode);
        Assert.Contains("is in use", Assert.Single(run.Error.TrimEnd().Split('\n')), StringComparison.Ordinal);
    }

    /// <summary>The recorded OSDs are daemons of the cluster: what one does shows in what the monitors tell.</summary>
    private async Task SeeStorageFailAndHealAsync()
    {
        await using var client = await ConnectAsync();
        await UntilAsync(client, "osd: 3 osds: 3 up", "mds: 1/1 daemons up, 1 standby", "25 active+clean", "op/s wr");
        Assert.Contains("osd.2  ", await AskAsync(client, """{"prefix":"osd tree"}"""), StringComparison.Ordinal);
        await Eventually.SeeAsync(
            () => RunAsync("ceph", "fs", "status"),
            static status => status.Output.StartsWith("cephfs - 3 clients", StringComparison.Ordinal),
            "the metadata server has told of its clients",
            Token);
        var told = await RunAsync("ceph", "tell", "osd.1", "version");
        Assert.Contains("16.2.15", told.Output, StringComparison.Ordinal);

        await _dev!.StandardInput.WriteLineAsync("stop osd.2");
        await UntilAsync(client, "3 osds: 2 up", "active+undersized+degraded", "objects degraded");
        await _dev.StandardInput.WriteLineAsync("start osd.2");
        await UntilAsync(client, "3 osds: 3 up", "25 active+clean", "HEALTH_OK");

        foreach (var (daemon, shown) in ((string, string)[])[("mgr.y", "standbys: "), ("mon.b", "quorum a,b,c")])
        {
            await _dev.StandardInput.WriteLineAsync($"stop {daemon}");
            await Eventually.SeeAsync(
                () => AskAsync(client, """{"prefix":"status"}"""),
                status => !status.Contains(shown, StringComparison.Ordinal), $"{daemon} is away", Token);
            await _dev.StandardInput.WriteLineAsync($"start {daemon}");
            await UntilAsync(client, shown);
        }

        await _dev.StandardInput.WriteLineAsync("config-key set 'typed here' \"two words\"");
        await Eventually.SeeAsync(
            () => client.Monitors.CommandAsync("""{"prefix":"config-key get","key":"typed here"}""", default, Limit, Token),
            static reply => reply.OutputText == "two words", "what was typed has arrived", Token);

        await AskAsync(client, """{"prefix":"osd down","ids":["1"]}""");
        await Eventually.SeeAsync( // It may be back before anybody has looked; the map remembers.
            () => AskAsync(client, """{"prefix":"osd dump","format":"json"}"""),
            static dump =>
            {
                var osd = JsonNode.Parse(dump)!["osds"]![1]!;
                return (int)osd["up"]! == 1 && (int)osd["down_at"]! > 0 && (int)osd["up_from"]! > (int)osd["down_at"]!;
            },
            "osd.1 was down and is up again",
            Token);
    }

    private static Task<string> UntilAsync(ClusterClient client, params string[] expected) => Eventually.SeeAsync(
        () => AskAsync(client, """{"prefix":"status"}"""),
        status => expected.All(part => status.Contains(part, StringComparison.Ordinal)),
        string.Join(", ", expected),
        Token);

    private static async Task<string> AskAsync(ClusterClient client, string command)
    {
        var reply = await client.Monitors.CommandAsync(command, default, Limit, Token);
        Assert.True(reply.IsSuccess, $"{command}: {reply.Code} {reply.Status}");
        return reply.OutputText;
    }

    /// <summary>Runs last, because without Ceph's CLI the test stops here and reports that.</summary>
    private async Task RunCephCliAsync()
    {
        if (!File.Exists(CephCli))
        {
            await InterruptAsync();
            Assert.False(Environment.GetEnvironmentVariable("CI") == "true", $"CI has no {CephCli}");
            Assert.Skip($"{CephCli} is not installed");
        }

        var official = await ToolRun.RunAsync(_folder, CephCli, "-c", Conf, "--connect-timeout", "60", "-s");
        Assert.True(official.ExitCode == 0, official.Everything);
        Assert.Contains("quorum a,b,c", official.Output, StringComparison.Ordinal);
    }

    private Task<ToolRun> RunAsync(params string[] arguments) => ToolRun.RunMgrpAsync(_folder, arguments);

    private Task<ClusterClient> ConnectAsync() => ClusterClient.ConnectAsync(
        CephConfiguration.Load(new CephConfigurationSource { Path = Conf }), Limit, NullLoggerFactory.Instance, Token);

    private async Task InterruptAsync()
    {
        Assert.Equal(0, (await ToolRun.RunAsync(_folder, "kill", "-INT", $"{_dev!.Id}")).ExitCode);
        await _dev.WaitForExitAsync(Token).WaitAsync(Limit, Token);
        Assert.Equal(0, _dev.ExitCode);
        _dev.Dispose();
        _dev = null;
    }

    /// <param name="isKept">Without the number of monitors: the folder knows it.</param>
    private async Task<List<string>> StartAsync(bool isKept = false)
    {
        string[] monitors = isKept ? [] : ["--mons", "3"];
        var info = MgrpProgram.StartInfo(Mgrp, ["dev", .. monitors]);
        info.WorkingDirectory = _folder;
        info.RedirectStandardOutput = true;
        _dev = Process.Start(info)!;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        limit.CancelAfter(Limit);
        List<string> printed = [];
        while (await _dev.StandardOutput.ReadLineAsync(limit.Token) is { } line)
        {
            printed.Add(line);
            if (line == "READY")
            {
                return printed;
            }
        }

        throw new InvalidOperationException("it ended before READY:\n" + string.Join('\n', printed));
    }
}
