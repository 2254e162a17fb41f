using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit;
using static MgrPlatform.Cli.Tests.Plugins.LoadCase;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>Takes each <see cref="LoadCase"/> through check, run, dev, the test cluster, pack and install.</summary>
[Trait("tier", "gate")]
[Collection(TestCollections.DevClusters)]
public sealed class LoadAgreementTests(LoadAgreementTests.Target target) : IClassFixture<LoadAgreementTests.Target>, IDisposable
{
    private static readonly string[] InCi = ["download", "conflict", "nameless"];

    private readonly string _parent = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public static TheoryData<string> CiCases => [.. InCi];

    public static TheoryData<string> OtherCases => [.. All.Select(static row => row.Name).Except(InCi)];

    public void Dispose() => Directory.Delete(_parent, recursive: true);

    [Theory]
    [MemberData(nameof(CiCases))]
    public Task Every_entry_point_gives_the_same_verdict(string name) => CompareAsync(Find(name));

    [Theory]
    [MemberData(nameof(OtherCases))]
    [Trait("matrix", "full")]
    public Task Every_entry_point_gives_the_same_verdict_on_the_other_plugins(string name) => CompareAsync(Find(name));

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_fixture_of_each_SDK_sets_options_before_the_start()
    {
        Require.Runtime("node");
        var folder = Find("download").Write(_parent);
        var python = $$"""
            from mgrp_cluster import Cluster
            with Cluster("{{folder}}", options={"place": "a=b", "word": "sesame"}) as cluster:
                print(cluster.ceph("download ping"))
            """;
        var script = $$"""
            import { Cluster } from '{{SdkDirectory.Of("javascript")}}/lib/testing/cluster.js';
            const cluster = await Cluster.start('.', { options: { place: 'a=b', word: 'sesame' } });
            console.log(await cluster.ceph('download ping'));
            await cluster.close();
            """;

        Expect("Python", true, "pong", await ToolRun.RunAsync(SdkDirectory.Of("python"), "python3", "-B", "-c", python));
        Expect("JavaScript", true, "pong", await ToolRun.RunAsync(folder, "node", "--input-type=module", "-e", script));
        await using var cluster = await Cluster.StartAsync(folder, new() { Options = { ["place"] = "a=b", ["word"] = "sesame" } });
        Assert.Contains("pong", await cluster.CephAsync("download ping"), StringComparison.Ordinal);
    }

    private static LoadCase Find(string name) => All.Single(row => row.Name == name);

    private static void Expect(string tool, bool succeeds, string message, ToolRun run) => Assert.True(
        (run.ExitCode == 0) == succeeds && run.Everything.Contains(message, StringComparison.Ordinal), $"{tool}: {run.Everything}");

    private async Task CompareAsync(LoadCase row)
    {
        string[] plugin = [row.Write(_parent), .. row.Options.Select(static option => $"--option={option}")];
        string[] packing = ["module", "pack", .. plugin, "--version", "1.0.0"];
        var snapshot = RepositoryFolder.File("tests/assets/snapshots/format-1.snapshot");
        var starts = row.Verdict is Outcome.Runs or Outcome.HasErrors;

        var runs = await Task.WhenAll(
            ToolRun.RunMgrpAsync(_parent, ["module", "check", "--skip-handlers", .. plugin]),
            ToolRun.RunMgrpAsync(_parent, packing),
            ToolRun.RunMgrpAsync(_parent, ["run", "--from", snapshot, "--module", .. plugin, row.Name, "ping"]),
            ToolRun.RunMgrpAsync(_parent, ["module", "test-cluster", .. plugin]),
            DevelopAsync(row, plugin));

        Expect("check", row.Verdict == Outcome.Runs, row.Message, runs[0]);
        Expect("pack", row.Verdict is Outcome.Runs or Outcome.CannotRunHere, row.Message, runs[1]);
        Expect("run", starts, row.Message, runs[2]);
        Expect("test-cluster", starts, row.Message, runs[3] with { Output = $"{JsonNode.Parse(runs[3].Output)!["error"]}" });
        Expect("dev", starts, row.Message, runs[4]);

        // A plugin without a valid name or manifest cannot become a package.
        var packed = runs[1].ExitCode == 0 ? runs[1] : await ToolRun.RunMgrpAsync(_parent, [.. packing, "--no-check"]);
        var installed = packed.ExitCode == 0 ? await InstallAsync(row) : packed;
        Expect("install", starts, row.Verdict == Outcome.Runs ? "and runs" : row.Message, installed);
        Assert.False(row.Name is "conflict" or "signature" && installed.Output.Contains("and runs", StringComparison.Ordinal));
    }

    private async Task<ToolRun> InstallAsync(LoadCase row)
    {
        var package = Directory.GetFiles(_parent, "*.mgrp").Single();
        var install = $"module install --url file://{package} --sha256 {Checksum.OfFile(package)}";
        var cluster = target.Cluster;
        try
        {
            if (row.Options.Length > 0)
            {
                await cluster.CephAsync($"{install} --no-enable");
                await cluster.CephAsync($"module secret set {row.Name} word", "sesame");
                await cluster.CephAsync($"config set mgr mgr/{row.Name}/place a=b --force");
            }

            var output = await cluster.CephAsync(install);
            Assert.Contains("pong", await cluster.CephAsync($"{row.Name} ping"), StringComparison.Ordinal);
            return new ToolRun(0, output, "");
        }
        catch (ClusterException error)
        {
            return new ToolRun(1, "", error.Message);
        }
    }

    /// <summary><c>module dev</c> waits for a fix instead of exiting, so its verdict is what it prints before it is ready.</summary>
    private async Task<ToolRun> DevelopAsync(LoadCase row, string[] plugin)
    {
        var start = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), ["module", "dev", .. plugin]);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.Environment["TMPDIR"] = start.WorkingDirectory = Directory.CreateDirectory(Path.Combine(_parent, "d")).FullName;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(3));
        using var dev = Process.Start(start)!;
        var errors = dev.StandardError.ReadToEndAsync(limit.Token);
        var lines = new StringBuilder();
        try
        {
            while (await dev.StandardOutput.ReadLineAsync(limit.Token) is { } line and not "READY")
            {
                lines.AppendLine(line);
            }
        }
        finally
        {
            dev.Kill(entireProcessTree: true);
            await dev.WaitForExitAsync(CancellationToken.None);
        }

        var output = lines.ToString();
        var isRunning = output.Contains($"module {row.Name}: running", StringComparison.Ordinal)
            && !output.Contains("started by force", StringComparison.Ordinal);
        return new ToolRun(isRunning ? 0 : 1, output, await errors);
    }

    /// <summary>The cluster on which the packages are installed.</summary>
    public sealed class Target : IAsyncLifetime
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

        public Cluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            // The fixture starts the first mgrp in the PATH, unless MGRP names one.
            Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");
            Cluster = await Cluster.StartAsync(new LoadCase("resident", Outcome.Runs).Write(_folder.FullName));
        }

        public async ValueTask DisposeAsync()
        {
            await Cluster.DisposeAsync();
            _folder.Delete(recursive: true);
        }
    }
}
