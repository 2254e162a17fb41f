using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>An OSD applies each increment itself and compares the CRC, so the monitor must follow the same rules to the byte.</summary>
public sealed class IncrementRulesTests
{
    private readonly OsdCluster _cluster = new(1);

    [Theory]
    [InlineData(HitSetKind.ExplicitHash, "01010100000001")]
    [InlineData(HitSetKind.ExplicitObject, "01010100000002")]
    public void An_explicit_hit_set_is_encoded_without_parameters(HitSetKind kind, string expected) =>
        Assert.Equal(expected, Convert.ToHexStringLower(WireWriter.Encode(new HitSetParameters(kind, 0, 0, 0))));

    [Fact]
    public void An_explicit_hit_set_that_an_earlier_release_stored_is_still_decoded()
    {
        var reader = new WireReader(Convert.FromHexString("01010700000001010100000000"));

        Assert.Equal(HitSetKind.ExplicitHash, reader.Read<HitSetParameters>().Kind);
        Assert.True(reader.AtEnd);
    }

    [Fact]
    public void An_increment_does_not_replace_a_blocklist_entry()
    {
        _cluster.Leader.Command("osd blocklist", ("blocklistop", "add"), ("addr", "10.0.0.1:0/5"));
        var entry = Assert.Single(_cluster.Map.Daemons.Blocklist);

        var next = Apply(new(), new() { NewBlocklist = new Dictionary<EntityAddress, UTime> { [entry.Key] = new(2_000_000_000, 0) } });

        Assert.Equal(entry, Assert.Single(next.Daemons.Blocklist));
    }

    [Fact]
    public void A_profile_that_is_removed_and_set_in_one_epoch_exists()
    {
        var profiles = new Dictionary<string, OrderedDictionary<string, string>> { ["default"] = new() { ["k"] = "4" } };

        var next = Apply(new() { OldErasureCodeProfiles = ["default"], NewErasureCodeProfiles = profiles }, new());

        Assert.Equal("4", next.Client.ErasureCodeProfiles["default"]["k"]);
    }

    [Fact]
    public void Flags_of_a_device_class_that_is_removed_in_the_same_epoch_are_dropped()
    {
        _cluster.Leader.Command("osd crush class create", ("class", "tape"));

        _cluster.Leader.Command("osd set-group", commit: false, ("flags", "noout"), ("who", new[] { "tape" }));
        _cluster.Leader.Command("osd crush class rm", ("class", "tape"));

        Assert.Empty(_cluster.Map.Daemons.DeviceClassFlags);
    }

    [Fact]
    public void A_new_required_release_sets_the_flags_that_it_implies()
    {
        var next = Apply(new() { NewFlags = (int)OsdMapFlags.RequireLuminous }, new() { NewRequireOsdRelease = Release.Quincy });

        Assert.Equal(OsdMapFlags.RecoveryDeletes | OsdMapFlags.PgLogHardLimit, next.Client.Flags);
    }

    [Fact]
    public void Names_in_the_map_are_in_the_order_of_their_utf8_bytes()
    {
        string[] names = ["\uff5a", "\U0001f600"]; // UTF-16 has them the other way round.
        _cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 8));
        _cluster.Leader.Command("osd pool application enable", ("pool", "p"), ("app", "rgw"));

        foreach (var name in names)
        {
            _cluster.Leader.Command("osd pool application set", ("pool", "p"), ("app", "rgw"), ("key", name), ("value", "1"));
            _cluster.Leader.Command("osd erasure-code-profile set", ("name", name), ("profile", names));
        }

        Assert.Equal(names, _cluster.Map.Client.Pools[1].Applications["rgw"].Keys);
        Assert.Equal(names, _cluster.Map.Client.ErasureCodeProfiles.Keys.TakeLast(2));
        Assert.Equal(names, _cluster.Map.Client.ErasureCodeProfiles[names[0]].Keys.TakeLast(2));
    }

    private OsdMap Apply(OsdIncrementalClientPart client, OsdIncrementalDaemonPart daemons) => OsdMapUpdate.Apply(
        _cluster.Map, new OsdMapIncremental(client with { Fsid = LoneLeader.Fsid, Epoch = _cluster.Map.Epoch + 1 }, daemons, 0, 0));
}
