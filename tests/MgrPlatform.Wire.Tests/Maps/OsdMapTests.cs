using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Tests.Maps;

public sealed class OsdMapTests
{
    public static TheoryData<string> Maps =>
    [
        .. CapturedMessage.All.Where(static message => message.Type == MessageType.OsdMap).Select(static message => message.Name),
    ];

    [Theory]
    [MemberData(nameof(Maps))]
    public void Every_map_in_a_message_round_trips_byte_for_byte_with_the_right_checksum(string file)
    {
        var message = (MOSDMap)CapturedMessage.Of(file).Decode();

        foreach (var bytes in message.Maps.Values)
        {
            Assert.True(OsdMap.HasValidCrc(bytes));
            Assert.Equal(bytes, WireWriter.Encode(new WireReader(bytes).Read<OsdMap>(), Features.Tentacle));
        }

        foreach (var bytes in message.Incrementals.Values)
        {
            Assert.True(OsdMapIncremental.HasValidCrc(bytes));
            Assert.Equal(bytes, WireWriter.Encode(new WireReader(bytes).Read<OsdMapIncremental>(), Features.Tentacle));
        }

        Assert.NotEmpty(message.Maps.Values.Concat(message.Incrementals.Values));
    }

    [Fact]
    public void Captured_incrementals_produce_a_map_with_their_announced_checksum()
    {
        var messages = Enumerable.Range(0, 4)
            .Select(static i => (MOSDMap)CapturedMessage.Of($"wire/MOSDMap_mon_mon.a-{i}.front").Decode())
            .ToArray();
        var map = new WireReader(messages[0].Maps[24]).Read<OsdMap>();

        for (var epoch = 25u; epoch <= 27; epoch++)
        {
            var bytes = messages.First(message => message.Incrementals.ContainsKey(epoch)).Incrementals[epoch];
            var changes = new WireReader(bytes).Read<OsdMapIncremental>();
            map = OsdMapUpdate.Apply(map, changes);
            Assert.Equal(epoch, map.Epoch);
            Assert.True(OsdMapUpdate.Verify(map, changes));
        }
    }

    /// <summary>
    /// The life of a 16.2.15 cluster: OSDs die, move, are purged and recreated; pools, snapshots, tiers, profiles, upmaps, blocklists come
    /// and go.
    /// </summary>
    [Fact]
    public void Every_recorded_epoch_follows_from_the_previous_one()
    {
        var reader = new WireReader(Vectors.Bytes("osdmaps/16.2.15.bin"));
        var map = new WireReader(reader.ReadBlobSpan()).Read<OsdMap>();
        var epochs = 0;
        while (!reader.AtEnd)
        {
            var changes = new WireReader(reader.ReadBlobSpan()).Read<OsdMapIncremental>();
            map = OsdMapUpdate.Apply(map, changes);
            Assert.True(OsdMapUpdate.Verify(map, changes), $"the map of epoch {map.Epoch}");
            epochs++;
        }

        Assert.Equal(99, epochs);
    }

    [Fact]
    public void The_stop_flag_is_cleared_when_an_OSD_comes_up()
    {
        var map = new WireReader(Vectors.Bytes("enc/OSDMap.full.bin")).Read<OsdMap>();
        var stopped = Next(
            map, client => client with { NewState = new OrderedDictionary<int, uint> { [0] = (uint)(OsdState.Up | OsdState.Stop) } });
        Assert.Equal(OsdState.Stop, stopped.StateOf(0) & (OsdState.Up | OsdState.Stop));

        var back = Next(
            stopped,
            client => client with { NewUpClient = new OrderedDictionary<int, EntityAddressVector> { [0] = EntityAddressVector.Empty } });

        Assert.Equal(OsdState.Up, back.StateOf(0) & (OsdState.Up | OsdState.Stop));

        static OsdMap Next(OsdMap map, Func<OsdIncrementalClientPart, OsdIncrementalClientPart> change) => OsdMapUpdate.Apply(
            map,
            new OsdMapIncremental(
                change(new OsdIncrementalClientPart { Fsid = map.Client.Fsid, Epoch = map.Epoch + 1 }),
                new OsdIncrementalDaemonPart(), 0, 0));
    }

    [Fact]
    public void An_incremental_for_the_wrong_epoch_is_refused()
    {
        var map = new WireReader(Vectors.Bytes("enc/OSDMap.full.bin")).Read<OsdMap>();
        var changes = new WireReader(Vectors.Bytes("enc/OSDMap.incremental.e49.bin")).Read<OsdMapIncremental>();

        Assert.Throws<WireFormatException>(() => OsdMapUpdate.Apply(map, changes));
    }

    [Fact]
    public void An_incremental_with_an_OSD_id_out_of_range_is_refused()
    {
        var map = new WireReader(Vectors.Bytes("enc/OSDMap.full.bin")).Read<OsdMap>();
        var client = new OsdIncrementalClientPart
        {
            Fsid = map.Client.Fsid,
            Epoch = map.Epoch + 1,
            NewWeight = new OrderedDictionary<int, uint> { [7] = 0 },
        };

        var changes = new OsdMapIncremental(client, new OsdIncrementalDaemonPart(), 0, 0);

        Assert.Throws<WireFormatException>(() => OsdMapUpdate.Apply(map, changes));
    }

    [Fact]
    public void One_wrong_bit_shows_in_the_checksum()
    {
        var bytes = Vectors.Bytes("enc/OSDMap.full.bin");
        Assert.True(OsdMap.HasValidCrc(bytes));

        bytes[1000] ^= 1;

        Assert.False(OsdMap.HasValidCrc(bytes));
    }

    [Fact]
    public void A_Tentacle_pool_is_encoded_in_the_Pacific_format_for_a_Pacific_peer()
    {
        var pool = new PgPool { StructVersion = PgPool.TentacleVersion, NonPrimaryShards = 0b1111111110 };

        Assert.Equal(PgPool.TentacleVersion, WireWriter.Encode(pool, Features.Tentacle)[0]);
        Assert.Equal(PgPool.PacificVersion, WireWriter.Encode(pool, Features.Pacific)[0]);
        Assert.Equal(pool.NonPrimaryShards, new WireReader(WireWriter.Encode(pool, Features.Tentacle)).Read<PgPool>().NonPrimaryShards);
    }

    [Fact]
    public void Snapshot_intervals_merge_on_union_and_split_on_subtraction()
    {
        SnapInterval[] removed = [new(1, 2), new(6, 1)];

        var union = SnapIntervals.Union(removed, [new SnapInterval(3, 3)]);

        Assert.Equal([new SnapInterval(1, 6)], union);
        Assert.Equal([new SnapInterval(1, 1), new SnapInterval(4, 3)], SnapIntervals.Subtract(union, [new SnapInterval(2, 2)]));
    }
}
