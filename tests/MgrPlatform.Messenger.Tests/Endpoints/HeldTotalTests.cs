using MgrPlatform.Messenger.Connections;

namespace MgrPlatform.Messenger.Tests.Endpoints;

public sealed class HeldTotalTests
{
    private const long Limit = 32;

    [Theory]
    [InlineData(new long[] { 12, 20 }, new long[] { })]
    [InlineData(new long[] { 12, 40 }, new long[] { 40 })]
    [InlineData(new long[] { 10, 12, 11 }, new long[] { 12, 11 })]
    public void Over_the_limit_the_largest_holders_are_dropped_until_half_is_left(long[] held, long[] cut) =>
        Assert.Equal(cut, HeldTotal.Greedy(held, static bytes => bytes, static _ => true, Limit));

    [Fact]
    public void Lossless_peers_and_peers_that_hold_nothing_are_not_dropped() =>
        Assert.Equal([5L], HeldTotal.Greedy([0L, 40, 5], static bytes => bytes, static bytes => bytes != 40, Limit));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_small_holder_is_not_dropped_when_a_large_one_frees_its_memory_concurrently(int readings)
    {
        long HeldBy(string peer) => peer == "modest" ? 12 : readings-- > 0 ? 40 : 0;

        Assert.DoesNotContain("modest", HeldTotal.Greedy<string>(["modest", "greedy"], HeldBy, static _ => true, Limit));
    }
}
