using MgrPlatform.Integration.Tests.Kit;

namespace MgrPlatform.Integration.Tests.Replies;

public sealed class MonitorConfigTests
{
    [Fact]
    public async Task Config_show_has_the_current_options_of_an_mgrp_monitor()
    {
        await using var cluster = await InProcessCluster.StartBareAsync();
        var before = await cluster.UntilAsync("config show mon.a mon_max_pool_pg_num", static result => result.IsSuccess, "mon.a is known");

        await cluster.AskAsync("config set mon mon_max_pool_pg_num 4096");

        Assert.Equal("65536\n", before.OutputText);
        Assert.Matches("mon_max_pool_pg_num +4096 +mon", await cluster.AskAsync("config show mon.a"));
        Assert.Matches("osd_max_backfills +1 +default", await cluster.AskAsync("config show-with-defaults mon.a"));
    }
}
