using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class BlocklistTests
{
    private readonly OsdCluster _cluster = new(1);

    private OsdMapDaemonPart Map => _cluster.Map.Daemons;

    [Fact]
    public void A_range_is_blocklisted_until_it_expires_or_is_removed()
    {
        Assert.StartsWith("blocklisting cidr:10.0.0.0:0/24 until ", Range("add", "10.0.0.0/24").Status, StringComparison.Ordinal);
        Assert.StartsWith("blocklisting cidr:[fd00::]:0/8 until ", Range("add", "fd00::/8", 100).Status, StringComparison.Ordinal);
        Assert.Equal(OsdMapDaemonPart.RangeBlocklistVersion, Map.StructVersion);
        Assert.All(Map.RangeBlocklist.Keys, static range => Assert.Equal(EntityAddressType.Cidr, range.Type));

        _cluster.Leader.Pass(TimeSpan.FromSeconds(101));
        Assert.Equal("cidr:10.0.0.0:0/24", Assert.Single(Map.RangeBlocklist).Key.ToString());

        Assert.Equal("un-blocklisting cidr:10.0.0.0:0/24", Range("rm", "10.0.0.0/24").Status);
        Assert.Equal("cidr:10.0.0.0:0/24 isn't blocklisted", Range("rm", "10.0.0.0/24").Status);
        Assert.Empty(Map.RangeBlocklist);
        Assert.Equal(OsdMapDaemonPart.PacificVersion, Map.StructVersion);
    }

    [Fact]
    public void Incrementals_for_range_changes_reproduce_the_full_map_checksum()
    {
        foreach (var operation in (string[])["add", "rm"])
        {
            var before = _cluster.Map;
            Range(operation, "10.0.0.0/24");

            var changes = new WireReader(_cluster.Leader.Store.Get("osdmap", $"{_cluster.Map.Epoch}")!).Read<OsdMapIncremental>();
            Assert.True(OsdMapUpdate.Verify(OsdMapUpdate.Apply(before, changes), changes));
        }
    }

    [Fact]
    public void Blocklisted_ranges_are_listed()
    {
        Range("add", "10.0.0.0/24");
        One("add", "10.1.0.1:0/77");

        var until = Map.RangeBlocklist.Values.Single();
        Assert.Equal($"10.1.0.1:0/77 {until}\ncidr:10.0.0.0:0/24 {until}\n", _cluster.Leader.Text("osd blocklist ls"));
        Assert.Contains(
            $"\nrange blocklist cidr:10.0.0.0:0/24 expires {until}\n", _cluster.Leader.Text("osd dump"), StringComparison.Ordinal);
        Assert.Equal(
            $$"""[{"addr":"10.1.0.1:0/77","until":"{{until}}"},{"range":"10.0.0.0:0/24","until":"{{until}}"}]""",
            _cluster.Leader.Text("osd blocklist ls", ("format", "json")));
    }

    [Fact]
    public void Clear_removes_all_blocklist_entries()
    {
        Range("add", "10.0.0.0/24");
        One("add", "10.1.0.1:0/77");

        _cluster.Leader.Command("osd blocklist clear");

        Assert.Empty(Map.RangeBlocklist);
        Assert.Empty(Map.Blocklist);
    }

    [Theory]
    [InlineData("10.0.0.0/33", "Too many bits in range for that protocol!")]
    [InlineData("10.0.0.1", "does not parse as a CIDR range")]
    [InlineData("10.0.0.1:6800/24", "does not parse as a CIDR range")]
    [InlineData("host1/24", "unable to parse address host1/24")]
    public void An_invalid_range_is_refused(string range, string reason)
    {
        var result = Range("add", range);

        Assert.Equal(-Errno.Invalid, result.Code);
        Assert.Contains(reason, result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public void A_CIDR_range_is_not_mistaken_for_an_address_with_a_nonce()
    {
        var result = One("add", "10.0.0.0/24");

        Assert.Equal(-Errno.Invalid, result.Code);
        Assert.Contains("use 'ceph osd blocklist range add 10.0.0.0/24'", result.Status, StringComparison.Ordinal);
        Assert.Equal(0, One("add", "10.0.0.1:0/24").Code);
        Assert.Equal(0, One("add", "10.0.0.1/3710147553").Code);
        Assert.Equal(2, Map.Blocklist.Count);
    }

    [Fact]
    public void An_entry_lasts_until_its_latest_requested_expiry()
    {
        One("add", "10.0.0.1:0/5", 100);
        One("add", "10.0.0.1:0/5", 5000);
        One("add", "10.0.0.1:0/5", 10);

        _cluster.Leader.Pass(TimeSpan.FromSeconds(4990));
        Assert.Single(Map.Blocklist);

        _cluster.Leader.Pass(TimeSpan.FromSeconds(11));
        Assert.Empty(Map.Blocklist);
    }

    [Fact]
    public void A_range_is_refused_if_an_OSD_does_not_support_range_blocklisting()
    {
        _cluster.Leader.Command("osd down", ("ids", new[] { "0" }));
        var session = _cluster.Leader.Connect("osd.0", "v2:127.0.0.1:6800/2");
        _cluster.Leader.Send(session, new MOSDBoot
        {
            PaxosVersion = _cluster.Map.Epoch,
            Superblock = new OsdSuperblock
            {
                ClusterFsid = LoneLeader.Fsid, OsdFsid = OsdCluster.Uuid(0), CurrentEpoch = _cluster.Map.Epoch, NewestMap = 3,
            },
            ClusterAddresses = session.Addresses,
            Features = Features.Default & ~Features.RangeBlocklist,
        });
        Assert.True(_cluster.Map.IsUp(0));

        var result = Range("add", "10.0.0.0/24");

        Assert.Equal(-Errno.NotSupported, result.Code);
        Assert.Contains("osd.0 does not support range blocklisting", result.Status, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_second_add_leaves_the_map_entry_unchanged_as_osds_do_and_still_extends_it(bool isRange)
    {
        CommandResult Add(double seconds) => isRange ? Range("add", "10.0.0.0/24", seconds) : One("add", "10.0.0.1:0/5", seconds);
        IReadOnlyDictionary<EntityAddress, UTime> Entries() => isRange ? Map.RangeBlocklist : Map.Blocklist;
        Add(100);
        var first = Assert.Single(Entries());
        var extended = UTime.From(_cluster.Leader.Context.Now.ToDateTimeOffset().AddSeconds(5000));

        Add(5000);

        Assert.Equal(first, Assert.Single(Entries()));
        Assert.Equal($"{first.Key} {extended}\n", _cluster.Leader.Text("osd blocklist ls"));
        _cluster.Leader.Pass(TimeSpan.FromSeconds(4990));
        Assert.Single(Entries());
        _cluster.Leader.Pass(TimeSpan.FromSeconds(11));
        Assert.Empty(Entries());
    }

    [Fact]
    public void An_extension_ends_when_its_entry_is_removed()
    {
        One("add", "10.0.0.1:0/5", 100);
        One("add", "10.0.0.1:0/5", 5000);
        One("rm", "10.0.0.1:0/5");
        One("add", "10.0.0.1:0/5", 100);

        _cluster.Leader.Pass(TimeSpan.FromSeconds(101));

        Assert.Empty(Map.Blocklist);
    }

    [Fact]
    public void Extensions_are_stored_in_format_1()
    {
        One("add", "10.0.0.1:0/5", 100);
        One("add", "10.0.0.1:0/5", 5000);

        const string Header = "010137000000" + "01000000";
        const string Address = "0101011c000000030000000500000010000000020000000a0000010000000000000000";
        const string Times = "64d2496b00000000" + "88e5496b00000000";
        var stored = _cluster.Leader.Store.Get("osdmap", "blocklist_extensions");
        Assert.Equal(Header + Address + Times, Convert.ToHexStringLower(stored ?? []));
    }

    [Theory]
    [InlineData("osd blocklist", "blocklistop", "blacklistop")]
    [InlineData("osd blacklist", "blacklistop", "blocklistop")]
    public void The_operation_can_have_either_name_and_only_rm_removes(string prefix, string name, string alias)
    {
        const string Address = "10.0.0.1:0/500";
        Assert.True(_cluster.Leader.Command(prefix, (alias, "add"), ("addr", Address)).IsSuccess);
        Assert.True(_cluster.Leader.Command(prefix, (name, "add"), (alias, "rm"), ("addr", Address)).IsSuccess);
        Assert.Equal(-Errno.Invalid, _cluster.Leader.Command(prefix, (name, "ad"), ("addr", Address)).Code);
        Assert.Single(Map.Blocklist);

        Assert.True(_cluster.Leader.Command(prefix, (alias, "rm"), ("addr", Address)).IsSuccess);
        Assert.Empty(Map.Blocklist);
    }

    private CommandResult Range(string operation, string range, double seconds = 3600) => _cluster.Leader.Command(
        "osd blocklist", ("range", "range"), ("blocklistop", operation), ("addr", range), ("expire", seconds));

    private CommandResult One(string operation, string address, double seconds = 3600) => _cluster.Leader.Command(
        "osd blocklist", ("blocklistop", operation), ("addr", address), ("expire", seconds));
}
