using MgrPlatform.Monitor.Services.Status;
using MgrPlatform.Wire.Maps.Service;

namespace MgrPlatform.Monitor.Tests.Services;

public sealed class ServiceSummaryTests
{
    [Theory]
    [InlineData(",portal,", "3 portals active")]
    [InlineData(",,", "3 daemons active")]
    public void Any_daemon_can_name_the_type_of_a_services_daemons(string types, string expected)
    {
        var daemons = types.Split(',').Index().ToDictionary(static each => $"{each.Index}", static each => Daemon(each.Item));

        Assert.Equal(expected, StatusText.Summary(new Service(daemons, "")));
    }

    private static ServiceDaemon Daemon(string type)
    {
        Dictionary<string, string> metadata = type.Length == 0 ? [] : new() { ["daemon_type"] = type };
        return new ServiceDaemon(1, Harness.TestQuorum.Address(0).Addresses[0], 1, default, metadata, new Dictionary<string, string>());
    }
}
