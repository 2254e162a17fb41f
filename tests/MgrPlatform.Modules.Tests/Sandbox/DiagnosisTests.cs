using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.Modules.Runs.Sandbox.Kernel;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Sandbox;

/// <summary>An error that the sandbox caused names the line to add to the manifest.</summary>
public sealed class DiagnosisTests
{
    private const string Place = "to \"sandbox\" in plugin.json";

    [Theory]
    [InlineData("python")]
    [InlineData("node")]
    public Task A_failed_command_names_the_grant(string runtime) => CheckAsync(runtime);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("jint")]
    [InlineData("dotnet")]
    public Task A_failed_command_names_the_grant_on_additional_runtimes(string runtime) => CheckAsync(runtime);

    [Theory]
    [InlineData("open('FILE')")]
    [InlineData("class Module(MgrModule):\n    def serve(self):\n        open('FILE')")]
    public async Task A_failure_to_load_or_to_serve_names_the_grant(string code)
    {
        var file = RepositoryFolder.File("LICENSE");
        await using var probe = await ProbeHost.CreateAsync("python", prepare: (plugins, _) => TestModuleHost.WriteFile(
            plugins, "probe_py", "module.py", $"from mgr_module import MgrModule\n{code.Replace("FILE", file, StringComparison.Ordinal)}"));

        var status = await probe.Test.UntilAsync(probe.Name, static status => status.LastError.Length > 0, "failed");

        Assert.Contains($$"""add "files": {"read": ["{{file}}"]} {{Place}}""", status.LastError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_syntax_error_in_javascript_is_located_without_a_second_process()
    {
        await using var probe = await ProbeHost.CreateAsync(
            "node", prepare: static (plugins, _) => TestModuleHost.WriteFile(plugins, "probe_js", "index.mjs", "\n\nconst = 1;\n"));

        var status = await probe.Test.UntilAsync(probe.Name, static status => status.State == ModuleState.Failed, "failed");

        Assert.Contains("index.mjs, line 3", status.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_that_exits_with_a_denial_names_the_grant()
    {
        using var folder = new Catalog.PluginFolder();
        folder.Write("a name with spaces", "");
        var file = folder.At("a name with spaces");
        await using var probe = await ProbeHost.CreateAsync("python", change: manifest =>
        {
            manifest.Remove("language");
            manifest["command"] = new JsonArray("cat", file);
        });

        var status = await probe.Test.UntilAsync(probe.Name, static status => status.State == ModuleState.Backoff, "failed");

        Assert.Contains($$"""add "files": {"read": ["{{file}}"]} {{Place}}""", status.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_denial_that_the_module_only_logs_is_counted_and_explained_once()
    {
        await using var probe = await ProbeHost.StartAsync("python");
        var file = probe.CreateFile("settings");

        await probe.DoAsync("log", file);
        await probe.DoAsync("log", file);

        var status = await probe.Test.UntilAsync(probe.Name, static status => status.Denied == 2, "denied twice");
        Assert.Equal($"open {file}", status.LastDenial);
        Assert.Single(probe.Test.Logs(probe.Name).Split('\n'), static line => line.Contains(Place, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("socket.gaierror: [Errno -3] Temporary failure in name resolution\nAddress: example.org:443", "[443]")]
    [InlineData("Error: getaddrinfo EAI_AGAIN example.org", "[PORT]")]
    [InlineData("HttpRequestException: Resource temporarily unavailable (example.org:443)\n"
        + "SocketException (11): Resource temporarily unavailable", "[443]")]
    public void A_failed_name_lookup_is_blamed_on_a_sandbox_without_a_network(string text, string ports)
    {
        Assert.Equal($$"""
            "network": {"connect": {{ports}}}
            """, Find(text, PluginSandbox.Strictest)?.Grant);
        Assert.Null(Find(text, new PluginSandbox { Connect = SandboxPorts.Any }));
    }

    [Theory]
    [InlineData("os.networkInterfaces();", "list the network interfaces; to allow it, add \"network\": {\"connect\": [PORT]}")]
    [InlineData("import 'hoisted';", "hoisted/package.json; list the library under \"dependencies\"")]
    public async Task An_error_of_node_that_hides_its_cause_gets_advice(string code, string advice)
    {
        await using var probe = await ProbeHost.CreateAsync("node", prepare: (plugins, _) =>
        {
            TestModuleHost.WriteFile(plugins, "node_modules/hoisted", "package.json", "{}");
            TestModuleHost.WriteFile(plugins, "probe_js", "package.json", "{}");
            TestModuleHost.WriteFile(plugins, "probe_js", "index.mjs", $"import os from 'node:os';\n{code}\n");
        });

        var status = await probe.Test.UntilAsync(probe.Name, static status => status.LastError.Length > 0, "failed");

        Assert.Contains(advice, status.LastError, StringComparison.Ordinal);
    }

    [Fact]
    public void A_package_config_above_the_module_is_not_to_be_granted()
    {
        var denial = Find("Error: Cannot read package config /plugins/package.json: permission denied.", PluginSandbox.Strictest);

        Assert.Null(denial!.Grant);
        Assert.Contains("its own package.json", denial.Note, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_font_configuration_is_readable_because_fontconfig_hides_a_denial()
    {
        const string Fonts = "/etc/fonts/fonts.conf";
        Assert.SkipUnless(File.Exists(Fonts), "fontconfig is not installed");
        await using var probe = await ProbeHost.CreateAsync("python", prepare: static (plugins, _) => TestModuleHost.WriteFile(
            plugins, "probe_py", "module.py", $"from mgr_module import MgrModule\nopen('{Fonts}')\nclass Module(MgrModule): pass\n"));

        var status = await probe.Test.UntilAsync(
            probe.Name, static status => status.State == ModuleState.Running || status.LastError.Length > 0, "loaded");

        Assert.Empty(status.LastError);
    }

    [Theory]
    [InlineData("Error: Cannot read package config /granted/node_modules/a/package.json: permission denied.")]
    [InlineData("SystemError: A system error occurred: uv_interface_addresses returned Unknown system error 13")]
    [InlineData("Error EACCES: access denied")]
    [InlineData("Error EPERM: pool deletion is disabled")]
    [InlineData("module 'a' may not read 'osd_map'; add \"documents\": [\"osd_map\"] to \"capabilities\" in its plugin.json")]
    [InlineData("PermissionError: [Errno 13] Permission denied")]
    [InlineData("Error: EPERM: operation not permitted, chown '/granted/file'")]
    [InlineData("Error: connect EACCES 10.0.0.1:443")]
    [InlineData("PermissionError: [Errno 13] Permission denied: '/granted/file'")]
    [InlineData("PermissionError: [Errno 13] Permission denied: '/a\0b'")]
    public void Other_errors_are_not_blamed_on_the_sandbox(string text) =>
        Assert.Null(Find(text, new PluginSandbox { Connect = new SandboxPorts(IsAny: false, [443], []) }));

    [Fact]
    public void A_denied_port_may_be_a_leftover_of_a_mounted_application() => Assert.Contains(
        "remove the call that starts its server",
        Find("Error: listen EACCES: permission denied 0.0.0.0:3000", new PluginSandbox())?.Note,
        StringComparison.Ordinal);

    private static Denial? Find(string text, PluginSandbox sandbox)
    {
        var rules = new LandlockRules(10, sandbox);
        rules.AllowWriting(["/granted"], mayExecute: false);
        return DenialReader.Find(text, sandbox, rules, "/plugins/a", hasBroker: true);
    }

    private static async Task CheckAsync(string runtime)
    {
        using var targets = new ProbeTargets();
        await using var probe = await ProbeHost.StartAsync(runtime);
        var (file, server, free) = (probe.CreateFile("etc/file"), targets.TcpServer(), targets.FreePort());
        List<(string Operation, object Target, string Advice)> cases =
        [
            ("read", file, $$"""add "files": {"read": ["{{file}}"]} {{Place}}"""),
            ("write", file + ".new", $$"""add "files": {"write": ["{{Path.GetDirectoryName(file)}}"]} {{Place}}"""),
            ("write", "cache", "its own directory is read-only, so write to its data directory"),
            ("http", server, $$"""add "network": {"connect": [{{server}}]} {{Place}}"""),
        ];
        if (runtime != "jint")
        {
            // .NET does not put the address into the exception.
            var port = runtime == "dotnet" ? "PORT" : $"{free}";
            cases.Add(("listen", free, $$"""add "network": {"listen": [{{port}}]} {{Place}}"""));
            cases.Add(("program", "/bin/true", $"add \"programs\": true {Place}"));
            cases.Add(("chmod", file, $"change the mode, owner or times of {file}"));
        }

        foreach (var (operation, target, advice) in cases)
        {
            var error = await probe.FailAsync(operation, target);
            Assert.True(error.Contains(advice, StringComparison.Ordinal), $"expected {advice} in:\n{error}");
        }
    }
}
