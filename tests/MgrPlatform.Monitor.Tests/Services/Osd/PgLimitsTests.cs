using MgrPlatform.Commands;
using MgrPlatform.Configuration;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class PgLimitsTests
{
    [Theory]
    [InlineData("pg_num", "376", "pool id 1 pg_num 376 size 2 would mean 752 total pgs, which exceeds max 750 ")]
    [InlineData("size", "10", "pool id 1 pg_num 128 size 10 would mean 1280 total pgs, which exceeds max 750 ")]
    public void Pg_num_and_size_cannot_exceed_the_PG_limit_per_OSD(string variable, string value, string refusal)
    {
        var cluster = new OsdCluster(1);
        cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 128), ("size", 2));

        var result = Set(cluster, variable, value);

        Assert.Equal((-34, refusal + "(mon_max_pg_per_osd 250 * num_in_osds 3)"), (result.Code, result.Status));
        Assert.Equal(0, Set(cluster, "pg_num", "375").Code);
    }

    [Fact]
    public void The_PG_limit_per_OSD_is_configurable()
    {
        var cluster = new OsdCluster(4);
        cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 8), ("size", 1));
        cluster.Leader.Context.Configure(cluster.Leader.Context.Config.With(ConfigLevel.Monitor, "mon_max_pg_per_osd", "10"));

        Assert.EndsWith(
            "exceeds max 40 (mon_max_pg_per_osd 10 * num_in_osds 4)", Set(cluster, "pg_num", "41").Status, StringComparison.Ordinal);
        Assert.Equal(0, Set(cluster, "pg_num", "40").Code);
    }

    private static CommandResult Set(OsdCluster cluster, string variable, string value) =>
        cluster.Leader.Command("osd pool set", ("pool", "p"), ("var", variable), ("val", value));
}
