using System.Text;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Tests.Packages;

public sealed class AccessDifferenceTests
{
    [Theory]
    [InlineData("'documents': ['*']", "'documents': ['df']", "", "documents: *")]
    [InlineData("'documents': ['device']", "'documents': ['device x', 'df', 'df']", "documents: df", "documents: device")]
    [InlineData("'commands': ['osd pool']", "'commands': ['osd pool create']", "", "commands: osd pool")]
    [InlineData("'commands': ['osd pool']", "'commands': ['osd pool', 'osd pools', 'osd']", "commands: osd pools|commands: osd", "")]
    [InlineData("'commands': ['*']", "'commands': ['*', 'module rollback', 'module ls']", "commands: module rollback", "")]
    [InlineData("'commands': ['health']", "'commands': ['health', 'health mute']", "commands: health mute", "")]
    [InlineData("'commands': ['osd perf']", "'commands': ['osd perf', 'osd perf query']", "commands: osd perf query", "")]
    [InlineData("'commands': ['notes']", "'commands': ['notes', 'notes clear']", "commands: notes clear", "")]
    [InlineData("'store': ['a/']", "'store': ['a/', 'a/b', 'a', '*']", "store: a|store: *", "")]
    [InlineData("'remote': ['a.*', 'b.x']", "'remote': ['a.x', 'b.*', '*']", "remote: b.*|remote: *", "")]
    [InlineData("'options': ['a'], 'health': true", "'options': ['b'], 'rados': true", "options: b|rados", "options: a|health")]
    [InlineData("", "'progress': true, 'cluster_log': true", "progress|cluster_log", "")]
    [InlineData("", @"'commands': ['a\n  - rados']", "commands: a   - rados", "")]
    public void Only_access_that_the_other_version_lacks_counts_as_a_change(string before, string after, string added, string removed)
    {
        var difference = AccessDifference.Between(Access(before), Access(after));

        Assert.Equal((added, removed), (string.Join('|', difference.Added), string.Join('|', difference.Removed)));
    }

    [Fact]
    public void Every_capability_is_compared()
    {
        var capabilities = typeof(PluginCapabilities).GetProperties().Count(static property => property.SetMethod?.IsPublic == true);

        var everything = new ModuleAccess("", PluginCapabilities.Unrestricted, Sandbox: null);

        Assert.Equal(capabilities, everything.CapabilitiesBeyond(ModuleAccess.Nothing).Length);
    }

    private static ModuleAccess Access(string capabilities)
    {
        var json = $"{{'name': 'a', 'language': 'python', 'capabilities': {{ {capabilities} }} }}".Replace('\'', '"');
        return ModuleAccess.Of(ManifestReader.Read(Encoding.UTF8.GetBytes(json)).Manifest!);
    }
}
