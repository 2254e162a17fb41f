using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Runtimes.Confined;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.Modules.Tests.Packages;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Sandbox;

/// <summary>Which sandbox results from the manifest, the operator's options and the kernel.</summary>
public sealed class SandboxPolicyTests
{
    private const string Listens = """ "sandbox": {"network": {"listen": [80, "option:port"]}}""";
    private const string NeedsRados = """ "capabilities": {"rados": true}, "sandbox": {"unless_option": "pools"}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", "", "", "confined: ")]
    [InlineData("", "sandbox", "off", "unconfined: mgr/a/sandbox is 'off'")]
    [InlineData("\"sandbox\": false", "", "", "unconfined: its manifest asks for no sandbox")]
    [InlineData("\"sandbox\": false", "sandbox", "on", "confined: ")]
    [InlineData("", "sandbox", "\uFEFF{\r\n  \"programs\": true\r\n}\r\n", "confined: start programs")]
    [InlineData("\"sandbox\": false", "sandbox", "true", "confined: ")]
    [InlineData("", "sandbox", "false", "confined: ")]
    [InlineData("", "sandbox", "{programs: true}", "refused: the option mgr/a/sandbox is invalid: it is not JSON")]
    [InlineData("", "sandbox", """{"network": {"connect": [70000]}}""", "refused: the option mgr/a/sandbox is invalid: sandbox.network")]
    [InlineData(Listens, "port", "81", "confined: listen on port 80, listen on port 81")]
    [InlineData(Listens, "x/port", "[::1]:82", "confined: listen on port 80, listen on port 82")]
    [InlineData(Listens, "port", "https://example.org/a:1", "confined: listen on port 80, listen on port 443")]
    [InlineData(Listens, "y/port", "83", "confined: listen on port 80")]
    [InlineData(Listens, "sandbox", """{"files": {"read": ["/a"]}}""", "confined: listen on port 80, read /a")]
    [InlineData(Listens, "sandbox", "off", "unconfined: mgr/a/sandbox is 'off'")]
    [InlineData(NeedsRados, "", "", "confined: ")]
    [InlineData(NeedsRados, "pools", "rbd", "unconfined: its option 'pools' is set")]
    [InlineData(NeedsRados, "sandbox", "on", "confined: ")]
    [InlineData(""" "capabilities": {"rados": true}""", "", "", "refused: it runs in a sandbox, and the capability")]
    [InlineData(""" "capabilities": {"rados": true}""", "sandbox", "off", "unconfined: mgr/a/sandbox is 'off'")]
    [InlineData(""" "isolation": "shared" """, "sandbox", "{}", "refused: mgr/a/sandbox cannot be enforced, because \"isolation\"")]
    public void The_manifest_and_the_options_determine_the_sandbox_policy(string fields, string option, string value, string expected)
    {
        var plugin = new Plugin("a", "/plugins/a", Read(fields).Manifest, null, 0);

        var policy = SandboxPolicy.Of(plugin, "x", new Dictionary<string, string> { [$"mgr/a/{option}"] = value });

        if (policy.Refusal is { } refusal)
        {
            Assert.StartsWith(expected, $"refused: {refusal}", StringComparison.Ordinal);
        }
        else
        {
            var grants = policy.Sandbox?.Grants();
            Assert.Equal(expected, grants is { } lines ? $"confined: {string.Join(", ", lines)}" : $"unconfined: {policy.Reason}");
        }
    }

    [Theory]
    [InlineData(""" "sandbox": {}, "capabilities": {"rados": true}""", "sandbox: cannot be enforced, because the capability \"rados\"")]
    [InlineData(""" "sandbox": {}, "isolation": "shared" """, "sandbox: cannot be enforced, because \"isolation\": \"shared\"")]
    [InlineData(""" "sandbox": {}, "isolation": "host" """, "sandbox: cannot be enforced, because \"isolation\": \"host\"")]
    [InlineData(""" "sandbox": true""", "sandbox: must be an object")]
    [InlineData(""" "sandbox": {"files": {"read": ["/a/../b"]}}""", "sandbox.files.read: \"/a/../b\" must be an absolute path")]
    [InlineData(""" "sandbox": {"network": {"connect": 443}}""", "sandbox.network.connect: must be a list")]
    [InlineData(""" "sandbox": {"programs": false, "programs": true}""", "sandbox.programs: the key is repeated")]
    public void A_sandbox_that_cannot_be_enforced_or_read_is_refused(string fields, string problem) =>
        Assert.StartsWith(problem, Assert.Single(Read(fields).Problems), StringComparison.Ordinal);

    [Theory]
    [InlineData("key", true)]
    [InlineData("rgw keystone-admin  password", true)]
    [InlineData("rgw_crypt_s3_kms_encryption_keys", true)]
    [InlineData("keyring", false)]
    [InlineData("rocksdb_bloom_bits_per_key", false)]
    [InlineData("rgw_keystone_token_cache_size", false)]
    public void Secret_options_are_recognized_by_name(string option, bool isSecret) => Assert.Equal(isSecret, CephSecrets.IsSecret(option));

    [Fact]
    public async Task An_operator_confines_a_module_without_a_manifest_and_releases_it()
    {
        ProbeHost.RequireAbi(1);
        var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModules.Copy("probe_py", plugins);
            File.Delete(Path.Combine(plugins, "probe_py", "plugin.json"));
            TestModuleHost.WriteFile(plugins, "probe_py", "__init__.py", "from .module import Module");
            backend.Enable("probe_py");
        });
        await using var probe = new ProbeHost(test, "probe_py");
        await test.UntilRunningAsync(probe.Name);
        var keyring = probe.CreateFile("state/keyring");
        Assert.Equal("none: the module has no manifest", $"{(await probe.SandboxInfoAsync())["summary"]}");

        await probe.SetAsync("sandbox", "on");
        Assert.Matches("to the option mgr/probe_py/sandbox, but .* all the rights of this key", await probe.FailAsync("read", keyring));

        await probe.SetAsync("sandbox", null);
        Assert.Equal("secret\n", await probe.DoAsync("read", keyring));
    }

    [Fact]
    public async Task A_file_in_an_option_is_granted_also_after_it_was_replaced()
    {
        await using var probe = await ProbeHost.StartAsync(
            "python", change: static manifest => manifest["sandbox"] = JsonNode.Parse("""{"files": {"read": ["option:file"]}}"""));
        var (file, neighbour) = (probe.CreateFile("tls/cert.pem", "first"), probe.CreateFile("tls/other.pem"));

        await probe.SetAsync("file", file);
        Assert.Equal("first", await probe.DoAsync("read", file));
        await probe.FailAsync("read", neighbour);

        await probe.ReloadedByAsync(() => Task.Run(() => File.Move(probe.CreateFile("renewed", "second"), file, overwrite: true), Token));
        Assert.Equal("second", await probe.DoAsync("read", file));
        Assert.Equal([$"read {file}"], Lines((await probe.SandboxInfoAsync())["grants"]));
    }

    [Theory]
    [InlineData(10, "enforced (Landlock ABI 10, seccomp)", "")]
    [InlineData(4, "partly enforced (Landlock ABI 4, seccomp)", "UDP ports")]
    [InlineData(2, "partly enforced (Landlock ABI 2, seccomp)", "TCP ports, UDP ports")]
    [InlineData(0, "partly enforced (no Landlock, seccomp)", "files, TCP ports, UDP ports")]
    public async Task Module_info_reports_what_the_kernel_does_not_enforce(int abi, string summary, string gaps)
    {
        await using var probe = await ProbeHost.StartAsync(
            "c", abi, static manifest => manifest["sandbox"] = JsonNode.Parse("""{"network": {"connect": [443]}}"""));

        var info = await probe.SandboxInfoAsync();
        var text = (await probe.Test.CallAsync("module info", ("module", probe.Name), ("format", "plain"))).OutputText;

        Assert.Equal(summary, $"{info["summary"]}");
        Assert.Equal(gaps, string.Join(", ", Lines(info["not_enforced"]).Select(static line => line.Split(':')[0])));
        Assert.Empty(Lines(info["enforced"]).Intersect(gaps.Split(", ")));
        Assert.Matches("Sandbox:\n  status: +[^\n]+\n  may: +connect to port 443\n  enforced: ", text);
    }

    [Theory]
    [InlineData(0, "", "this host cannot confine the module: it lacks Landlock")]
    [InlineData(2, "off", "the module would run unconfined, because mgr/probe_py/sandbox is 'off'")]
    [InlineData(2, "", null)]
    public async Task With_require_sandbox_a_module_that_cannot_be_confined_does_not_start(int abi, string option, string? refusal)
    {
        await using var probe = await ProbeHost.CreateAsync("python", abi, prepare: (plugins, backend) =>
        {
            Task.WaitAll(
                backend.SetStoreAsync(PackageRecords.SandboxRequiredKey, "", Token),
                backend.SetOptionAsync("mgr/probe_py/sandbox", option, Token));
            TestModules.Copy("greeter_py", plugins);
            backend.Enable("greeter_py");
        });

        var status = await probe.Test.UntilAsync(
            probe.Name, static status => status.State is ModuleState.Running or ModuleState.Failed, "settled");

        Assert.Equal(refusal is null ? ModuleState.Running : ModuleState.Failed, status.State);
        Assert.Contains(refusal ?? "", status.Reason, StringComparison.Ordinal);
        await probe.Test.UntilRunningAsync("greeter_py"); // A directory without a sandbox, like Ceph's modules.
    }

    [Fact]
    public async Task With_require_sandbox_an_installed_package_starts_again_only_when_it_is_confined()
    {
        ProbeHost.RequireAbi(1);
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        await host.AskAsync("module trust require-sandbox on");

        Assert.Contains("would run unconfined", await host.Test.Host.ReloadAsync("hello", Token), StringComparison.Ordinal);

        await host.Test.Backend.SetOptionAsync("mgr/hello/sandbox", "on", Token);
        Assert.Null(await host.Test.Host.ReloadAsync("hello", Token));
    }

    private static IEnumerable<string> Lines(JsonNode? list) => list!.AsArray().Select(static line => $"{line}");

    private static (PluginManifest? Manifest, IEnumerable<string> Problems) Read(string fields) =>
        ManifestReader.Read(Encoding.UTF8.GetBytes($$"""{"name": "a", "language": "javascript", {{fields}} }"""));
}
