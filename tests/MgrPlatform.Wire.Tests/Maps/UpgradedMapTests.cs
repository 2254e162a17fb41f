using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Tests.Maps;

/// <summary>Maps that were written before or during an upgrade of Ceph.</summary>
public sealed class UpgradedMapTests
{
    [Theory]
    [InlineData(14, 0xff, 0ul)]
    [InlineData(14, (byte)Release.Luminous, 1ul << 7)]
    [InlineData(15, (byte)Release.Octopus, 1ul << 13)]
    public void A_file_system_from_before_pacific_keeps_what_it_requires_of_clients(ushort version, byte oldestClient, ulong features)
    {
        // These versions end before the required client features, and have no mirror information.
        var old = WireWriter.Encode(new MdsMap { StructVersion = version, FsName = "old", MinCompatClient = oldestClient })[..^4];
        old[2] -= 4; // The structure's length.
        var writer = new WireWriter();
        var scope = writer.BeginStruct(1, 1);
        writer.WriteInt32(1);
        Codecs.Blob.Write(writer, old);
        writer.EndStruct(scope);

        var map = new WireReader(writer.Written).Read<Filesystem>().MdsMap;

        Assert.Equal(("old", MdsMap.PacificVersion), (map.FsName, map.StructVersion));
        Assert.Equal(features, map.RequiredClientFeatures.SingleOrDefault());
    }

    [Fact]
    public void A_manager_map_of_early_pacific_keeps_the_client_names_of_a_later_manager()
    {
        var old = new MgrMap { StructVersion = MgrMap.EarlyPacificVersion, ClientAddresses = [EntityAddressVector.Empty] };

        var stored = WireWriter.Encode(old with { ClientNames = ["volumes"] });

        Assert.Equal(["volumes"], new WireReader(stored).Read<MgrMap>().ClientNames);
    }

    [Fact]
    public void The_epoch_that_requires_tentacle_changes_the_encoding_of_every_pool()
    {
        var map = new WireReader(Vectors.Bytes("enc/OSDMap.full.bin")).Read<OsdMap>();
        var client = new OsdIncrementalClientPart { Fsid = map.Client.Fsid, Epoch = map.Epoch + 1 };
        var daemons = new OsdIncrementalDaemonPart { NewRequireOsdRelease = Release.Tentacle, EncodeFeatures = Features.Tentacle };

        var next = OsdMapUpdate.Apply(map, new OsdMapIncremental(client, daemons, 0, 0));

        Assert.Equal([PgPool.TentacleVersion], next.Client.Pools.Values.Select(static pool => pool.StructVersion).Distinct());
    }
}
