using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>
/// What OSDs are told of the groups that they are to make, against a monitor of 16.2.15 whose OSDs went down, up, in and out while they
/// held back 25 groups of three pools. An OSD aborts when this is wrong.
/// </summary>
public sealed class CreatingPgsTests
{
    private readonly SortedDictionary<uint, OsdMap> _maps = [];
    private readonly SortedDictionary<uint, OsdMapIncremental> _changes = [];
    private readonly SortedDictionary<PgId, byte[]> _recorded = [];
    private readonly SortedDictionary<PgId, PgCreation> _orders = [];

    public CreatingPgsTests()
    {
        var reader = new WireReader(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "vectors/osdmaps/16.2.15-creating.bin")));
        var map = new WireReader(reader.ReadBlob()).Read<OsdMap>();
        _maps[map.Epoch] = map;
        byte[] blob;
        for (blob = reader.ReadBlob(); !reader.AtEnd; blob = reader.ReadBlob())
        {
            var change = new WireReader(blob).Read<OsdMapIncremental>();
            map = OsdMapUpdate.Apply(map, change);
            (_changes[map.Epoch], _maps[map.Epoch]) = (change, map);
        }

        ReadCreating(blob);
    }

    [Fact]
    public void PG_histories_match_those_of_ceph_mon_byte_for_byte()
    {
        var histories = New();

        foreach (var map in _maps.Values)
        {
            histories.Follow(new PgMapper(map), map, OrderedBy(map.Epoch));
        }

        Assert.Equal(25, histories.Pgs.Count);
        Check(histories);
    }

    [Theory]
    [InlineData(13)]
    [InlineData(20)]
    [InlineData(27)]
    [InlineData(34)]
    public void A_restarted_monitor_computes_the_same_PG_histories(uint epoch)
    {
        var before = New();
        var stored = OrderedBy(epoch);
        before.Follow(new PgMapper(_maps[epoch]), _maps[epoch], stored);
        stored.SetHistories(epoch, before.Pgs);
        var reader = new WireReader(stored.Encode());
        var read = PgCreations.Decode(ref reader);
        foreach (var (group, order) in _orders)
        {
            read.Order(group.Pool, group.Seed, group.Seed + 1, order);
        }

        var after = New();
        after.Follow(new PgMapper(_maps[35]), _maps[35], read);

        Check(after);
    }

    [Fact]
    public void PG_creations_stored_without_histories_get_them()
    {
        var writer = new WireWriter();
        var scope = writer.BeginStruct(1, 1);
        writer.WriteMap(_orders, Codecs.Of<PgId>(), Codecs.Of<PgCreation>());
        writer.EndStruct(scope);
        var reader = new WireReader(writer.ToArray());
        var histories = New();

        histories.Follow(new PgMapper(_maps[35]), _maps[35], PgCreations.Decode(ref reader));

        Check(histories);
    }

    private CreationHistories New() => new(
        epoch => _maps.GetValueOrDefault(epoch), epoch => _changes.GetValueOrDefault(epoch));

    private PgCreations OrderedBy(uint epoch)
    {
        var creations = new PgCreations();
        foreach (var (group, order) in _orders.Where(pair => pair.Value.Epoch <= epoch))
        {
            creations.Order(group.Pool, group.Seed, group.Seed + 1, order);
        }

        return creations;
    }

    private void Check(CreationHistories histories) => Assert.All(
        _recorded, pair => Assert.Equal(pair.Value, WireWriter.Encode(histories.Pgs[pair.Key])));

    // As Ceph's monitors store it: the groups lie in it as we write them ourselves.
    private void ReadCreating(byte[] bytes)
    {
        var reader = new WireReader(bytes);
        var scope = reader.BeginStruct(3);
        Assert.Equal(34u, reader.ReadUInt32());
        for (var left = reader.ReadUInt32(); left > 0; left--)
        {
            var group = reader.Read<PgId>();
            var recorded = reader.Read<OpaqueStruct>();
            _recorded[group] = WireWriter.Encode(recorded);
            _orders[group] = new WireReader(recorded.Body).Read<PgCreation>();
        }

        _ = scope;
    }
}
