using MgrPlatform.Manager.Term;
using MgrPlatform.Manager.Tests.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Term;

public sealed class MapLogTests
{
    [Fact]
    public void The_PG_summary_is_written_to_the_cluster_log_only_when_it_changes()
    {
        var scene = PgScene.Load("osd2_down");
        var map = scene.PlayAtRest();
        List<string> lines = [];
        var log = new MapLog(lines.Add);

        log.Follow(map.Current);
        var line = Assert.Single(lines);
        Assert.StartsWith($"pgmap v{map.Current.Version}: ", line, StringComparison.Ordinal);
        Assert.Contains(" objects degraded (", line, StringComparison.Ordinal);

        log.Follow(map.Advance(UTime.FromNanoseconds(scene.Now.ToNanoseconds() + 2_000_000_000)));
        Assert.Single(lines);

        log.Follow(PgScene.Load("healthy").PlayAtRest().Current);
        Assert.Equal(2, lines.Count);
    }
}
