using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Tests;

public sealed class OsdMapTreeTests
{
    [Fact]
    public void The_tree_shows_weight_sets_as_real_numbers()
    {
        var map = DraftedMap.Of(RackMap.Load(), new OsdMapDraft { CompatWeights = new Dictionary<int, double> { [0] = 77 } });

        var tree = Encoding.UTF8.GetString(OutputBuffer.Collect(output => DocumentJson.Write(output, new OsdTree(map, []).Write)));

        Assert.Contains("\"pool_weights\":{\"(compat)\":[77.0]},\"exists\":1,", tree, StringComparison.Ordinal);
    }

    [Fact]
    public void The_walk_ends_in_a_map_with_a_loop()
    {
        static CrushBucket Bucket(int id, int item) => new(id, 1, CrushAlgorithm.Straw2, 0, 0x10000, [item], [0x10000], []);
        var index = CrushIndex.Of(new CrushMap { Buckets = [Bucket(-1, -2), Bucket(-2, -3), Bucket(-3, -2)] });

        Assert.Equal([-1, -2, -3], index.Roots().SelectMany(index.Walk).Select(static node => node.Id));
    }
}
