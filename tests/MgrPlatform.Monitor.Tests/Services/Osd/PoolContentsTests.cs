using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>The commands that need an empty pool do not take missing statistics for one.</summary>
public sealed class PoolContentsTests
{
    private readonly OsdCluster _cluster = new(1, others: static context => [new FsMapService(context)]);

    public PoolContentsTests()
    {
        _cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 1));
        _cluster.Leader.Command("osd pool create", ("pool", "base"), ("pg_num", 1));
        _cluster.Leader.Send(_cluster.SessionOf(0), new MOSDPGCreated(0, new PgId(1, 0)));
        Assert.False(_cluster.Map.Client.Pools[1].Flags.HasFlag(PoolFlags.Creating));
    }

    [Theory]
    [InlineData("fs new")]
    [InlineData("osd tier add")]
    public void A_new_pool_needs_no_statistics(string command) => Assert.Equal(0, Use(command).Code);

    [Theory]
    [InlineData("fs new")]
    [InlineData("osd tier add")]
    public void An_older_pool_is_refused_until_its_own_PGs_have_reported(string command)
    {
        _cluster.Leader.Pass(TimeSpan.FromMinutes(6));
        AssertIncomplete(Use(command));

        Report(acting: 0);
        AssertIncomplete(Use(command));

        Report(acting: 3);
        Assert.Equal(0, Use(command).Code);
    }

    [Theory]
    [InlineData("fs new")]
    [InlineData("osd tier add")]
    public void A_forced_command_needs_no_statistics(string command)
    {
        _cluster.Leader.Pass(TimeSpan.FromMinutes(6));

        Assert.Equal(0, Use(command, isForced: true).Code);
    }

    [Fact]
    public void A_cache_tier_keeps_flushing_until_it_is_known_to_be_clean()
    {
        CommandResult SetMode(string mode) => _cluster.Leader.Command("osd tier cache-mode", ("pool", "p"), ("mode", mode));
        Use("osd tier add");
        SetMode("readproxy");
        _cluster.Leader.Pass(TimeSpan.FromMinutes(6));

        Report(acting: 0);
        AssertIncomplete(SetMode("none"));

        Report(acting: 3);
        Assert.Equal(0, SetMode("none").Code);
    }

    [Fact]
    public void A_prediction_needs_no_statistics()
    {
        _cluster.Leader.Pass(TimeSpan.FromMinutes(6));
        _cluster.Leader.Command("osd set", ("key", "noout")); // A prediction takes its time from the latest epoch.
        using var scratch = new ScratchMonitor(_cluster.Map, []);

        scratch.Run(new JsonObject { ["prefix"] = "osd tier add", ["pool"] = "base", ["tierpool"] = "p" });

        Assert.Equal(2, scratch.Map.Client.Pools[1].TierOf);
    }

    private static void AssertIncomplete(CommandResult result)
    {
        Assert.Equal(-Errno.Busy, result.Code);
        Assert.Contains("statistics are incomplete", result.Status, StringComparison.Ordinal);
    }

    private CommandResult Use(string command, bool isForced = false) => command == "fs new"
        ? _cluster.Leader.Command(command, ("fs_name", "f"), ("metadata", "p"), ("data", "base"), ("force", isForced))
        : _cluster.Leader.Command(command, ("pool", "base"), ("tierpool", "p"), ("force_nonempty", isForced));

    private void Report(int acting) => _cluster.Service.DigestSource = () => new PgMapDigest
    {
        UnknownPgCount = 1,
        Pools = new SortedDictionary<int, PoolStat> { [1] = PoolStat.Zero with { Acting = acting } },
    };
}
