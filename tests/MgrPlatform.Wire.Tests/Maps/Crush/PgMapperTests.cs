using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Tests.Maps.Crush;

public sealed class PgMapperTests
{
    /// <summary>A map with an erasure-coded pool, an upmap, temporary assignments, affinities and an OSD that is down.</summary>
    [Fact]
    public void Every_PG_of_a_real_map_is_mapped_as_by_osdmaptool()
    {
        var mapper = new PgMapper(Vectors.Read<OsdMap>(Vectors.Bytes("enc/OSDMap.full.bin")));
        var lines = Vectors.Text("crush/OSDMap.full.pgs.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries);

        foreach (var line in lines)
        {
            var id = line[..line.IndexOf(' ', StringComparison.Ordinal)];
            Assert.True(PgId.TryParse(id, out var pg));
            var placement = mapper.Map(pg);
            Assert.EndsWith(
                $" up ({Text(placement.Up)}, p{placement.UpPrimary}) acting ({Text(placement.Acting)}, p{placement.ActingPrimary})",
                line,
                StringComparison.Ordinal);
        }

        Assert.Equal(237, lines.Length);
    }

    [Fact]
    public void A_nonexistent_PG_maps_to_no_OSDs()
    {
        var mapper = new PgMapper(Vectors.Read<OsdMap>(Vectors.Bytes("enc/OSDMap.full.bin")));

        Assert.Equal(PgPlacement.None, mapper.Map(new PgId(99, 0)));
        Assert.Equal(PgPlacement.None, mapper.Map(new PgId(2, 8)));
    }

    [Fact]
    public void Raising_pg_num_splits_PGs_without_mixing_their_objects()
    {
        for (var number = 0u; number < 100; number++)
        {
            Assert.Equal(PgMapper.StableModulo(number, 12) % 8, PgMapper.StableModulo(number, 8));
        }
    }

    private static string Text(IReadOnlyList<int> osds) => $"[{string.Join(',', osds)}]";
}
