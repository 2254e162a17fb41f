using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Packages;

/// <summary>Without a cluster; PackedPluginTests has the comparison with one.</summary>
public sealed class ShowCommandTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-show-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_prints_the_signer_the_access_and_the_difference_from_another_package()
    {
        var old = TestPackage.Make(_folder, "1.0.0", fields: """ "capabilities": {"health": true}, "sandbox": {} """);
        var path = TestPackage.Make(_folder, "2.0.0", fields: """ "capabilities": {"store": ["*"]}, "sandbox": {"programs": true} """);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        PackageWriter.Sign(path, key);
        var pem = Path.Combine(_folder, "key.pub");
        await File.WriteAllTextAsync(pem, key.ExportSubjectPublicKeyInfoPem(), TestContext.Current.CancellationToken);

        Assert.EndsWith(
            $"""
            Signer:        {pem}
            Capabilities:  store: *
            Sandbox:       may start programs

            Changes from 1.0.0:
              + store: *
              + sandbox: start programs
              - health

            """,
            await ShowAsync(path, "--against", old, "--key", pem),
            StringComparison.Ordinal);
        var json = JsonNode.Parse(await ShowAsync(path, "--offline", "-f", "json"))!;
        Assert.Equal((true, null, null), ((bool)json["signed"]!, json["signer"], json["difference"]));
    }

    [Fact]
    public async Task A_file_that_is_not_a_whole_package_is_refused()
    {
        var path = TestPackage.Make(_folder, "1.0.0", ballast: 100_000);
        await using (var file = File.OpenWrite(path))
        {
            file.SetLength(50_000);
        }

        var error = await Assert.ThrowsAsync<CommandLineException>(() => ShowAsync(path, "--offline"));

        Assert.StartsWith("not a valid package", error.Message, StringComparison.Ordinal);
    }

    private static async Task<string> ShowAsync(params string[] arguments)
    {
        await using var output = new StringWriter();
        var configuration = new InvocationConfiguration { Output = output, EnableDefaultExceptionHandler = false };
        await Subcommands.CreateRoot().Parse(["module", "show", .. arguments])
            .InvokeAsync(configuration, TestContext.Current.CancellationToken);
        return output.ToString();
    }
}
