using MgrPlatform.CephTool;
using MgrPlatform.Cli.Plugins;
using MgrPlatform.Cli.Tests.Packages;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>The module <c>hello</c> requires <c>backups</c>, which is in the next directory.</summary>
public sealed class OtherModulesTests : IDisposable
{
    private readonly PluginFolder _plugin = new(language: null);

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static OtherModulesTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    public OtherModulesTests()
    {
        WriteManifest("hello", """ "requires": {"modules": ["backups >=1"]}, "capabilities": {"remote": ["backups.*"]} """);
        _plugin.Write("module.py", """
            from mgr_module import CLIReadCommand, MgrModule
            class Module(MgrModule):
                @CLIReadCommand("hello call")
                def call(self, method: str = "count"):
                    return 0, f"{self.remote('backups', method)} backups", ""
                @CLIReadCommand("hello send")
                def send(self):
                    return 0, self.remote("backups", "send"), ""
            """);
        WriteManifest("backups", """ "sandbox": {"network": "*"} """);
        _plugin.Write("../backups/module.py", """
            import socket
            from mgr_module import MgrModule
            from mgrp import read_only
            class Module(MgrModule):
                @read_only
                def count(self): return 3
                def wipe(self): return 0
                @read_only
                def send(self):
                    try:
                        socket.socket().close()
                    except OSError:
                        return "offline"
                    raise AssertionError("it has the network")
            """);
    }

    public void Dispose() => _plugin.Dispose();

    [Fact]
    public void Modules_start_after_those_that_they_require_and_the_missing_ones_are_named()
    {
        WriteManifest("backups", """ "requires": {"modules": ["fsstatus", "absent"]} """);

        using var others = Read($"{_plugin.Parent}/backups", "fsstatus");

        Assert.Equal(["fsstatus", "backups"], others.Plugins.Select(static plugin => plugin.Name));
        Assert.Equal(["absent"], others.Missing);
    }

    [Theory]
    [InlineData("backups", "hello requires backups >=1, but the given one has the version '0.9.0'")]
    [InlineData("hello", "the module hello is given twice")]
    [InlineData("absent", "absent does not exist")]
    public void A_module_that_does_not_fit_is_refused(string folder, string message)
    {
        WriteManifest("backups", """ "sandbox": {} """, version: "0.9.0");

        var error = Assert.Throws<CommandLineException>(() => Read($"{_plugin.Parent}/{folder}"));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task A_check_without_the_required_module_prints_notes_and_still_finds_other_faults()
    {
        File.AppendAllText($"{_plugin.Path}/module.py", "\n    @CLIReadCommand('hello zero')\n    def zero(self): return 1 / 0\n");

        var run = await ToolRun.RunMgrpAsync(_plugin.Parent, ["module", "check", "hello", "--osds", "0"]);

        Assert.Contains("note     the required module backups is not loaded; add it with --with", run.Output, StringComparison.Ordinal);
        Assert.Contains("note     command hello call can be checked only with the module backups", run.Output, StringComparison.Ordinal);
        Assert.Contains("mgrp: hello: command hello zero:", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("command hello call", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task A_check_calls_the_given_module_and_keeps_that_offline_too()
    {
        var run = await ToolRun.RunMgrpAsync(_plugin.Parent, ["module", "check", "hello", "--osds", "0", "--with", "backups"]);

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.EndsWith("  ran      command hello call\n  ran      command hello send\n", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("tier", "slow")]
    [Trait("matrix", "full")]
    public async Task An_observed_module_in_a_test_cluster_calls_the_read_only_methods_also_after_a_failover()
    {
        var options = new ClusterOptions { Osds = 0, Observe = true, Modules = { $"{_plugin.Parent}/backups" } };
        await using var cluster = await Cluster.StartAsync(_plugin.Path, options);

        await cluster.FailoverAsync();

        Assert.Equal("3 backups", (await cluster.CephAsync("hello call")).Trim());
        var held = await Assert.ThrowsAsync<ClusterException>(() => cluster.CephAsync("hello call wipe"));
        Assert.Matches(@"observe mode.* the method '\w+' of module '\w+', which is not declared with read_only", held.Message);
    }

    private OtherModules Read(params string[] paths) => new(SinglePlugin.Read(_plugin.Path), paths, TestContext.Current.CancellationToken);

    private void WriteManifest(string name, string fields, string version = "1.0.0") => _plugin.Write(
        $"../{name}/plugin.json", $$"""{"name": "{{name}}", "version": "{{version}}", "language": "python", {{fields}} }""");
}
