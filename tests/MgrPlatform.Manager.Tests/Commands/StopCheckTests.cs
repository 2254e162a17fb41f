using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Placement.Safety;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Tests.Commands;

public sealed class StopCheckTests
{
    [Fact]
    public void Examining_the_PGs_of_the_OSDs_gives_the_same_result_as_examining_all_PGs()
    {
        var verdicts = new HashSet<bool>();
        for (var seed = 0; seed < 20; seed++)
        {
            var random = new Random(seed);
            var hasUnknown = seed == 0;
            var map = GeneratedCluster.Of(64, pg => hasUnknown && pg == 0 ? new PgStat() : RandomPg(random));
            var check = new StopCheck(map, map.OsdMap);
            HashSet<int> safe = [];
            for (var osd = 0; osd < GeneratedCluster.OsdCount; osd++)
            {
                HashSet<int> osds = [.. safe, osd];
                var expected = new OfflinePgs(new ReportedPgs(map, map.OsdMap), osds, map.PgInfos.Select(static pg => pg.Key));

                Assert.Equal(JsonBytes.Text(expected.Write), JsonBytes.Text(check.Report(osds).Write));
                Assert.Equal(expected.IsSafe, check.TryAdd(safe, osd));
                Assert.Equal(expected.IsSafe, safe.Contains(osd));
                verdicts.Add(expected.IsSafe);
            }
        }

        Assert.Equal(2, verdicts.Count);
    }

    [Theory]
    [InlineData(1, 9, "[0,2]")]
    [InlineData(21, 2, "[0,1]")]
    [InlineData(21, 4, "[0,1,2,3]")]
    public void The_largest_safe_set_ends_at_the_maximum_or_in_the_first_bucket_with_a_conflict(int peer, int max, string expected)
    {
        // The first host has osd.0 to osd.2.
        var map = GeneratedCluster.Of(1, _ => GeneratedCluster.On(0, peer, 20));

        var result = GeneratedCluster.Run(map, $$"""{"prefix":"osd ok-to-stop","ids":["0"],"max":{{max}}}""");

        Assert.StartsWith($$"""{"ok_to_stop":true,"osds":{{expected}},""", result.OutputText, StringComparison.Ordinal);
    }

    [Fact]
    public void An_osd_that_alone_has_some_objects_can_be_neither_stopped_nor_destroyed()
    {
        // No OSD has every object, so ceph-mgr would ignore this PG.
        var map = GeneratedCluster.Of(1, static _ => GeneratedCluster.On(0, 10, 20) with
        {
            State = PgState.Active | PgState.Degraded | PgState.RecoveryWait,
            ObjectLocations = [new([new(5, PgShard.NoShard)], 3), new([new(0, PgShard.NoShard)], 4)],
        });

        Assert.Equal(-Errno.Busy, GeneratedCluster.Run(map, """{"prefix":"osd ok-to-stop","ids":["5"]}""").Code);
        Assert.Equal(0, GeneratedCluster.Run(map, """{"prefix":"osd ok-to-stop","ids":["6"]}""").Code);
        Assert.NotEqual(0, GeneratedCluster.Run(map, """{"prefix":"osd safe-to-destroy","ids":["5"]}""").Code);
    }

    private static PgStat RandomPg(Random random)
    {
        int[] Osds() => [.. Enumerable.Range(0, 3).Select(_ => random.Next(GeneratedCluster.OsdCount))];
        return GeneratedCluster.On(Osds()) with
        {
            Up = Osds(),
            State = random.Next(20) switch
            {
                0 => PgState.Peering,
                < 6 => PgState.Active | PgState.Degraded,
                _ => PgState.Active | PgState.Clean,
            },
            AvailableNoMissing = [.. Osds().Select(static osd => new PgShard(osd, PgShard.NoShard))],
        };
    }
}
