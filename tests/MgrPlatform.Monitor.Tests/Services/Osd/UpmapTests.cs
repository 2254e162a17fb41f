using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Groups that lie elsewhere than CRUSH says: only as long as that is right.</summary>
public sealed class UpmapTests
{
    private const int Pgs = 64;

    private readonly OsdCluster _cluster = new(5);

    public UpmapTests()
    {
        Run("osd set-require-min-compat-client", ("version", "luminous"));
        Run("osd pool create", ("pool", "p"), ("pg_num", Pgs), ("size", 2));
    }

    private OsdMap Map => _cluster.Map;

    [Fact]
    public void An_upmap_is_dropped_in_the_epoch_that_would_put_both_replicas_on_one_host()
    {
        foreach (var pg in All.Where(pg => !Place(pg).Contains(0)))
        {
            SetItems(pg, Place(pg)[1], 0);
        }

        var before = Map.Client.PgUpmapItems.Count;
        Assert.Contains(Map.Client.PgUpmapItems.Keys, pg => Place(pg).Contains(1));

        Run("osd crush move", ("name", "osd.0"), ("args", new[] { "host=h1" }));

        Assert.InRange(Map.Client.PgUpmapItems.Count, 1, before - 1);
        Assert.All(All, pg => Assert.Equal(2, Place(pg).Select(HostOf).Distinct().Count()));
    }

    [Fact]
    public void An_upmap_is_dropped_in_the_epoch_that_marks_its_OSD_out_or_removes_it()
    {
        var (pg, _, from, to) = Choose(0);
        SetItems(pg, from, to);
        Run("osd out", ("ids", new[] { $"{to}" }));
        Assert.Empty(Map.Client.PgUpmapItems);

        Run("osd in", ("ids", new[] { $"{to}" }));
        Run("osd pg-upmap", ("pgid", $"{pg}"), ("id", new[] { $"{Place(pg)[0]}", $"{to}" }));
        Assert.Equal(to, Place(pg)[1]);
        Run("osd down", ("ids", new[] { $"{to}" }));
        Assert.Single(Map.Client.PgUpmap);

        Run("osd purge-actual", ("id", to), ("yes_i_really_mean_it", true));
        Assert.Empty(Map.Client.PgUpmap);
    }

    [Fact]
    public void An_upmap_is_dropped_when_its_OSD_moves_out_of_the_root_of_the_rule()
    {
        Run("osd crush add-bucket", ("name", "other"), ("type", "root"));
        Run("osd crush move", ("name", "h4"), ("args", new[] { "root=other" }));
        var (pg, _, from, _) = Choose(0);

        var refused = _cluster.Leader.Command("osd pg-upmap-items", ("pgid", $"{pg}"), ("id", new[] { $"{from}", "4" }));
        Assert.Equal(-Errno.Invalid, refused.Code);
        Assert.Contains("osd.4 is outside the root of the pool's CRUSH rule", refused.Status, StringComparison.Ordinal);

        Run("osd crush move", ("name", "h4"), ("args", new[] { "root=default" }));
        (pg, _, from, _) = Choose(0);
        SetItems(pg, from, Free(pg));
        var to = Place(pg)[1];
        Run("osd crush move", ("name", $"h{to}"), ("args", new[] { "root=other" }));

        Assert.Empty(Map.Client.PgUpmapItems);
    }

    [Fact]
    public void An_upmap_that_breaks_the_rule_or_is_invalid_is_refused_with_the_reason()
    {
        var (pg, from) = BesideOsd1();
        var epoch = Map.Epoch;

        Refuse("osd pg-upmap-items", "osd.1 and osd.0 are both in host h1", pg, from, 0);
        Refuse("osd pg-upmap-items", "from osd.2 == to osd.2, no valid upmap items(pairs) is specified", pg, 2, 2);
        Refuse("osd pg-upmap-items", "you must specify pairs of osd ids to be remapped", pg, 2);
        Refuse("osd pg-upmap-items", "num of osd pairs (3) > pool size (2)", pg, 0, 1, 1, 2, 2, 3);
        Refuse("osd pg-upmap", "osd.1 already exists, ", pg, 1, 1);
        Refuse("osd pg-upmap", "num of osds (3) > pool size (2)", pg, 1, 2, 3);
        Assert.Equal(epoch, Map.Epoch);
    }

    [Fact]
    public void A_full_check_drops_invalid_upmaps_that_an_older_release_left()
    {
        var (pg, from) = BesideOsd1();
        var faulty = OsdMapUpdate.Apply(Map, new OsdMapIncremental(
            new OsdIncrementalClientPart
            {
                Fsid = LoneLeader.Fsid, Epoch = Map.Epoch + 1,
                NewPgUpmapItems = new SortedDictionary<PgId, (int, int)[]> { [pg] = [(from, 0)] },
            },
            new OsdIncrementalDaemonPart(),
            0,
            0));

        var pending = new PendingOsdMap(faulty);
        Assert.False(pending.Upmaps.DropWrongUpmaps());
        Assert.True(pending.Upmaps.DropWrongUpmaps(all: true));
        Assert.Empty(pending.Build(UTime.Zero, Features.Default, new()).Next.Client.PgUpmapItems);
    }

    private static IEnumerable<PgId> All => Enumerable.Range(0, Pgs).Select(static seed => new PgId(1, (uint)seed));

    // Moves osd.0 to the host of osd.1; of a group that lies on osd.1 first, the other OSD.
    private (PgId Pg, int From) BesideOsd1()
    {
        Run("osd crush move", ("name", "osd.0"), ("args", new[] { "host=h1" }));
        var pg = All.First(pg => Place(pg)[0] == 1);
        return (pg, Place(pg)[1]);
    }

    private IReadOnlyList<int> Place(PgId pg) => _cluster.Service.Mapper.MapRaw(pg).Upmapped;

    private string HostOf(int osd) => Map.Client.Crush!.ItemNames[Map.Client.Crush.Buckets.First(
        bucket => bucket is not null && bucket.Type == 1 && bucket.Items.Contains(osd))!.Id];

    // A group, the OSD of it that stays, the one that goes, and one to take its place.
    private (PgId Pg, int Stays, int From, int To) Choose(uint seed)
    {
        var pg = new PgId(1, seed);
        return (pg, Place(pg)[0], Place(pg)[1], Free(pg));
    }

    private int Free(PgId pg) => Enumerable.Range(0, 4).First(osd => !Place(pg).Contains(osd));

    private void SetItems(PgId pg, int from, int to)
    {
        Run("osd pg-upmap-items", ("pgid", $"{pg}"), ("id", new[] { $"{from}", $"{to}" }));
        Assert.Contains(to, Place(pg));
    }

    private void Refuse(string prefix, string reason, PgId pg, params int[] osds)
    {
        var result = _cluster.Leader.Command(prefix, ("pgid", $"{pg}"), ("id", osds.Select(static osd => $"{osd}").ToArray()));
        Assert.Equal(-Errno.Invalid, result.Code);
        Assert.Contains(reason, result.Status, StringComparison.Ordinal);
    }

    private void Run(string prefix, params (string Name, object Value)[] arguments)
    {
        var result = _cluster.Leader.Command(prefix, arguments);
        Assert.True(result.Code == 0, $"{prefix}: {result.Status}");
    }
}
