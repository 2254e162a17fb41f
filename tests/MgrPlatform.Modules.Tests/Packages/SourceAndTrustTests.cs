using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Tests.Catalog;
using MgrPlatform.TestKit.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.FileProviders;

namespace MgrPlatform.Modules.Tests.Packages;

public sealed class SourceAndTrustTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("tier", "slow")]
    public async Task An_index_on_a_server_gives_the_newest_release_and_each_manager_fetches_a_large_one()
    {
        await using var host = await PackageHost.StartAsync();
        await host.RefusesAsync("module search", null, "no index is set");
        host.Package("1.9.0");
        host.Package("2.0.0-rc.1");
        var large = host.Package("1.10.0", PackageContents.MaxStoredBytes);
        var index = Encoding.UTF8.GetString(PackageIndex.Of(host.Test.Folder).ToJson().Span).ReplaceLineEndings("\r\n");
        await File.WriteAllTextAsync(Path.Combine(host.Test.Folder, "index.json"), index, Encoding.Unicode, Token);
        await using var server = await ServeAsync(host.Test.Folder);
        var url = server.Urls.Single();

        await host.RefusesAsync("module install", large, "pass --url and --sha256");
        await host.RefusesAsync($"module install --url {url}/hello-1.9.0.mgrp", null, "--url with --sha256");
        await host.RefusesAsync($"module install --url {url}/hello-1.9.0.mgrp --sha256 00", null, "checksum is");
        await host.RefusesAsync($"module index set {url}/none?token=secret", null, $"from {url}: the server returned HTTP status 404");
        await host.AskAsync($"module index set {url}/index.json");
        await host.RefusesAsync("module install hello@3", null, "has no 'hello@3'");
        await host.RefusesAsync("module install hello@1.9.0", null, "the index uses http");
        await host.AskAsync($"module install hello@1.9.0 --sha256 {Checksum.OfFile(Path.Combine(host.Test.Folder, "hello-1.9.0.mgrp"))}");
        await host.RefusesAsync("module upgrade hello", null, "the index uses http");
        await host.AskAsync("module trust require off");
        Assert.Matches(@"hello +1\.10\.0 +1\.9\.0 +python +Greets", await host.AskAsync("module search GREET"));
        Assert.Equal("[]", await host.AskAsync("module search tape --format json"));
        await host.AskAsync("module upgrade hello");

        await using var next = await PackageHost.StartAsync(host);
        Assert.Equal(("1.10.0", 1), (await next.AskAsync("hello"), host.Pieces.Count));
    }

    [Fact]
    public async Task The_error_for_a_directory_or_an_invalid_name_has_the_value()
    {
        await using var host = await PackageHost.StartAsync();
        var folder = host.Test.Folder;

        await host.RefusesAsync($"module index set {folder}", null, $"is a directory; specify the index file, such as {folder}/index.json");
        await host.RefusesAsync($"module install --url {folder} --sha256 00", null, $"{folder} is a directory");
        await host.RefusesAsync("module install pool-growth", null, "'pool-growth' is not a valid module name");
    }

    [Fact]
    public async Task Only_packages_signed_by_a_trusted_key_can_be_installed_or_restored()
    {
        await using var host = await PackageHost.StartAsync();
        using ECDsa ours = ECDsa.Create(ECCurve.NamedCurves.nistP256), other = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        Assert.Contains("not verified", await host.AskAsync("module install", Signed("1.0.0", other)), StringComparison.Ordinal);
        await host.RefusesAsync("module trust add ops", Encoding.UTF8.GetBytes(ours.ExportPkcs8PrivateKeyPem()), "a private key");
        await host.AskAsync("module trust add ops", Encoding.UTF8.GetBytes(ours.ExportSubjectPublicKeyInfoPem()));
        await host.RefusesAsync("module trust add ops", Encoding.UTF8.GetBytes(other.ExportSubjectPublicKeyInfoPem()), "another key");
        await host.RefusesAsync("module upgrade hello", Signed("2.0.0", other), "its key is not trusted");
        await host.AskAsync("module trust require on");
        await host.RefusesAsync("module upgrade hello", host.Package("2.0.0"), "signed packages only");

        Assert.Contains("signed by ops", await host.AskAsync("module upgrade hello", Signed("2.0.0", ours)), StringComparison.Ordinal);

        using var genuine = PackageReader.Open(Path.Combine(host.Test.Folder, "hello-2.0.0.mgrp"));
        var forged = BadPackageTests.Archive([], BadPackageTests.Entry("contents.sig", genuine.Signature.ToArray()));
        await host.RefusesAsync("module upgrade hello", forged, "changed after it was signed");
        await host.RefusesAsync("module rollback hello --from 2.0.0", null, "its key is not trusted");
        Assert.Matches("ops +[0-9a-f]{32}", await host.AskAsync("module trust ls"));
        await host.AskAsync("module trust rm ops");
        await host.RefusesAsync("module upgrade hello", Signed("3.0.0", ours), "its key is not trusted");

        byte[] Signed(string version, ECDsa key)
        {
            var path = TestPackage.Make(host.Test.Folder, version);
            PackageWriter.Sign(path, key);
            return File.ReadAllBytes(path);
        }
    }

    [Fact]
    public async Task Once_a_key_is_trusted_only_stored_and_bundled_packages_need_no_signature()
    {
        using var bundled = new PluginFolder();
        var shipped = await File.ReadAllBytesAsync(TestPackage.Make(bundled.Path, "5.0.0"), Token);
        await File.WriteAllBytesAsync(bundled.At("index.json"), PackageIndex.Of(bundled.Path).ToJson(), Token);
        await using var host = await PackageHost.StartAsync(bundledIndex: bundled.At("index.json"));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var second = host.Package("2.0.0");
        await host.AskAsync("module install", host.Package("1.0.0"));
        await host.AskAsync("module upgrade hello", second);
        await host.AskAsync("module trust add ops", Encoding.UTF8.GetBytes(key.ExportSubjectPublicKeyInfoPem()));

        await host.RefusesAsync("module upgrade hello", host.Package("3.0.0"), "the package has no signature");
        await host.AskAsync("module upgrade hello", second);
        await host.AskAsync("module rollback hello --from 2.0.0");
        await host.AskAsync("module upgrade hello", shipped);
        await host.AskAsync("module trust require on");
        await host.RefusesAsync("module upgrade hello", shipped, "signed packages only");
        await host.AskAsync("module trust require off");
        await host.AskAsync("module upgrade hello", host.Package("6.0.0"));
    }

    [Fact]
    public async Task An_unsigned_file_of_the_installed_version_warns_that_it_replaces_the_signed_one()
    {
        const string Warning = "this unsigned file has replaced the signed one";
        await using var host = await PackageHost.StartAsync();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var path = TestPackage.Make(host.Test.Folder, "1.0.0");
        var unsigned = File.ReadAllBytes(path);
        PackageWriter.Sign(path, key);
        await host.AskAsync("module install", unsigned);

        Assert.DoesNotContain(Warning, await host.AskAsync("module install", File.ReadAllBytes(path)), StringComparison.Ordinal);
        Assert.Contains(Warning, await host.AskAsync("module install", unsigned), StringComparison.Ordinal);
        Assert.DoesNotContain(Warning, await host.AskAsync("module install", unsigned), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_rollback_to_an_unsigned_package_advises_installing_the_signed_file()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        await host.AskAsync("module upgrade hello", host.Package("2.0.0"));
        await host.AskAsync("module trust require on");

        await host.RefusesAsync("module rollback hello --from 2.0.0", null, "and install that file");
    }

    [Fact]
    public async Task An_import_of_an_empty_file_reports_that_it_is_empty()
    {
        await using var host = await PackageHost.StartAsync();

        await host.RefusesAsync("module import hello", [], "the input is empty");
    }

    [Fact]
    public async Task A_module_that_may_send_every_command_may_not_install()
    {
        await using var host = await PackageHost.StartAsync(prepare: static plugins => TestModuleHost.WriteFile(plugins, "bold", "module.py", """
            from mgr_module import CLIReadCommand, CommandResult, MgrModule
            class Module(MgrModule):
                @CLIReadCommand('bold')
                def bold(self):
                    result = CommandResult('')
                    self.send_command(result, 'mgr', '', '{"prefix": "module install", "module": "hello"}', '')
                    return result.wait()
            """));
        host.Test.Backend.Enable("bold");
        await host.Test.UntilRunningAsync("bold");

        await host.RefusesAsync("bold", null, "mgr.x.bold may not send 'module install'");
    }

    private static async Task<WebApplication> ServeAsync(string folder)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var server = builder.Build();
        server.UseStaticFiles(new StaticFileOptions { FileProvider = new PhysicalFileProvider(folder), ServeUnknownFileTypes = true });
        await server.StartAsync(Token);
        return server;
    }
}
