using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Tests.Packages;

public sealed class ForeignBuildsTests
{
    [Theory]
    [InlineData("win win10-x64 osx.10.12-x64 maccatalyst-arm64 browser-wasm linux-musl-x64 linux-armel linux-mips64", true)]
    [InlineData("linux unix any linux-x64 linux-arm64 rhel.9-x64 debian-x64", false)]
    public void Only_the_runtimes_that_no_manager_can_load_are_foreign(string runtimes, bool isForeign) =>
        Assert.All(runtimes.Split(' '), runtime => Assert.Equal(isForeign, ForeignBuilds.Contains($"runtimes/{runtime}", true)));

    [Theory]
    [InlineData("win32-x64.node darwin-arm64.node linuxmusl-x64.node linux-x64/db.musl.node linux-arm64/node.napi.armv7.node", true)]
    [InlineData("linux-x64.node linux-arm64.node linux-x64/db.glibc.node linux-x64/browser.node linux-arm64/db.armv8.node win.js", false)]
    public void A_prebuild_can_be_one_file(string files, bool isForeign) =>
        Assert.All(files.Split(' '), file => Assert.Equal(isForeign, ForeignBuilds.Contains($"node_modules/db/prebuilds/{file}", false)));

    [Fact]
    public async Task Foreign_prebuilds_are_packed_only_on_request()
    {
        using var plugin = new PluginFolder("javascript");
        plugin.Write("index.js");
        plugin.Write("runtimes/win/own.node");
        plugin.Write(".mgrpignore", "!linux-s390x/");
        plugin.Write("node_modules/db/package.json", "{}");
        foreach (var platform in (string[])["darwin-x64+arm64", "win32-x64", "android-arm64", "linux-arm", "linux-s390x", "linux-x64"])
        {
            plugin.Write($"node_modules/db/prebuilds/{platform}/db.node");
        }

        plugin.Write("node_modules/db/prebuilds/win32-arm64.node");

        var (_, files) = await plugin.CollectAsync();

        Assert.Equal(
            ["node_modules/db/prebuilds/linux-s390x/db.node", "node_modules/db/prebuilds/linux-x64/db.node", "runtimes/win/own.node"],
            files.Where(static file => Path.GetExtension(file) == ".node"));
    }
}
