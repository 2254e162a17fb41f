using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class PluginCapabilitiesTests
{
    private static readonly PluginCapabilities Some = new()
    {
        Documents = ["osd_map", "device"],
        Commands = ["osd pool", "status"],
        Store = ["cache/"],
        Remote = ["progress.update", "devicehealth.*"],
        Options = ["telemetry"],
    };

    [Theory]
    [InlineData("osd_map", true)]
    [InlineData("osd_map_crush", false)]
    [InlineData("device WDC_1", true)]
    [InlineData("devices", false)]
    public void Documents_are_allowed_by_name(string name, bool allowed) => Assert.Equal(allowed, Some.AllowsDocument(name));

    [Theory]
    [InlineData("osd pool", true)]
    [InlineData("osd pool create", true)]
    [InlineData("osd poolx", false)]
    [InlineData("osd", false)]
    [InlineData("status", true)]
    public void A_command_prefix_allows_all_commands_that_start_with_it(string prefix, bool allowed) =>
        Assert.Equal(allowed, Some.AllowsCommand(prefix));

    [Theory]
    [InlineData("cache/a", true)]
    [InlineData("cach", false)]
    public void Keys_are_allowed_by_prefix(string key, bool allowed) => Assert.Equal(allowed, Some.AllowsStoreKey(key));

    [Theory]
    [InlineData("progress", "update", true)]
    [InlineData("progress", "clear", false)]
    [InlineData("devicehealth", "anything", true)]
    [InlineData("device", "health.anything", false)]
    public void Remote_calls_are_allowed_by_method_or_module(string module, string method, bool allowed) =>
        Assert.Equal(allowed, Some.AllowsRemote(module, method));

    [Fact]
    public void A_plugin_that_requests_no_capabilities_is_allowed_nothing()
    {
        var none = new PluginCapabilities();

        Assert.False(
            none.AllowsDocument("health") || none.AllowsCommand("status") || none.AllowsStoreKey("a")
                || none.AllowsRemote("a", "b") || none.AllowsOptionsOf("a"));
        Assert.False(none.Health || none.Progress || none.ClusterLog || none.Rados || none.IsUnrestricted);
    }

    [Fact]
    public void A_Ceph_module_is_allowed_everything()
    {
        var all = PluginCapabilities.Unrestricted;

        Assert.True(
            all.AllowsDocument("health") && all.AllowsCommand("status") && all.AllowsStoreKey("a")
                && all.AllowsRemote("a", "b") && all.AllowsOptionsOf("a"));
        Assert.True(Some.AllowsOptionsOf("telemetry") && !Some.AllowsOptionsOf("other"));
    }
}
