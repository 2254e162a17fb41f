using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Tests.Packages;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Remedies;

/// <summary>Follows the remedies for trust, the index, rollbacks and stored data.</summary>
[Trait("tier", "slow")]
public sealed class PackageRemedyTests
{
    private const string Rollback = "module rollback hello --from 2.0.0";
    private const string Watched = "module upgrade hello --watch-seconds 600";
    private const string Migrates = """ "store_version": 2, "capabilities": {"store": ["*"]} """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_rollback_to_an_unsigned_or_untrusted_package_succeeds_after_the_suggested_command(bool isSigned)
    {
        await using var host = await PackageHost.StartAsync();
        using ECDsa former = ECDsa.Create(ECCurve.NamedCurves.nistP256), current = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await host.AskAsync("module install", isSigned ? Signed(host, "1.0.0", former) : host.Package("1.0.0"));
        await host.AskAsync("module trust add ops", PublicKey(current));
        await host.AskAsync("module trust require on");
        await host.AskAsync("module upgrade hello", Signed(host, "2.0.0", current));

        await host.FollowAsync(await host.ErrorOfAsync(Rollback), PublicKey(former));

        await host.AskAsync(Rollback);
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }

    [Theory]
    [InlineData("")]
    [InlineData(" --restore-data")]
    public async Task A_rollback_without_a_version_changes_nothing_and_suggests_the_whole_line(string flag)
    {
        await using var host = await StartAsync();
        await host.AskAsync("module upgrade hello", host.Package("2.0.0"));

        var error = await host.ErrorOfAsync($"module rollback hello{flag}");

        Assert.EndsWith($"'ceph module rollback hello{flag} --from 2.0.0'", error.Trim(), StringComparison.Ordinal);
        Assert.Equal("2.0.0", await host.AskAsync("hello"));
        await host.FollowAsync(error);
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }

    [Fact]
    public async Task A_name_can_be_used_for_another_key_after_the_suggested_removal()
    {
        await using var host = await PackageHost.StartAsync();
        using ECDsa former = ECDsa.Create(ECCurve.NamedCurves.nistP256), next = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await host.AskAsync("module trust add ops", PublicKey(former));

        await host.FollowAsync(await host.ErrorOfAsync("module trust add ops", PublicKey(next)));

        await host.AskAsync("module trust add ops", PublicKey(next));
    }

    [Fact]
    public async Task The_suggested_commands_set_an_index_and_upgrade_and_downgrade_from_it()
    {
        await using var host = await PackageHost.StartAsync();
        await host.FollowAsync(await host.ErrorOfAsync("module upgrade hello", host.Package("1.0.0")), host.Package("1.0.0"));
        host.Package("2.0.0");
        var index = Path.Combine(host.Test.Folder, PackageIndex.FileName);
        await File.WriteAllBytesAsync(index, PackageIndex.Of(host.Test.Folder).ToJson(), Token);

        await host.FollowAsync(await host.ErrorOfAsync("module search"), value: index);
        await host.FollowAsync(await host.ErrorOfAsync("module install hello"));
        Assert.Equal("2.0.0", await host.AskAsync("hello"));

        var sha256 = Convert.ToHexStringLower(SHA256.HashData(host.Package("3.0.0")));
        var url = Path.Combine(host.Test.Folder, "hello-3.0.0.mgrp");
        await host.FollowAsync(await host.ErrorOfAsync($"module install --url {url} --sha256 {sha256}"), value: url);
        Assert.Equal("3.0.0", await host.AskAsync("hello"));

        await host.FollowAsync(await host.ErrorOfAsync("module upgrade hello"));
        Assert.Equal("2.0.0", await host.AskAsync("hello"));
    }

    [Fact]
    public async Task The_suggested_rollback_ends_a_watch_that_blocks_an_upgrade()
    {
        await using var host = await StartAsync();
        var watch = host.SayAsync(Watched, host.Package("2.0.0"));
        await host.UntilRepliesAsync("2.0.0");
        var next = host.Package("3.0.0");

        await host.FollowAsync(await host.ErrorOfAsync("module upgrade hello --dry-run", next));

        Assert.False((await watch).IsSuccess);
        await host.AskAsync("module upgrade hello", next);
        Assert.Equal("3.0.0", await host.AskAsync("hello"));
    }

    [Theory]
    [InlineData("", "--restore-data --from 2.0.0")]
    [InlineData(" --no-data-copy", "--force --from 2.0.0")]
    public async Task The_suggested_rollback_restores_the_previous_version_after_a_migration(string flag, string suggested)
    {
        await using var host = await StartAsync();
        const string Code = "def migrate_store(self, old): pass\n    def serve(self): self.set_store('new', 'yes'); 1 / 0";
        var failing = host.Package("2.0.0", more: Code, fields: Migrates);
        var error = await host.ErrorOfAsync(Watched + flag, failing);
        Assert.Contains(suggested, error, StringComparison.Ordinal);

        await host.FollowAsync(error);

        Assert.Equal(("1.0.0", "Bern"), (await host.AskAsync("hello"), host.Test.Backend.Store["mgr/hello/city"]));
    }

    [Fact]
    public async Task A_module_runs_after_the_suggested_import_has_finished_its_half_replaced_data()
    {
        var file = new StoreExport("hello", 1, null, null, new Dictionary<string, byte[]> { ["photo"] = [0xff] }).ToBytes();
        var first = await StartAsync();
        first.Refuse = static (key, _) => key == "mgr/hello/photo" ? Errno.InputOutput : 0;
        await first.ErrorOfAsync("module import hello", file);
        await first.DisposeAsync();
        await PendingChange.Records.RemoveAllAsync(first.Test.Backend, "hello", Token);
        await using var host = await PackageHost.StartAsync(first);

        await host.FollowAsync(await host.UntilReportedAsync("half replaced"), file);

        await host.UntilClearedAsync("half replaced");
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }

    [Fact]
    public async Task An_import_accepts_the_output_of_the_export_that_it_suggests()
    {
        await using var host = await StartAsync();
        var error = await host.ErrorOfAsync("module import hello", [.. "{}"u8]);

        var file = await host.FollowAsync(error.Replace("NAME", "hello", StringComparison.Ordinal));

        await host.AskAsync("module import hello", Encoding.UTF8.GetBytes(file));
    }

    [Fact]
    public async Task A_store_that_is_too_large_to_copy_is_migrated_by_the_suggested_reload()
    {
        const string Step = "def migrate_store(self, old): pass";
        await using var host = await PackageHost.StartAsync(
            prepare: static plugins => TestPackage.WriteFolder(plugins, "2.0.0", Step, Migrates), maxCopyBytes: 5);
        host.Test.Backend.SetStore(["mgr/hello/city"], "Lausanne");
        host.Test.Backend.Enable("hello");

        await host.FollowAsync(await host.UntilReportedAsync("without a copy"));

        await host.UntilClearedAsync("without a copy");
        await host.UntilRepliesAsync("2.0.0");
    }

    private static async Task<PackageHost> StartAsync()
    {
        var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        host.Test.Backend.SetStore(["mgr/hello/city"], "Bern");
        return host;
    }

    private static byte[] PublicKey(ECDsa key) => Encoding.UTF8.GetBytes(key.ExportSubjectPublicKeyInfoPem());

    private static byte[] Signed(PackageHost host, string version, ECDsa key)
    {
        var path = TestPackage.Make(host.Test.Folder, version);
        PackageWriter.Sign(path, key);
        return File.ReadAllBytes(path);
    }
}
