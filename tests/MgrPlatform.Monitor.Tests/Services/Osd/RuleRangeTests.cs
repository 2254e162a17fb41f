using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class RuleRangeTests
{
    [Fact]
    public void A_pools_size_stays_within_the_range_of_its_rule()
    {
        var cluster = new OsdCluster(3);
        var leader = cluster.Leader;
        leader.Command("osd crush rule create-replicated", ("name", "small"), ("root", "default"), ("type", "host"));
        var crush = cluster.Service.Pending.Crush;
        cluster.Service.Pending.NewCrush = crush with { Rules = [crush.Rules[0], crush.Rules[1]! with { MaxSize = 2 }] };
        leader.Command("osd pool create", ("pool", "p"), ("pg_num", 1), ("size", 3));

        Assert.Equal(-Errno.Invalid, Set("crush_rule", "small"));
        Assert.Equal(0, Set("size", "2"));
        Assert.Equal(0, Set("crush_rule", "small"));
        Assert.Equal(-Errno.Invalid, Set("size", "3"));

        int Set(string variable, string value) => leader.Command("osd pool set", ("pool", "p"), ("var", variable), ("val", value)).Code;
    }
}
