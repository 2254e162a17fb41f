using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Wire.Tests.Maps;

public sealed class OsdPingsTests
{
    private const int Seed = 20261201;

    [Fact]
    public void Packed_pings_round_trip_in_order()
    {
        var random = new Random(Seed);
        OsdPing[] pings =
        [
            new OsdPing(int.MinValue, uint.MaxValue, Times(_ => uint.MaxValue), default),
            new OsdPing(int.MaxValue, 0, default, Times(_ => uint.MaxValue)),
            new OsdPing(-1, 1, Times(static at => at % 2 == 0 ? 0 : uint.MaxValue), Times(static at => 1u << at)),
            .. Enumerable.Range(0, 500).Select(_ => new OsdPing(
                random.Next(), (uint)random.NextInt64(), Times(_ => Number(random)), Times(_ => Number(random)))),
        ];

        var packed = OsdPings.Of(pings);

        List<OsdPing> read = [];
        foreach (var ping in packed)
        {
            read.Add(ping);
        }

        Assert.Equal(pings, read);
        Assert.Equal(pings.Length, packed.Count);
    }

    [Fact]
    public void The_longest_average_is_the_maximum_over_all_peers_periods_and_networks()
    {
        OsdPings pings =
        [
            new OsdPing(1, 0, new PingTimes([1, 2, 3], [9, 9, 9], [9, 9, 9], 9), default),
            new OsdPing(2, 0, new PingTimes([3, 2, 1], [9, 9, 9], [9, 9, 9], 9), new PingTimes([1, 7, 3], [9, 9, 9], [9, 9, 9], 9)),
        ];

        Assert.Equal(7u, pings.MaxAverage);
        Assert.Equal(0u, OsdPings.None.MaxAverage);
    }

    /// <summary>Of any length in bytes.</summary>
    private static uint Number(Random random) => (uint)random.NextInt64() >> random.Next(32);

    private static PingTimes Times(Func<int, uint> number)
    {
        uint[] numbers = [.. Enumerable.Range(0, 10).Select(number)];
        return new PingTimes(numbers.AsSpan(0, 3), numbers.AsSpan(3, 3), numbers.AsSpan(6, 3), numbers[9]);
    }
}
