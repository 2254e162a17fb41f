using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class QuotaTests
{
    private const PoolFlags Stopped = PoolFlags.Full | PoolFlags.FullQuota;

    private readonly OsdCluster _cluster = new(1);
    private long _objects;
    private long _bytes;
    private long _unknownPgs;

    public QuotaTests()
    {
        _cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 8));
        _cluster.Service.DigestSource = () => new PgMapDigest
        {
            UnknownPgCount = _unknownPgs,
            Pools = new SortedDictionary<int, PoolStat> { [1] = PoolStat.Zero with { Stats = Contents() } },
        };
    }

    [Theory]
    [InlineData("max_objects", "5")]
    [InlineData("max_bytes", "20k")]
    public void Writes_stop_when_a_pool_reaches_its_quota_and_resume_below_it(string field, string value)
    {
        _cluster.Leader.Command("osd pool set-quota", ("pool", "p"), ("field", field), ("val", value));
        Write(objects: 4);
        Assert.Equal(PoolFlags.None, Flags());

        Write(objects: 5);
        Assert.Equal(Stopped, Flags());
        Assert.Equal(
            "pool 'p' is full (running out of quota)", Assert.Single(_cluster.Service.HealthChecks["POOL_FULL"].Detail));
        Assert.Equal(HealthSeverity.Warning, _cluster.Service.HealthChecks["POOL_FULL"].Severity);

        Write(objects: 4);
        Assert.Equal(PoolFlags.None, Flags());
        Assert.DoesNotContain("POOL_FULL", _cluster.Service.HealthChecks.Keys);
    }

    [Fact]
    public void Removing_a_quota_lets_writes_resume()
    {
        _cluster.Leader.Command("osd pool set-quota", ("pool", "p"), ("field", "max_objects"), ("val", "5"));
        Write(objects: 6);
        _cluster.Leader.Command("osd pool set-quota", ("pool", "p"), ("field", "max_objects"), ("val", "0"));

        Write(objects: 7);

        Assert.Equal(PoolFlags.None, Flags());
    }

    [Fact]
    public void Incomplete_statistics_can_stop_writes_but_do_not_resume_them()
    {
        _cluster.Leader.Command("osd pool set-quota", ("pool", "p"), ("field", "max_objects"), ("val", "5"));
        _unknownPgs = 4;
        Write(objects: 6);
        Write(objects: 3);
        Assert.Equal(Stopped, Flags());

        _unknownPgs = 0;
        Write(objects: 3);
        Assert.Equal(PoolFlags.None, Flags());
    }

    [Fact]
    public void Raising_a_quota_resumes_writes_while_statistics_are_incomplete()
    {
        _cluster.Leader.Command("osd pool set-quota", ("pool", "p"), ("field", "max_objects"), ("val", "5"));
        _unknownPgs = 4;
        Write(objects: 6);
        Assert.Equal(Stopped, Flags());

        _cluster.Leader.Command("osd pool set-quota", ("pool", "p"), ("field", "max_objects"), ("val", "50"));
        Write(objects: 6);
        Assert.Equal(PoolFlags.None, Flags());
    }

    [Theory]
    [InlineData("8E")]
    [InlineData("99999999T")]
    public void A_quota_that_overflows_is_refused_and_not_treated_as_unlimited(string value)
    {
        var result = _cluster.Leader.Command("osd pool set-quota", ("pool", "p"), ("field", "max_bytes"), ("val", value));

        Assert.Equal(-22, result.Code);
        Assert.Contains("value seems to be too large", result.Status, StringComparison.Ordinal);
    }

    private void Write(long objects)
    {
        (_objects, _bytes) = (objects, objects * 4096);
        _cluster.Leader.Pass(TimeSpan.FromSeconds(5));
    }

    private PoolFlags Flags() => _cluster.Map.Client.Pools[1].Flags & ~(PoolFlags.Creating | PoolFlags.HashPsPool);

    private ObjectStatSum Contents() => ObjectStatSum.Of((ObjectStat.Objects, _objects), (ObjectStat.Bytes, _bytes));
}
