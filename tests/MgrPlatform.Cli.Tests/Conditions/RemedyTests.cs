using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Cli.Tests.Manual;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Conditions;

/// <summary>
/// Provokes a message, runs the command that it suggests, and checks that the problem is gone. <see cref="ModuleConditionTests"/> does
/// that for a module that does not run.
/// </summary>
[Trait("tier", "slow")]
[Collection(TestCollections.DevClusters)]
public sealed partial class RemedyTests(ModuleHosts hosts) : IClassFixture<ModuleHosts>
{
    private const string Manager = ModuleHosts.Manager;
    private const string Install = "module install -i NAME-1.0.0.mgrp";
    private const string InstallNext = "module install -i NAME-2.0.0.mgrp";

    private const string Code = """
        from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule, Option
        from mgrp import route
        class Module(MgrModule):
            MODULE_OPTIONS = [Option("color", default="red", runtime=True), Option("token", secret=True, runtime=True)]
            @CLIReadCommand("NAME show")
            def show(self):
                return 0, f"{self.get_module_option('color')} {self.get_module_option('token') == 'blue'}", ""
            @CLIWriteCommand("NAME send")
            def send(self):
                return self.mon_command({"prefix": "osd set", "key": "noout"})
            @route("GET", "/ping")
            def ping(self):
                return "pong"
        """;

    private static readonly Dictionary<string, Remedy> Remedies = new()
    {
        ["installed"] = new([Install], InstallNext, "module info NAME", "\"version\": \"2.0.0\"") { File = "NAME-2.0.0.mgrp" },
        ["not_enabled"] = new([], $"{Install} --no-enable", "NAME show", "red"),
        ["purge"] = new([Install], "module purge NAME --yes-i-really-mean-it", Then: null, ""),
        ["other_value"] = new([Install], $"{Install} --option color=blue", Then: null, "installed already"),
        ["not_secret"] = new([Install], "module secret set NAME color -i value", "NAME show", "blue"),
        ["secret"] = new([Install], "module upgrade NAME -i NAME-2.0.0.mgrp --option token=blue", "NAME show", "True"),
        ["required"] = new(["mgr module disable webhook"], Install, Then: null, "is installed")
        {
            Fields = """ "requires": {"modules": ["webhook"]}, """,
        },
        ["unconfined"] = new(["module trust require-sandbox on"], Install, Then: null, "is installed") { Fields = "" },
    };

    public static TheoryData<string, string> Cases =>
        [.. from host in new[] { Manager, ModuleHosts.Sidecar } from name in Remedies.Keys select (host, name)];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Trait("matrix", "full")]
    [MemberData(nameof(Cases))]
    public async Task The_suggested_command_solves_the_problem(string host, string name)
    {
        var (remedy, module) = (Remedies[name], $"{host}_{name}");
        string Named(string text) => text.Replace("NAME", module, StringComparison.Ordinal);
        await PackAsync(module, "1.0.0", remedy.Fields);
        await (remedy.Provoke.Contains("2.0.0", StringComparison.Ordinal) ? PackAsync(module, "2.0.0", remedy.Fields) : Task.CompletedTask);
        await File.WriteAllTextAsync(Path.Combine(hosts.Folder, "value"), "blue", Token);
        foreach (var command in remedy.Arrange)
        {
            await hosts.MustAsync(host, Named(command));
        }

        try
        {
            await FollowAsync(await hosts.CephAsync(host, Named(remedy.Provoke)), Named(remedy.File));

            await UntilAsync(host, Named(remedy.Then ?? remedy.Provoke), remedy.Expected);
        }
        finally
        {
            await hosts.MustAsync(host, "module trust require-sandbox off");
        }
    }

    [Fact]
    public async Task An_installation_reports_how_to_enable_rest_and_then_the_url_of_the_routes()
    {
        await PackAsync("api", "1.0.0");
        await hosts.MustAsync(Manager, "mgr module disable rest");
        await UntilAsync(Manager, "module info rest", "\"state\": \"disabled\"");

        var install = await ToolRun.RunMgrpAsync(hosts.Folder, "ceph", "--dir", Manager, "module", "install", "-i", "api-1.0.0.mgrp");
        Assert.DoesNotContain("rest", install.Output, StringComparison.Ordinal);
        Assert.Contains("'ceph mgr module enable rest'", await hosts.CephAsync(Manager, "module info api"), StringComparison.Ordinal);
        await FollowAsync(install.Error, file: "");

        var info = await UntilAsync(Manager, "module info api -f json", "\"routes_url\":\"https");
        var url = $"{JsonNode.Parse(info[info.IndexOf('{', StringComparison.Ordinal)..])!["routes_url"]}";
        Assert.Equal("pong", await hosts.GetAsync($"{url}/ping"));
        Assert.Contains(url, await hosts.CephAsync(Manager, "module info api -f plain"), StringComparison.Ordinal);
        Assert.Contains(url, await hosts.CephAsync(Manager, "module install -i api-1.0.0.mgrp"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_sidecar_uses_the_capabilities_that_it_has_suggested_without_a_restart()
    {
        await PackAsync("caps", "1.0.0");
        await ShellAsync("ceph auth get-or-create client.side mon 'allow r' mgr 'allow r' -o side.keyring");
        string[] arguments = ["sidecar", "--dir", "side", "-c", $"{Manager}/ceph.conf", "--id", "side", "-k", "side.keyring", "--act"];
        var start = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), arguments);
        start.WorkingDirectory = hosts.Folder;
        await using var sidecar = new RunningCommand(start);
        await sidecar.ExpectLineAsync("READY", Token);
        await hosts.MustAsync("side", "module install -i caps-1.0.0.mgrp");

        var denial = await hosts.CephAsync("side", "caps send");
        await ShellAsync(Assert.Single(denial.Split('\n'), static line => line.StartsWith("  ceph auth caps", StringComparison.Ordinal)));

        await hosts.MustAsync("side", "caps send");
        await hosts.MustAsync("side", "caps send");
        Assert.Contains("noout", await hosts.CephAsync(Manager, "osd dump"), StringComparison.Ordinal);
        await sidecar.StopAsync(Token);
    }

    [GeneratedRegex("'((?:mgrp )?ceph [^']+)'")]
    private static partial Regex Suggestion();

    private Task FollowAsync(string message, string file)
    {
        var suggested = Suggestion().Match(message);
        Assert.True(suggested.Success, message);
        var line = suggested.Groups[1].Value;
        return ShellAsync(line.Replace("FILE", file, StringComparison.Ordinal).Replace("VALUE", "blue", StringComparison.Ordinal));
    }

    /// <summary>Runs a line as it was printed. A plain <c>ceph</c> reaches the cluster, and not the sidecar.</summary>
    private async Task ShellAsync(string line)
    {
        var words = Cli.Dev.TypedLine.Words(line.Trim());
        string[] target = words is ["--dir", ..] ? [] : ["--dir", Manager];
        var run = await ToolRun.RunMgrpAsync(hosts.Folder, ["ceph", .. target, .. words]);
        Assert.True(run.ExitCode == 0, $"{line}: {run.Everything}");
    }

    private Task<string> UntilAsync(string host, string command, string text) => Eventually.SeeAsync(
        () => hosts.CephAsync(host, command),
        reply => reply.StartsWith("exit code 0\n", StringComparison.Ordinal) && reply.Contains(text, StringComparison.Ordinal),
        $"'{command}' succeeds with '{text}'",
        Token);

    private async Task PackAsync(string module, string version, string fields = Remedy.Sandbox)
    {
        var folder = Directory.CreateDirectory(Path.Combine(hosts.Folder, "sources", module)).FullName;
        var manifest = $$"""
            {"name": "{{module}}", "version": "{{version}}", "language": "python", {{fields}} "capabilities": {"commands": ["osd set"]} }
            """;
        await File.WriteAllTextAsync(Path.Combine(folder, "plugin.json"), TestManifest.WithLevel(manifest), Token);
        await File.WriteAllTextAsync(Path.Combine(folder, "module.py"), Code.Replace("NAME", module, StringComparison.Ordinal), Token);
        var pack = await ToolRun.RunMgrpAsync(hosts.Folder, "module", "pack", folder, "--no-check");
        Assert.True(pack.ExitCode == 0, pack.Everything);
    }

    /// <param name="Provoke">The command whose reply suggests the remedy.</param>
    /// <param name="Then">The command that must succeed after the remedy; null for <paramref name="Provoke"/>.</param>
    /// <param name="Expected">A part of that command's reply.</param>
    private sealed record Remedy(string[] Arrange, string Provoke, string? Then, string Expected)
    {
        public const string Sandbox = """ "sandbox": {}, """;

        /// <summary>More fields of the manifest.</summary>
        public string Fields { get; init; } = Sandbox;

        /// <summary>What the operator types for <c>FILE</c>.</summary>
        public string File { get; init; } = "value";
    }
}
