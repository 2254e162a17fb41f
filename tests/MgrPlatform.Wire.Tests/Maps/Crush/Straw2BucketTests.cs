using System.Numerics;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Wire.Tests.Maps.Crush;

public sealed class Straw2BucketTests
{
    [Fact]
    public void The_estimated_logarithm_is_within_its_bound_for_every_hash()
    {
        var worst = 0.0;
        for (var hash = 0u; hash <= ushort.MaxValue; hash++)
        {
            var exact = (CrushLogarithm.One - CrushLogarithm.Of(hash)) / (double)(1L << 44);
            Assert.True(exact > 0);
            worst = Math.Max(worst, Math.Abs(Straw2Bucket.EstimateLogarithm(new Vector<uint>(hash))[0] - exact));
        }

        Assert.InRange(worst, 0, Straw2Bucket.EstimateError);
    }

    [Theory]
    [InlineData(0x10000L, 0x10000L)] // Equal weights: in large buckets equal hashes tie.
    [InlineData(0L, 3L)]
    [InlineData(0x8000L, 0x140000L)]
    [InlineData(0x7fff0000L, 0x7fffffffL)] // The division drops the most here.
    [InlineData(0L, 0xffffffffL)]
    public void The_vector_path_picks_what_the_scalar_path_picks(long lightest, long heaviest)
    {
        var random = new Random(41);
        float[] scratch = [];
        foreach (var size in Enumerable.Range(1, 35).Append(500).Append(2000))
        {
            int[] items = [.. Enumerable.Range(0, size)];
            int[] ids = [.. items.Select(_ => random.Next(-5000, 5000))];
            uint[] weights = [.. items.Select(_ => (uint)random.NextInt64(lightest, heaviest + 1))];
            var bucket = new Straw2Bucket(items, ids, weights);
            for (var round = 0; round < 300; round++)
            {
                var input = (uint)random.NextInt64();
                var attempt = random.Next(100);
                Assert.Equal(bucket.PickScalar(input, attempt), bucket.Pick(input, attempt, ref scratch));
            }
        }

        // Only the vector path asks for working memory.
        Assert.Equal(Vector.IsHardwareAccelerated, scratch.Length > 0);
    }

    [Fact]
    public void A_bucket_without_any_weight_gives_its_first_item()
    {
        float[] scratch = [];

        Assert.Equal(7, new Straw2Bucket([7, 8, 9], [7, 8, 9], [0, 0, 0]).Pick(1, 0, ref scratch));
    }
}
