using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Wire.Tests.Maps;

public sealed class SnapIntervalsTests
{
    private const int Ids = 8;

    [Fact]
    public void Interval_operations_match_the_equivalent_set_operations()
    {
        for (var left = 0; left < 1 << Ids; left++)
        {
            for (var right = 0; right < 1 << Ids; right++)
            {
                var (first, second) = (RunsOf(left), RunsOf(right));
                Assert.Equal(RunsOf(left | right), SnapIntervals.Union(first, second));
                Assert.Equal(RunsOf(left & right), SnapIntervals.Intersect(first, second));
                Assert.Equal(RunsOf(left & ~right), SnapIntervals.Subtract(first, second));
            }

            Assert.All(
                Enumerable.Range(0, Ids), id => Assert.Equal((left >> id & 1) == 1, SnapIntervals.Contains(RunsOf(left), (ulong)id)));
        }
    }

    [Fact]
    public void An_interval_that_overflows_is_clamped_to_the_largest_id()
    {
        SnapInterval[] endless = [new(5, ulong.MaxValue)];

        Assert.Equal([new SnapInterval(6, 2)], SnapIntervals.Intersect(endless, [new SnapInterval(6, 2)]));
        Assert.Equal([new SnapInterval(5, 1), new SnapInterval(8, ulong.MaxValue - 8)], SnapIntervals.Subtract(endless, [new(6, 2)]));
    }

    private static SnapInterval[] RunsOf(int bits)
    {
        List<SnapInterval> runs = [];
        for (var id = 0; id < Ids; id++)
        {
            if ((bits >> id & 1) == 0)
            {
                continue;
            }

            if (runs.Count > 0 && SnapIntervals.EndOf(runs[^1]) == (ulong)id)
            {
                runs[^1] = runs[^1] with { Length = runs[^1].Length + 1 };
            }
            else
            {
                runs.Add(new SnapInterval((ulong)id, 1));
            }
        }

        return [.. runs];
    }
}
