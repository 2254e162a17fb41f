using MgrPlatform.DevCluster.Fleet;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Tests.Fleet;

public sealed class PgTempRequestsTests
{
    private readonly PgTempRequests _requests = new();
    private object _session = new();
    private TimeSpan _now;

    [Fact]
    public void Only_new_and_changed_entries_are_sent()
    {
        Assert.Equal([0u, 1u], Pass([1, 2], [3, 4]));
        Assert.Empty(Pass([1, 2], [3, 4]));
        Assert.Equal([1u, 2u], Pass([1, 2], [4, 3], [5]));
    }

    [Fact]
    public void An_entry_is_sent_again_on_a_new_session()
    {
        Pass([1, 2]);
        _session = new();

        Assert.Equal([0u], Pass([1, 2]));
    }

    [Fact]
    public void An_entry_that_was_granted_is_sent_again_when_it_is_wanted_again()
    {
        Pass([1, 2]);
        Pass();

        Assert.Equal([0u], Pass([1, 2]));
    }

    [Fact]
    public void An_entry_that_never_arrives_is_repeated()
    {
        Pass([1, 2]);
        _now += PgTempRequests.RepeatInterval / 2;
        Assert.Empty(Pass([1, 2]));

        _now += PgTempRequests.RepeatInterval / 2;
        Assert.Equal([0u], Pass([1, 2]));
    }

    /// <summary>Wants these acting sets for the first PGs of a pool, and returns the seeds of those that are sent.</summary>
    private uint[] Pass(params int[][] wanted)
    {
        var pgs = wanted.Index().ToDictionary(static entry => new PgId(1, (uint)entry.Index), static entry => entry.Item);
        _requests.BeginPass();
        var unsent = _requests.TakeUnsent(new MOSDPGTemp(1, 1, pgs, Forced: false), _session, _now);
        return [.. unsent?.Pgs.Keys.Select(static pg => pg.Seed) ?? []];
    }
}
