using System.Security.Cryptography;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Packages;

public sealed class SignTests
{
    [Theory]
    [InlineData("{}", "ceph module install -i")]
    [InlineData("false", "ceph module install --grant -i")]
    public async Task Signing_prints_an_install_command_with_the_grant_that_it_needs(string sandbox, string command)
    {
        using var plugin = new PluginFolder(null);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        plugin.Write("plugin.json", $$"""{"name": "hello", "version": "1.0.0", "language": "javascript", "sandbox": {{sandbox}} }""");
        plugin.Write("index.js");
        plugin.Write("../key.pem", key.ExportECPrivateKeyPem());
        await plugin.PackAsync("--no-check");

        var signed = await ToolRun.RunMgrpAsync(plugin.Parent, ["module", "sign", "hello-1.0.0.mgrp", "--key", "key.pem"]);

        Assert.Contains(command, signed.Output, StringComparison.Ordinal);
    }
}
