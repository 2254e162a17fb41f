using System.Collections.Immutable;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Manager.State;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.State;

public sealed class CephOptionsTests
{
    [Fact]
    public void The_keyring_that_modules_are_told_is_the_managers_own()
    {
        var configuration = CephConfiguration.From(
            CephConfFile.Empty, new CephConfigurationSource { Name = new EntityName(EntityType.Manager, "x") });
        var options = new CephOptions(ImmutableSortedDictionary<string, string>.Empty) { Fill = configuration.Expand };

        Assert.Equal("/var/lib/ceph/mgr/ceph-x/keyring", options.Find("keyring"));
        Assert.Equal(configuration.Find("keyring"), options.Find("keyring"));
    }

    // The values are those of `ceph-conf --show-config-value` in Ceph 16.2.15. The first option is off by default, the second on.
    [Theory]
    [InlineData("True", true, true)]
    [InlineData("TRUE", true, true)]
    [InlineData("2", true, true)]
    [InlineData("-3", true, true)]
    [InlineData("False", false, false)]
    [InlineData("0", false, false)]
    [InlineData("yes", false, true)]
    [InlineData("no", false, true)]
    public void Booleans_are_read_as_ceph_reads_them(string text, bool allowsDelete, bool warns)
    {
        var texts = new Dictionary<string, string> { ["mon_allow_pool_delete"] = text, ["mon_warn_on_pool_no_app"] = text };
        var local = CephOptions.Of(CephConfiguration.From(CephConfFile.Empty, new CephConfigurationSource { Overrides = texts }));
        var stored = new CephOptions(ImmutableSortedDictionary<string, string>.Empty).With(texts);

        foreach (var options in (CephOptions[])[local, stored])
        {
            Assert.Equal(allowsDelete, options.Flag("mon_allow_pool_delete", !allowsDelete));
            Assert.Equal(warns ? "true" : "false", options.Find("mon_warn_on_pool_no_app"));
            Assert.Equal(warns, options.FindTyped("mon_warn_on_pool_no_app")!.GetValue<bool>());
        }
    }
}
