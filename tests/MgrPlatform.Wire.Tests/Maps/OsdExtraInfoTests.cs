using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Wire.Tests.Maps;

public sealed class OsdExtraInfoTests
{
    /// <summary>What <c>osdmaptool</c> 16.2.15 writes when it has read a map with this fraction.</summary>
    [Theory]
    [InlineData(0x00000000, 0x00000000)]
    [InlineData(0x00000001, 0x00000001)]
    [InlineData(0x01000001, 0x01000000)]
    [InlineData(0x4ccccc00, 0x4ccccc00)]
    [InlineData(0x4ccccccc, 0x4ccccd00)]
    [InlineData(0xffffff7f, 0xffffff00)]
    [InlineData(0xffffff80, 0x00000000)]
    [InlineData(0xffffffff, 0x00000000)]
    public void The_laggy_probability_is_reencoded_as_by_Ceph_daemons(uint read, uint written)
    {
        var bytes = WireWriter.Encode(OsdExtraInfo.None with { LaggyProbability = read });

        var info = new WireReader(bytes).Read<OsdExtraInfo>();

        Assert.Equal(written, info.LaggyProbability);
        Assert.Equal(info, OsdExtraInfo.None.WithLaggyShare(info.LaggyShare()));
    }
}
