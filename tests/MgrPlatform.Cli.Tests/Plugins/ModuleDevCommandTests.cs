using System.Diagnostics;
using System.Text;
using MgrPlatform.Cli.Scaffold;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>The loop of an author: type a command, save a change, make a mistake.</summary>
[Collection(TestCollections.DevClusters)]
public sealed class ModuleDevCommandTests : IDisposable
{
    private readonly string _folder = Path.Combine(Directory.CreateTempSubdirectory("mgrp-").FullName, "hello");
    private readonly Process _dev;

    public ModuleDevCommandTests()
    {
        PluginScaffold.Write(_folder, "python", SdkDirectory.Of("python"));
        var start = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), "module", "dev", _folder);
        start.RedirectStandardOutput = true;
        start.Environment["TMPDIR"] = Path.GetDirectoryName(_folder); // It is killed, and cannot remove its cluster.
        _dev = Process.Start(start)!;
    }

    public void Dispose()
    {
        if (!_dev.HasExited)
        {
            _dev.Kill(entireProcessTree: true);
            _dev.WaitForExit();
        }

        _dev.Dispose();
        Directory.Delete(Path.GetDirectoryName(_folder)!, recursive: true);
    }

    // One test, because the cluster's start takes most of the time.
    [Fact]
    [Trait("tier", "slow")]
    public async Task An_author_edits_the_module_and_changes_the_cluster_at_the_prompt()
    {
        await UntilAsync("console: type 'mgr module enable rest'");
        await UntilAsync("READY");
        await ConverseAsync(
            ("config set mgr mgr/prometheus/server_port 9299 && config get mgr mgr/prometheus/server_port", "9299"));
        await SaveChangesAsync();
        await AddRouteAsync();
        await AskAboutUpgradesAsync();
        await SetCountersAndDocumentsAsync();
        await SlowAndStopOsdsAsync();
        await ConverseAsync(("failover", "mgr.y is active"), ("hello Zoe", "Hello, Zoe! 2 of 3"));
    }

    private async Task SaveChangesAsync()
    {
        var module = Path.Combine(_folder, "module.py");
        var code = await File.ReadAllTextAsync(module, TestContext.Current.CancellationToken);
        await _dev.StandardInput.WriteLineAsync("hello Ada".AsMemory(), TestContext.Current.CancellationToken);
        await UntilAsync("Hello, Ada!");

        await File.WriteAllTextAsync(
            module, code.Replace("{greeting}, ", "{greeting} again, ", StringComparison.Ordinal), TestContext.Current.CancellationToken);
        await UntilAsync("module hello: reloaded");
        await _dev.StandardInput.WriteLineAsync("hello Bob".AsMemory(), TestContext.Current.CancellationToken);
        await UntilAsync("Hello again, Bob!");

        await File.WriteAllTextAsync(module, code + "def broken(:\n", TestContext.Current.CancellationToken);
        await UntilAsync("module hello: not reloaded: SyntaxError");
        await _dev.StandardInput.WriteLineAsync("hello Eve".AsMemory(), TestContext.Current.CancellationToken);
        await UntilAsync("Hello again, Eve!");
        await File.WriteAllTextAsync(module, code, TestContext.Current.CancellationToken);
        await UntilAsync("module hello: reloaded");
    }

    private async Task AddRouteAsync()
    {
        const string Route = "\n    import mgrp\n\n    @mgrp.route('GET', '/ping')\n    def ping(self, request):\n        return 1\n";
        await File.AppendAllTextAsync(Path.Combine(_folder, "module.py"), Route, TestContext.Current.CancellationToken);

        await UntilAsync("console: https://");
        await UntilAsync("/api/v2/module/hello/routes/ping");
    }

    private Task SlowAndStopOsdsAsync() => ConverseAsync(
        ("osd map fsdata x", "acting (["), ("latency osd.2 slow", "is not a latency"), ("latency mds.m 1", "is not a running OSD"),
        ("stop osd 2", "one word: stop osd.2"), ("help stop", "stop host NAME"), ("help osd pool", "osd pool set-quota"),
        ("latency osd.2 250", "a latency of 250 ms"), ("hold", "paused"), ("stop osd.2", "is stopped"), ("osd stat", "2 up"));

    private async Task SetCountersAndDocumentsAsync()
    {
        var file = Path.Combine(_folder, "..", "df.json");
        await File.WriteAllTextAsync(file, "{\"made\": \"up\",}\r\n", Encoding.Unicode, TestContext.Current.CancellationToken);

        await ConverseAsync(
            ("counter osd.1 osd.nothing 1", "has no counter"), ("counter osd.1 osd.op_w 987654321", "until it is stopped"),
            ("tell osd.1 perf dump", "987654321"), ("document nothing", "unknown document"), ("document df", "total_bytes"),
            ($"document df {file}.gone", "df.json.gone"), ($"document df {file}", "modules read"), ("document df", "\"made\": \"up\""),
            ("document module_features", "secret_args"), ($"document module_metrics {file}", "modules read"),
            ("document module_metrics", "\"made\": \"up\""));
    }

    private Task AskAboutUpgradesAsync() => ConverseAsync(
        ("osd ok-to-upgrade osd.1 16.2.15", "\"all_osds_upgraded\":true"),
        ("osd ok-to-upgrade osd.1 18.2.7", "\"osds_ok_to_upgrade\":[1]"));

    private async Task ConverseAsync(params (string Line, string Reply)[] turns)
    {
        foreach (var (line, reply) in turns)
        {
            await _dev.StandardInput.WriteLineAsync(line.AsMemory(), TestContext.Current.CancellationToken);
            await UntilAsync(reply);
        }
    }

    private async Task UntilAsync(string text)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(1));
        List<string> seen = [];
        while (await _dev.StandardOutput.ReadLineAsync(limit.Token) is { } line)
        {
            seen.Add(line);
            if (line.Contains(text, StringComparison.Ordinal))
            {
                return;
            }
        }

        Assert.Fail($"it ended before '{text}':\n{string.Join('\n', seen)}");
    }
}
