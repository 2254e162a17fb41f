using MgrPlatform.Cli.AsCeph;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Tests.AsCeph;

public sealed class InitialMonitorsTests
{
    private const string First = "[v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]";
    private const string Second = "[v2:10.0.0.2:3300/0,v1:10.0.0.2:6789/0]";

    [Theory]
    [InlineData("--mon-host=10.0.0.2 --public-addr=10.0.0.2", $"b={Second}")]
    [InlineData("--mon-host=[v2:10.0.0.2:3300] --public-addr=10.0.0.2 --mon-initial-members=b", "b=v2:10.0.0.2:3300/0")]
    [InlineData("--mon-host=v2:10.0.0.2:4000 --public-addr=10.0.0.2 --mon-initial-members=b", "b=v2:10.0.0.2:4000/0")]
    [InlineData("--mon-host=10.0.0.1,10.0.0.2 --public-addr=10.0.0.2 --mon-initial-members=a,b", $"a={First} b={Second}")]
    [InlineData("--mon-host=10.0.0.1,10.0.0.2 --mon-initial-members=a,b", $"a={First} b={Second}")]
    public async Task A_monitor_that_knows_every_name_can_form_a_cluster(string options, string members)
    {
        var initial = await ChooseAsync(options);

        Assert.Equal((members, false), (Show(initial), initial.CanOnlyJoin));
    }

    [Theory]
    [InlineData("--mon-host=10.0.0.1 --public-addr=10.0.0.2")]
    [InlineData("--mon-host=10.0.0.1 --public-network=127.0.0.0/8")]
    [InlineData("--mon-host=10.0.0.1,10.0.0.2 --public-addr=10.0.0.2")]
    [InlineData("--mon-host=10.0.0.1,10.0.0.2 --public-addr=10.0.0.2 --mon-initial-members=b")]
    [InlineData("--mon-host=10.0.0.1,10.0.0.2 --public-addr=10.0.0.2 --mon-initial-members=b,a")]
    public async Task A_monitor_that_does_not_know_every_name_can_only_join(string options)
    {
        var initial = await ChooseAsync(options);

        Assert.Equal(($"noname-0={First}", true), (Show(initial), initial.CanOnlyJoin));
    }

    [Theory]
    [InlineData("--mon-host=10.0.0.1", "set public_addr or public_network")]
    [InlineData("--mon-host=10.0.0.2 --public-addr=10.0.0.2 --mon-initial-members=a,b", "list every monitor in both options")]
    public async Task A_monitor_that_can_neither_form_nor_join_a_cluster_is_refused(string options, string advice)
    {
        var error = await Assert.ThrowsAsync<CommandLineException>(() => ChooseAsync(options));

        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--public-addr=10.0.0.2", Second)]
    [InlineData("--public-addr=10.0.0.2:6789", Second)]
    [InlineData("--public-addr=10.0.0.2:3300", "v2:10.0.0.2:3300/0")]
    [InlineData("--public-addr=10.0.0.2 --ms-bind-msgr1=false", "v2:10.0.0.2:3300/0")]
    [InlineData("--public-network=127.0.0.1/32", "[v2:127.0.0.1:3300/0,v1:127.0.0.1:6789/0]")]
    public void A_joining_monitor_has_a_v1_address_by_default(string options, string addresses) =>
        Assert.Equal(addresses, InitialMonitors.FindOwnAddresses(Load(options)).ToString());

    private static CephConfiguration Load(string options) =>
        new DaemonArguments(["-i", "b", "-c", "/dev/null", .. options.Split(' ')], null).Load(EntityType.Monitor, static _ => null);

    private static async Task<InitialMonitors> ChooseAsync(string options)
    {
        var configuration = Load(options);
        var hosts = await InitialMonitors.FindHostsAsync(configuration, TestContext.Current.CancellationToken);
        var names = configuration.Get("mon_initial_members", "").Split(',', StringSplitOptions.RemoveEmptyEntries);
        return InitialMonitors.Choose("b", InitialMonitors.FindOwnAddresses(configuration), hosts, names);
    }

    private static string Show(InitialMonitors initial) =>
        string.Join(' ', initial.Members.Select(static member => $"{member.Name}={member.Addresses}"));
}
