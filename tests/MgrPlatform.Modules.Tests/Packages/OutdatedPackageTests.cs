using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Tests.Catalog;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>Packages that an earlier release has installed, and that ask for its behavior.</summary>
[Trait("tier", "slow")]
public sealed class OutdatedPackageTests
{
    private const string Outdated = """ "$schema": "urn:mgrp:level:0.7" """;
    private const string Remedy = "names a level below 0.9, which this mgrp no longer has";

    [Fact]
    public async Task The_module_keeps_its_data_and_stays_stopped_until_it_is_upgraded()
    {
        await using var first = await PackageHost.StartAsync();
        Install(first, first.Package("2.0.0", fields: Outdated), previous: first.Package("1.0.0"));
        first.Test.Backend.Enable("hello");
        await using var host = await PackageHost.StartAsync(first);

        await host.UntilHealthAsync("MGR_MODULE_DEPENDENCY", Remedy);

        Assert.Equal(("2.0.0", null), (host.Test.Module("hello").Version, host.Test.Module("hello").CurrentRun));
        await host.RefusesAsync("module reload hello", null, Remedy);
        var export = Encoding.UTF8.GetBytes(await host.AskAsync("module export hello"));
        Assert.Equal("Bern"u8, Assert.Single(StoreExport.Parse(export).Values).Value);
        await host.AskAsync("module import hello", export);

        await host.AskAsync("module upgrade hello", host.Package("3.0.0"));
        await host.RefusesAsync("module rollback hello --from 3.0.0", null, Remedy);

        Assert.Equal(("3.0.0", "Bern"), (await host.AskAsync("hello"), host.Test.Backend.Store["mgr/hello/city"]));
        await host.UntilHealthAsync("MGR_MODULE_DEPENDENCY", "none");
    }

    [Theory]
    [InlineData("module install")]
    [InlineData("module install --dry-run")]
    public async Task Its_installation_is_refused_before_anything_is_stored(string command)
    {
        await using var host = await PackageHost.StartAsync();

        await host.RefusesAsync(command, host.Package("1.0.0", fields: Outdated), Remedy);

        Assert.Empty(host.Pieces);
        Assert.Null(new PackageRecords(host.Test.Backend.Store).Find("hello"));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(""" "level": "0.9" """, true)]
    [InlineData(Outdated, false)]
    public async Task The_same_version_can_be_packed_again_only_if_that_changes_no_behavior(string fields, bool isAccepted)
    {
        await using var host = await PackageHost.StartAsync();
        Install(host, host.Package("2.0.0", fields: fields));

        var result = await host.SayAsync("module upgrade hello", host.Package("2.0.0"));

        Assert.Contains(isAccepted ? "was installed already" : "raise the version", result.OutputText + result.Status);
        Assert.Equal(isAccepted && fields.Length > 0, result.Status.Contains("reloads a running module", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_repeated_key_is_refused_in_a_new_package_and_keeps_its_meaning_in_an_installed_one()
    {
        await using var first = await PackageHost.StartAsync();
        Install(first, PackRepeatedKey(first.Test.Folder, "2.0.0"));
        first.Test.Backend.Enable("hello");
        await using var host = await PackageHost.StartAsync(first);
        await host.AskAsync("module wait hello --seconds 0");

        await host.RefusesAsync("module upgrade hello", PackRepeatedKey(host.Test.Folder, "3.0.0"), "sandbox: the key is repeated");

        await host.AskAsync("module upgrade hello", host.Package("4.0.0"));
        await host.AskAsync("module rollback hello --from 4.0.0");
        Assert.Equal("2.0.0", await host.AskAsync("hello"));
        Assert.Null(host.Test.Host.FindAgent("hello")!.Plugin!.Manifest!.Sandbox);
    }

    [Fact]
    public async Task Without_held_changes_only_a_package_that_an_earlier_release_installed_gets_a_pretended_success()
    {
        const string Fields = """ "capabilities": {"commands": ["osd set"]} """;
        const string Code = "@CLIReadCommand('change')\n    def change(self): return self.mon_command({'prefix':'osd set', 'key':'noout'})";
        await using var first = await PackageHost.StartAsync();
        var installed = first.Package("2.0.0", more: Code, fields: Fields);
        Install(first, installed);
        first.Test.Backend.SetStore(["mgr/.modes/hello"], "observe");
        first.Test.Backend.Enable("hello");
        await using var second = await PackageHost.StartAsync(first);
        await second.AskAsync("module upgrade hello", installed);
        await second.AskAsync("change");

        await second.AskAsync("module upgrade hello", second.Package("3.0.0", more: Code, fields: Fields));

        await second.RefusesAsync("change", null, "is in observe mode, so nothing was sent");
        await using var third = await PackageHost.StartAsync(second);
        await third.AskAsync("module wait hello --seconds 0");
        await third.RefusesAsync("change", null, "is in observe mode, so nothing was sent");
        await third.AskAsync("module rollback hello --from 3.0.0");
        await third.AskAsync("change");
    }

    /// <summary>The command arrives before this manager has fetched the package, and so before its loop can see the assembly.</summary>
    [Theory]
    [InlineData("module remove hello", false)]
    [InlineData("module upgrade hello", true)]
    [InlineData("module export hello", false)]
    public async Task The_plain_form_of_a_disabled_module_is_recorded_before_its_assembly_is_gone(string command, bool hasInput)
    {
        await using var host = await PackageHost.StartAsync();
        var input = hasInput ? host.Package("3.0.0") : null;
        Install(host, PackOldAssembly(host.Test.Folder));

        var output = await host.AskAsync(command, input);

        Assert.Equal("""{"format":1,"stored_json":"plain"}""", host.Test.Backend.Store.GetValueOrDefault("mgr/.levels/hello"));
        Assert.Equal(command.Contains("export", StringComparison.Ordinal), output.Contains("\"plain\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Outdated, "", Remedy)]
    [InlineData("", "((", "SyntaxError")]
    [InlineData(""" "unknown": 1 """, "", "unknown field")]
    public async Task A_removed_package_stops_although_the_directory_that_it_hid_cannot_start(string fields, string code, string reason)
    {
        await using var host = await PackageHost.StartAsync(prepare: plugins => TestPackage.WriteFolder(plugins, "1.0.0", code, fields));
        await host.AskAsync("module install --grant", host.Package("2.0.0"));

        var output = await host.AskAsync("module remove hello");

        Assert.Matches($"hello is removed; the directory .* takes its place, but does not load: .*{reason}", output);
        Assert.False((await host.SayAsync("hello")).IsSuccess);
    }

    [Fact]
    public async Task The_monitors_learn_that_a_disabled_module_cannot_run()
    {
        await using var host = await PackageHost.StartAsync(prepare: static plugins => TestPackage.WriteFolder(plugins, "1", "", Outdated));

        await Eventually.SeeAsync(
            () => host.Test.Backend.Reported.SingleOrDefault(),
            static report => report is { CanRun: false } && report.Reason.Contains(Remedy, StringComparison.Ordinal),
            "reported",
            TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task The_records_of_kept_levels_are_read_and_purged()
    {
        var sample = JsonNode.Parse(File.ReadAllText(RepositoryFolder.File("tests/assets/packages/records-kept-level.json")))!.AsObject();
        var keys = KeySnapshot.Of(sample.ToDictionary(static pair => pair.Key, static pair => (string)pair.Value!));
        Assert.Equal(["2.0.0", "1.0.0"], new PackageRecords(keys).Find("hello")!.Packages.Select(static package => package.Version));
        await using var host = await PackageHost.StartAsync();
        host.Test.Backend.SetStore(["mgr/.kept-levels/hello"], keys["mgr/.kept-levels/hello"]);

        await host.AskAsync("module purge hello --yes-i-really-mean-it");

        Assert.DoesNotContain("mgr/.kept-levels/hello", host.Test.Backend.Store.Keys);
    }

    private static byte[] PackRepeatedKey(string folder, string version)
    {
        TestPackage.WriteFolder(folder, version, fields: """ "sandbox": {}, "sandbox": false """);
        var source = Path.Combine(folder, "hello");
        var files = Directory.GetFiles(source).ToDictionary(static path => Path.GetFileName(path));
        return File.ReadAllBytes(PackageWriter.Write(PluginCatalog.Read(source, PluginOrigin.Package), files, folder));
    }

    private static byte[] PackOldAssembly(string folder)
    {
        TestModuleHost.WriteFile(folder, "hello", "plugin.json", """{"name": "hello", "version": "2.0.0", "language": "dotnet"}""");
        var source = Path.Combine(folder, "hello");
        File.WriteAllBytes(Path.Combine(source, "hello.dll"), OutdatedCodeTests.BuildAssembly("0.6"));
        var files = Directory.GetFiles(source).ToDictionary(static path => Path.GetFileName(path));
        return File.ReadAllBytes(PackageWriter.Write(PluginCatalog.Read(source), files, folder));
    }

    /// <summary>Stores version 2.0.0 and one key of data, because no command installs such a package any more.</summary>
    private static void Install(PackageHost host, byte[] current, byte[]? previous = null)
    {
        StoredPackage Store(string version, byte[] package)
        {
            host.Pieces[$"{PackageStore.PiecePrefix}{version[0]}-a/0"] = package;
            return new StoredPackage(version, Convert.ToHexStringLower(SHA256.HashData(package)), $"{version[0]}-a", Pieces: 1);
        }

        var record = new Installation(1, Store("2.0.0", current), previous is null ? null : Store("1.0.0", previous));
        host.Test.Backend.SetStore(["mgr/hello/city"], "Bern");
        host.Test.Backend.SetStore([PackageRecords.ModulePrefix + "hello"], PackageRecords.Installations.Encode(record));
    }
}
