using System.Buffers.Binary;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Wire.Tests.Maps;

/// <summary>Ceph 21 appends fields to structures of 20.2. These vectors are written here; none was recorded from a cluster.</summary>
public sealed class UmbrellaEncodingTests
{
    private const uint NextField = 0xc0ffee;

    [Fact]
    public void A_pool_is_read_without_its_shard_mapping_and_shard_counts()
    {
        var known = WireWriter.Encode(new PgPool { StructVersion = 32, NonPrimaryShards = 0b10 }, Features.Tentacle);
        var reader = new WireReader(Extend(known, version: 33, [3, 0, 0, 0, 0, 2, 1, 1, 2, 1, 1]));

        Assert.Equal(known, WireWriter.Encode(reader.Read<PgPool>(), Features.Tentacle));
        Assert.Equal(NextField, reader.ReadUInt32());
    }

    [Fact]
    public void Pg_statistics_are_read_without_an_appended_timestamp()
    {
        var known = WireWriter.Encode(new PgStat { StructVersion = 30, State = PgState.Active, Up = [1, 2], Acting = [2] });
        var reader = new WireReader(Extend(known, version: 31, [1, 2, 3, 4, 5, 6, 7, 8]));

        Assert.Equal(known, WireWriter.Encode(reader.Read<PgStat>()));
        Assert.Equal(NextField, reader.ReadUInt32());
    }

    [Fact]
    public void The_new_pool_flags_have_names() => Assert.Equal(
        ["hashpspool", "split_reads", "supports_omap", "crimson_allow_pg_merge"], OsdFlagNames.ToPoolFlagNames((PoolFlags)0x700001));

    /// <summary>A structure starts with its version, the oldest version that can read it, and its length.</summary>
    private static byte[] Extend(byte[] structure, byte version, byte[] fields)
    {
        byte[] bytes = [version, .. structure[1..], .. fields, .. BitConverter.GetBytes(NextField)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(2), structure.Length - 6 + fields.Length);
        return bytes;
    }
}
