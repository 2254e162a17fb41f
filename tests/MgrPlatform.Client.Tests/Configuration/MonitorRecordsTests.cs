using System.Net;
using System.Net.Sockets;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Tests.Configuration;

public sealed class MonitorRecordsTests
{
    // _m._tcp.lab: b.lab:3300 with priority 20, a.lab:3301 with priority 10; names are compressed.
    private static readonly byte[] Reply = Convert.FromHexString(
        "000181800001000200000000" + "025f6d045f746370036c6162000021" + "0001"
        + "c00c002100010000003c000a" + "001400000ce4" + "0162c014"
        + "c00c002100010000003c000a" + "000a00000ce5" + "0161c014");

    [Fact]
    public void A_DNS_response_lists_the_preferred_monitor_first_and_a_truncated_one_lists_none()
    {
        Assert.Equal(["a.lab:3301", "b.lab:3300"], ServiceRecords.Read(Reply));
        Assert.All(Enumerable.Range(0, Reply.Length), static length => Assert.Empty(ServiceRecords.Read(Reply.AsSpan(0, length))));
    }

    [Fact]
    public async Task Dns_is_asked_when_nothing_else_names_a_monitor()
    {
        var configuration = CephConfiguration.Load(new CephConfigurationSource
        {
            Path = "/dev/null", Overrides = new Dictionary<string, string> { ["mon_dns_srv_name"] = "m_lab" },
        });

        var found = await MonitorHosts.FindAsync(
            configuration,
            static (_, _) => Task.FromResult<IPAddress[]>([IPAddress.Loopback]),
            TestContext.Current.CancellationToken,
            static option => MonitorRecords.NameFor(option) == "_m._tcp.lab" ? ServiceRecords.Read(Reply) : []);

        Assert.Equal([3301, 3300], found.Select(static address => address.EndPoint!.Port));
    }

    [Fact]
    public async Task A_record_whose_target_has_no_address_is_skipped_unless_all_are_like_that()
    {
        Assert.Equal(3301, Assert.Single(await FindAsync("retired.lab:3300", "a.lab:3301")).EndPoint!.Port);

        var error = await Assert.ThrowsAsync<ClientException>(() => FindAsync("retired.lab:3300"));
        Assert.Contains("SRV records _ceph-mon._tcp has an address (retired.lab:3300)", error.Message, StringComparison.Ordinal);

        static Task<IReadOnlyList<EntityAddress>> FindAsync(params string[] targets) => MonitorHosts.FindAsync(
            CephConfiguration.Load(new CephConfigurationSource { Path = "/dev/null" }),
            static (host, _) => host == "a.lab"
                ? Task.FromResult<IPAddress[]>([IPAddress.Loopback])
                : throw new SocketException((int)SocketError.HostNotFound),
            TestContext.Current.CancellationToken,
            _ => targets);
    }
}
