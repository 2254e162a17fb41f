using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>Variables in the manager's environment, as a sandboxed Node module sees them.</summary>
[Trait("tier", "slow")]
public sealed class SandboxEnvironmentTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public Task A_module_without_a_network_grant_is_not_given_the_CA_file_or_the_proxy() => CheckAsync("{}", expected: "unset,unset,unset");

    [Fact]
    [Trait("matrix", "full")]
    public Task A_module_with_a_network_grant_can_read_the_CA_file_and_knows_the_proxy() =>
        CheckAsync("""{"network": {"connect": [443]}}""", expected: "readable,http://proxy.invalid,1");

    [Fact]
    public async Task A_directory_of_CAs_shows_its_certificates_but_not_its_keys()
    {
        var token = TestContext.Current.CancellationToken;
        using var key = System.Security.Cryptography.ECDsa.Create();
        TestModuleHost.WriteFile(_folder, "certs", "ca.pem", "-----BEGIN CERTIFICATE-----");
        TestModuleHost.WriteFile(_folder, "certs", "ca.key", key.ExportPkcs8PrivateKeyPem());
        File.CreateSymbolicLink($"{_folder}/certs/ca.0", "ca.pem");
        TestModuleHost.WriteFile(_folder, "probe", "plugin.json", """
            {"name": "probe", "language": "python", "sandbox": {"network": {"connect": [443]}}}
            """);
        TestModuleHost.WriteFile(_folder, "probe", "module.py", """
            import glob, os
            from mgr_module import MgrModule, Option

            def is_readable(path):
                try:
                    open(path).close()
                    return True
                except OSError:
                    return False

            root = os.environ["SSL_CERT_DIR"]
            found = sorted(os.path.relpath(path, root) for path in glob.glob(root + "/**", recursive=True) if is_readable(path))

            class Module(MgrModule):
                MODULE_OPTIONS = [Option(name="ca", type="str", default=" ".join(found))]
            """);
        var start = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), "module", "check", $"{_folder}/probe");
        start.Environment["SSL_CERT_DIR"] = $"{_folder}/certs";

        var run = await TestKit.Processes.ToolRun.RunAsync(start, token);

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains("option   ca (str, default ca.0 ca.pem)", run.Output, StringComparison.Ordinal);
    }

    private async Task CheckAsync(string sandbox, string expected)
    {
        var token = TestContext.Current.CancellationToken;
        var (certificates, settings) = (Path.Combine(_folder, "ca.pem"), Path.Combine(_folder, "openssl.cnf"));
        await File.WriteAllTextAsync(certificates, "readable", token);

        // Node exits if it cannot read the included section.
        await File.WriteAllTextAsync(settings, $"config_diagnostics = 1\nnodejs_conf = included\n.include {_folder}/ssl\n", token);
        TestModuleHost.WriteFile(_folder, "ssl", "provider.cnf", "[included]\n");
        TestModuleHost.WriteFile(
            _folder, "probe", "plugin.json", $$"""{"name": "probe", "language": "javascript", "engine": "node", "sandbox": {{sandbox}}}""");
        TestModuleHost.WriteFile(_folder, "probe", "index.js", """
            const file = process.env.NODE_EXTRA_CA_CERTS;
            const certificates = file ? require('node:fs').readFileSync(file, 'utf8') : 'unset';
            const found = `${certificates},${process.env.https_proxy ?? 'unset'},${process.env.NODE_USE_SYSTEM_CA ?? 'unset'}`;
            module.exports = require('mgrp').defineModule({ options: { ca: { type: 'str', default: found } } });
            """);
        var start = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), "module", "check", $"{_folder}/probe");
        start.Environment["NODE_EXTRA_CA_CERTS"] = certificates;
        start.Environment["NODE_USE_SYSTEM_CA"] = "1";
        start.Environment["OPENSSL_CONF"] = settings;
        start.Environment["https_proxy"] = "http://proxy.invalid";

        var run = await TestKit.Processes.ToolRun.RunAsync(start, token);

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains($"option   ca (str, default {expected})", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("Permission denied", run.Everything, StringComparison.Ordinal);
    }
}
