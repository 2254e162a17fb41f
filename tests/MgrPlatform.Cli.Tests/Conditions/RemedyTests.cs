using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Cli.Tests.Manual;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Conditions;

/// <summary>
/// Provokes a message, runs the command that it suggests, and checks that the problem is gone. <see cref="ModuleConditionTests"/> does
/// that for a module that does not run. <c>Modules.Tests/Remedies/README.md</c> lists all remedies and their tests.
/// </summary>
[Trait("tier", "gate")]
[Collection(TestCollections.DevClusters)]
public sealed partial class RemedyTests(ModuleHosts hosts) : IClassFixture<ModuleHosts>
{
    private const string Manager = ModuleHosts.Manager;
    private const string Install = "module install -i NAME-1.0.0.mgrp";
    private const string InstallNext = "module install -i NAME-2.0.0.mgrp";
    private const string DamagedKey = "mgr/.actions/gone/0";
    private const string RequireSandbox = "module trust require-sandbox on";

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
        ["unconfined"] = new([RequireSandbox], Install, Then: null, "is installed") { Fields = "" },
        ["sandbox_off"] = new([RequireSandbox, "config set mgr mgr/NAME/sandbox off --force"], Install, Then: null, "is installed"),
        ["confine"] = new([Install, RequireSandbox], "module reload NAME", Then: null, "") { Fields = "" },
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
    public async Task A_sidecar_accepts_a_required_module_that_is_enabled_in_the_cluster()
    {
        await PackAsync("remote", "1.0.0");
        await hosts.MustAsync(Manager, "module install -i remote-1.0.0.mgrp");

        await ExpectAsync("remote >=1", "whose versions a sidecar cannot read");
        await ExpectAsync("remote", "exit code 0\n");
        await hosts.MustAsync(Manager, "mgr module disable remote");
        await ExpectAsync("remote", "neither installed in this sidecar nor enabled in the cluster");

        async Task ExpectAsync(string requirement, string text)
        {
            await PackAsync("needy", "1.0.0", $$""" "requires": {"modules": ["{{requirement}}"]}, """);
            await Eventually.SeeAsync(
                () => hosts.CephAsync(ModuleHosts.Sidecar, "module install -i needy-1.0.0.mgrp --dry-run"),
                reply => reply.Contains(text, StringComparison.Ordinal),
                text,
                Token);
        }
    }

    [Fact]
    public async Task A_sidecar_prints_the_CA_of_its_REST_API()
    {
        await hosts.MustAsync(ModuleHosts.Sidecar, "mgr module enable rest");

        await UntilAsync(ModuleHosts.Sidecar, "rest cert show", "-----BEGIN CERTIFICATE-----");
    }

    [Fact]
    public async Task A_sidecar_uses_the_capabilities_that_it_has_suggested_without_a_restart()
    {
        await PackAsync("caps", "1.0.0");
        await ShellAsync("ceph auth get-or-create client.side mon 'allow r' mgr 'allow r' -o side.keyring");
        string[] arguments = ["sidecar", "--dir", "side", "-c", $"{Manager}/ceph.conf", "--id", "side", "-k", "side.keyring", "--act"];
        await using var sidecar = StartMgrp(arguments);
        await sidecar.ExpectLineAsync("READY", Token);
        await hosts.MustAsync("side", "module install -i caps-1.0.0.mgrp");

        var denial = await hosts.CephAsync("side", "caps send");
        await ShellAsync(Assert.Single(denial.Split('\n'), static line => line.StartsWith("  ceph auth caps", StringComparison.Ordinal)));

        await hosts.MustAsync("side", "caps send");
        await hosts.MustAsync("side", "caps send");
        Assert.Contains("noout", await hosts.CephAsync(Manager, "osd dump"), StringComparison.Ordinal);
        await sidecar.StopAsync(Token);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task An_option_that_the_managers_own_section_overrides_is_set_after_the_suggested_removal()
    {
        const string Command = "module install -i own-1.0.0.mgrp --option color=blue";
        await PackAsync("own", "1.0.0");
        var stat = await ToolRun.RunMgrpAsync(hosts.Folder, "ceph", "--dir", Manager, "mgr", "stat");
        await hosts.MustAsync(Manager, $"config set mgr.{JsonNode.Parse(stat.Output)!["active_name"]} mgr/own/color green --force");

        await FollowAsync(await hosts.CephAsync(Manager, Command), file: "");

        await hosts.MustAsync(Manager, Command);
        await UntilAsync(Manager, "own show", "blue");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_damaged_record_is_removed_from_the_monitors()
    {
        await hosts.MustAsync(Manager, $"config-key set {DamagedKey} damaged");

        await FollowRecordRemedyAsync(Manager);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_damaged_record_is_removed_from_the_store_of_a_sidecar()
    {
        // A sidecar has no command that sets a key, so the test writes a store of format 1 before the sidecar starts.
        const string Entry = $"key/{DamagedKey}";
        var store = Path.Combine(hosts.Folder, "damaged", "sidecar.store");
        Directory.CreateDirectory(store, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var file = Path.Combine(store, $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Entry)))}.entry");
        await File.WriteAllTextAsync(file, $$"""{"key": "{{Entry}}", "value": "{{Convert.ToBase64String("damaged"u8)}}"}""", Token);
        await using var sidecar = StartMgrp("sidecar", "--dir", "damaged", "-c", $"{Manager}/ceph.conf");
        await sidecar.ExpectLineAsync("READY", Token);

        await FollowRecordRemedyAsync("damaged");
        await sidecar.StopAsync(Token);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_directory_is_packed_signed_and_trusted_with_the_suggested_commands()
    {
        const string Package = "signed-1.0.0.mgrp";
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await File.WriteAllTextAsync(Path.Combine(hosts.Folder, "private.pem"), key.ExportPkcs8PrivateKeyPem(), Token);
        await File.WriteAllTextAsync(Path.Combine(hosts.Folder, "public.pem"), key.ExportSubjectPublicKeyInfoPem(), Token);
        await PackAsync("signed", "1.0.0");
        await File.WriteAllTextAsync(Path.Combine(hosts.Folder, Package), "This is not an archive.", Token);
        Task<string> InstallAsync() => hosts.CephAsync(Manager, $"module install -i {Package}");
        await hosts.MustAsync(Manager, "module trust require on");
        try
        {
            await FollowToolAsync(await InstallAsync(), ("FOLDER", "sources/signed"));
            await FollowToolAsync(await InstallAsync(), ("FILE", Package), ("KEY", "private.pem"));
            await FollowAsync(await InstallAsync(), "public.pem", start: "If you trust");

            Assert.Contains("signed by NAME", await InstallAsync(), StringComparison.Ordinal);
        }
        finally
        {
            await hosts.MustAsync(Manager, "module trust require off");
        }
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task An_index_with_a_wrong_version_or_an_invalid_name_works_after_it_is_recreated()
    {
        await PackAsync("listed", "1.0.0");
        var folder = Directory.CreateDirectory(Path.Combine(hosts.Folder, "index")).FullName;
        var index = Path.Combine(folder, "index.json");
        File.Move(Path.Combine(hosts.Folder, "listed-1.0.0.mgrp"), Path.Combine(folder, "listed-1.0.0.mgrp"));
        await ToolRun.RunMgrpAsync(hosts.Folder, "module", "index", folder);
        await hosts.MustAsync(Manager, $"module index set {index}");
        var intact = await File.ReadAllTextAsync(index, Token);

        foreach (var (right, wrong) in new[] { ("\"1.0.0\"", "\"1.0.1\""), ("\"listed\"", "\"Not a name\"") })
        {
            await File.WriteAllTextAsync(index, intact.Replace(right, wrong, StringComparison.Ordinal), Token);

            await FollowToolAsync(await hosts.CephAsync(Manager, "module install listed"), ("FOLDER", folder));

            await hosts.MustAsync(Manager, "module install listed");
        }
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_change_that_run_has_held_back_is_sent_with_the_suggested_flag()
    {
        await PackAsync("once", "1.0.0");
        await hosts.MustAsync(Manager, "osd unset noout");
        string[] arguments = ["-c", $"{Manager}/ceph.conf", "--module", "sources/once", "once", "send"];
        var held = await ToolRun.RunMgrpAsync(hosts.Folder, ["run", .. arguments]);
        Assert.DoesNotContain("noout", await hosts.CephAsync(Manager, "osd dump"), StringComparison.Ordinal);

        var sent = await ToolRun.RunMgrpAsync(hosts.Folder, [.. ToolWords(held.Everything), .. arguments]);

        Assert.True(sent.ExitCode == 0, sent.Everything);
        Assert.Contains("noout", await hosts.CephAsync(Manager, "osd dump"), StringComparison.Ordinal);
        await hosts.MustAsync(Manager, "osd unset noout");
    }

    [GeneratedRegex("'mgrp ((?:module|run) [^']+)'")]
    private static partial Regex ToolSuggestion();

    private static string[] ToolWords(string message)
    {
        var suggested = ToolSuggestion().Match(message);
        Assert.True(suggested.Success, message);
        return suggested.Groups[1].Value.Split(' ');
    }

    private RunningCommand StartMgrp(params string[] arguments)
    {
        var start = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), arguments);
        start.WorkingDirectory = hosts.Folder;
        return new RunningCommand(start);
    }

    private async Task FollowRecordRemedyAsync(string host)
    {
        const string Problem = $"{DamagedKey} is damaged";
        await FollowAsync(await UntilAsync(host, "health detail", Problem), file: "", start: Problem);
        await Eventually.SeeAsync(
            () => hosts.CephAsync(host, "health detail"),
            static health => health.Contains("HEALTH_", StringComparison.Ordinal) && !health.Contains(Problem, StringComparison.Ordinal),
            "the check is cleared",
            Token);
    }

    private async Task FollowToolAsync(string message, params (string Placeholder, string Value)[] values)
    {
        var words = ToolWords(message).Select(word => Array.Find(values, value => value.Placeholder == word).Value ?? word);
        var run = await ToolRun.RunMgrpAsync(hosts.Folder, [.. words]);
        Assert.True(run.ExitCode == 0, $"{message}: {run.Everything}");
    }

    [GeneratedRegex("'((?:mgrp )?ceph [^']+)'")]
    private static partial Regex Suggestion();

    /// <param name="start">The text after which the suggestion comes, if the message has several.</param>
    private Task FollowAsync(string message, string file, string start = "")
    {
        Assert.Contains(start, message, StringComparison.Ordinal);
        var suggested = Suggestion().Match(message, message.IndexOf(start, StringComparison.Ordinal));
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
        await File.WriteAllTextAsync(Path.Combine(folder, "plugin.json"), manifest, Token);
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
