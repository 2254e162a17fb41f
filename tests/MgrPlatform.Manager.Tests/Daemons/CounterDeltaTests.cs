using MgrPlatform.Manager.Daemons;

namespace MgrPlatform.Manager.Tests.Daemons;

public sealed class CounterDeltaTests
{
    [Theory]
    [InlineData(0, 64)]
    [InlineData(0.005, 64)] // Most groups are unchanged.
    [InlineData(0.5, 6)]
    [InlineData(0.5, 64)]
    [InlineData(1, 6)]
    [InlineData(1, 64)]
    public void Any_part_of_a_reading_can_be_restored_alone(double changedShare, int maxBits)
    {
        const int Count = 1000;
        var random = new Random(1);
        ulong Change() => random.NextDouble() < changedShare ? 1UL << random.Next(maxBits) : 0;
        ulong[] older = [.. Enumerable.Range(0, Count).Select(_ => (ulong)random.NextInt64())];
        ulong[] newer = [.. older.Select(value => unchecked(random.Next(2) == 0 ? value + Change() : value - Change()))];
        var delta = CounterDelta.Encode(older, newer, new byte[CounterDelta.MaxLength(Count)]);

        for (var offset = 0; offset < Count; offset++)
        {
            var part = offset..Math.Min(offset + 2, Count);
            var values = newer[part];
            CounterDelta.StepBack(delta, values, offset);
            Assert.Equal(older[part], values);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(16)]
    [InlineData(33)]
    public void The_largest_differences_fit_the_buffer_and_an_unchanged_reading_takes_no_space(int count)
    {
        var older = new ulong[count];
        ulong[] newer = [.. Enumerable.Repeat(1UL << 63, count)];
        var buffer = new byte[CounterDelta.MaxLength(count)];

        Assert.Equal(0, CounterDelta.Encode(newer, newer, buffer).Length);
        CounterDelta.StepBack(CounterDelta.Encode(older, newer, buffer), newer);
        Assert.Equal(older, newer);
    }
}
