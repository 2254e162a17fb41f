using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Tests.Storage;

public sealed class KeySnapshotTests
{
    private static readonly KeySnapshot Keys = Of(["mgr/a", "mgr/a/", "mgr/a/x/1", "mgr/a/\uffff", "mgr/a0", "mgr/b/x", "other"]);

    [Theory]
    [InlineData("", 7)]
    [InlineData("mgr/a/", 3)]
    [InlineData("mgr/a/\uffff", 1)]
    [InlineData("mgr/c/", 0)]
    [InlineData("other", 1)]
    public void The_keys_below_a_prefix_are_counted(string prefix, int count) => Assert.Equal(count, Keys.CountBelow(prefix));

    [Theory]
    [InlineData("mgr/a/", "mgr/a/x/1", "new", false)]
    [InlineData("mgr/a/", "mgr/a/", null, false)]
    [InlineData("mgr/a/", "mgr/a/x/1", "", true)]
    [InlineData("mgr/a/", "mgr/b/x", "new", true)]
    [InlineData("mgr/a/x/", "mgr/a/x/2", "new", false)]
    [InlineData("mgr/a/x/", "mgr/a/y", "new", true)]
    [InlineData("mgr/a", "mgr/a0", "new", false)]
    [InlineData("mgr/", "mgr/b/x", "new", false)]
    public void Only_a_change_below_a_prefix_makes_it_differ(string prefix, string key, string? value, bool isSame)
    {
        Assert.Equal(isSame, Keys.With(key, value).IsSameBelow(Keys, prefix));
        Assert.Equal(isSame, KeySnapshot.Of(Keys.With(key, value)).IsSameBelow(Keys, prefix));
    }

    [Fact]
    public void A_count_or_a_comparison_after_a_write_of_another_module_does_not_enumerate_the_keys()
    {
        var large = Of(Enumerable.Range(0, 20_000).Select(static n => $"mgr/large/{n}"));
        var later = large.With("mgr/small/key", "1");
        var before = GC.GetAllocatedBytesForCurrentThread();

        var result = (later.CountBelow("mgr/large/"), later.IsSameBelow(large, "mgr/large/"));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 50_000);
        Assert.Equal((20_000, true), result);
    }

    private static KeySnapshot Of(IEnumerable<string> keys) => KeySnapshot.Of(keys.Select(static key => KeyValuePair.Create(key, "")));

    [Fact]
    public void A_stamp_changes_with_the_keys_below_its_prefix_and_not_with_those_of_jobs()
    {
        const string Prefix = "mgr/.packages/modules/";
        var keys = Keys.With(Prefix + "a", "1");
        var stamp = keys.StampBelow(Prefix);

        Assert.Same(stamp, keys.With("mgr/.jobs/a/count/1", "{}").StampBelow(Prefix));
        Assert.NotSame(stamp, keys.With(Prefix + "a", "2").StampBelow(Prefix));
        Assert.NotSame(stamp, keys.With(Prefix + "a", null).StampBelow(Prefix));
        Assert.NotSame(KeySnapshot.Of(keys).StampBelow(Prefix), KeySnapshot.Of(Keys).StampBelow(Prefix));
    }
}
