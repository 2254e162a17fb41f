using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class PgTempTests
{
    private static readonly PgId Pg = new(1, 0);
    private readonly OsdCluster _cluster = new(4);
    private readonly int[] _up;

    public PgTempTests()
    {
        _cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 1));
        _up = [.. Placement.Up];
    }

    private PgPlacement Placement => _cluster.Service.Mapper.Map(Pg);

    [Fact]
    public void A_former_primary_cannot_change_the_acting_set()
    {
        _cluster.RequestPgTemp(_up[0], Pg, _up[1..]);

        _cluster.RequestPgTemp(_up[0], Pg, []);

        Assert.Equal(_up[1..], Placement.Acting);
    }

    [Fact]
    public void A_requested_acting_set_replaces_a_temporary_primary()
    {
        _cluster.Leader.Command("osd primary-temp", ("pgid", "1.0"), ("id", _up[2]));

        _cluster.RequestPgTemp(_up[2], Pg, _up[..2]);

        Assert.Equal(_up[0], Placement.ActingPrimary);
    }

    [Fact]
    public void An_entry_is_removed_when_the_up_set_returns_to_it()
    {
        _cluster.Leader.Command("osd out", ("ids", new[] { $"{_up[2]}" }));
        _cluster.RequestPgTemp(_up[0], Pg, _up);
        Assert.Single(_cluster.Map.Client.PgTemp);

        _cluster.Leader.Command("osd in", ("ids", new[] { $"{_up[2]}" }));

        Assert.Empty(_cluster.Map.Client.PgTemp);
    }

    [Fact]
    public void An_entry_with_more_OSDs_than_the_pool_size_is_removed()
    {
        _cluster.RequestPgTemp(_up[0], Pg, [_up[2], _up[1], _up[0]]);
        Assert.Single(_cluster.Map.Client.PgTemp);

        _cluster.Leader.Command("osd pool set", ("pool", "p"), ("var", "size"), ("val", "2"));

        Assert.Empty(_cluster.Map.Client.PgTemp);
    }
}
