using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class EmergencyCipherTests
{
    [Theory]
    [InlineData("", false)]
    [InlineData("aes256k", false)]
    [InlineData("aes,aes256k", true)]
    public void The_option_admits_a_key_that_the_monmap_no_longer_allows(string option, bool isAdmitted)
    {
        var config = new MonitorOptions().Config.With(ConfigLevel.Startup, MonitorKeys.EmergencyCiphers.Name, option);
        var cluster = new TestQuorum(1, options: new MonitorOptions { Config = config }).Start();
        var admin = cluster.Connect("a");
        admin.Run(new Dictionary<string, object>
        {
            ["prefix"] = "auth get-or-create", ["entity"] = "client.old", ["caps"] = (string[])["mon", "allow r"], ["key_type"] = "aes",
        });

        admin.Type("mon set auth_allowed_ciphers aes256k");

        Assert.Equal(isAdmitted, cluster.Leader.Core.Keys.Find(new EntityName(EntityType.Client, "old")) is not null);
        cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.Equal(option.Length > 0, admin.Type("health detail").Contains("AUTH_EMERGENCY_CIPHERS_SET", StringComparison.Ordinal));
    }
}
