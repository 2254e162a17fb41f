using MgrPlatform.Client.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Backend;

public sealed class RadosLoginTests
{
    [Fact]
    public void A_module_gets_the_configuration_and_keyring_paths_but_never_the_key()
    {
        var login = RadosLogins.Of(Configuration(
            "[global]\nmon_host = 10.0.0.1\n[mgr]\nkey = AQD0\nkeyring = /k/$name.keyring\n",
            new Dictionary<string, string> { ["mon-host"] = "10.0.0.2" }));

        Assert.Equal(("mgr.y", "ceph", "/etc/ceph/ceph.conf"), (login.Name, login.Cluster, login.Configuration));
        Assert.Equal([new("keyring", "/k/mgr.y.keyring"), new("mon_host", "10.0.0.2")], login.Options);
    }

    [Fact]
    public void A_module_gets_the_absolute_path_of_the_keyring()
    {
        var login = RadosLogins.Of(Configuration("", new Dictionary<string, string> { ["keyring"] = "a, /b" }));

        Assert.Equal($"{Path.GetFullPath("a")},/b", login.Options["keyring"]);
    }

    [Fact]
    public void A_module_gets_the_operators_number_of_messenger_threads_even_if_it_is_the_default()
    {
        var login = RadosLogins.Of(Configuration("[global]\nms async op threads = 3\n", []));

        Assert.Equal("3", login.Options["ms_async_op_threads"]);
    }

    private static CephConfiguration Configuration(string text, Dictionary<string, string> overrides) => CephConfiguration.From(
        CephConfFile.Parse(text, "/etc/ceph/ceph.conf"),
        new CephConfigurationSource { Name = new EntityName(EntityType.Manager, "y"), Overrides = overrides });
}
