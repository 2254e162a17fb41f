using MgrPlatform.PluginSdk.Placement;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Tests;

/// <summary>Rack r1 has the hosts a and b with one OSD each, and rack r2 has the host c with osd.2 and osd.3.</summary>
public sealed class RuleNeedsTests
{
    private const uint One = 0x10000;

    private static readonly string[] Types = ["osd", "host", "rack", "root"];
    private static readonly string[] Names = ["default", "r1", "r2", "a", "b", "c"];

    private readonly Dictionary<long, CrushChooseArg[]> _weightSets = [];
    private readonly uint[] _reweights = [One, One, One, One];
    private readonly uint[] _states = [.. Enumerable.Repeat((uint)(OsdState.Exists | OsdState.Up), 4)];

    [Theory]
    [InlineData("ChooseLeafFirst 0 host", 3, null)]
    [InlineData("ChooseLeafFirst 0 host", 4, "root default needs 4 host, has a b c")]
    [InlineData("ChooseLeafFirst -1 rack", 3, null)]
    [InlineData("ChooseLeafIndependent 0 rack", 3, "root default needs 3 rack, has r1 r2")]
    [InlineData("ChooseIndependent 0 osd", 5, "root default needs 5 osd, has osd.0 osd.1 osd.2 osd.3")]
    [InlineData("ChooseFirst 2 rack, ChooseLeafFirst 2 host", 4, "rack r2 needs 2 host, has c")]
    [InlineData("ChooseFirst 2 rack, ChooseFirst 2 osd", 4, null)]
    [InlineData("ChooseIndependent 1 host, ChooseIndependent 2 osd", 2, "host a needs 2 osd, has osd.0")]
    [InlineData("ChooseMsr 1 host, ChooseMsr 2 osd", 2, null)]
    [InlineData("ChooseMsr 2 host, ChooseMsr 2 osd", 4, "root default needs 2 host, has c")]
    public async Task A_shortage_names_the_bucket_that_lacks_items(string steps, byte size, string? expected) =>
        Assert.Equal(expected, Describe((await LoadAsync(steps, size)).Shortage));

    [Fact]
    public async Task A_bucket_without_a_usable_osd_is_listed_with_its_osds()
    {
        _reweights[2] = _reweights[3] = 0;

        var shortage = (await LoadAsync("ChooseLeafFirst 0 host", 3)).Shortage;

        Assert.Equal("root default needs 3 host, has a b", Describe(shortage));
        Assert.Equal([2, 3], Assert.Single(shortage!.Excluded));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(2, true)]
    public async Task A_down_osd_is_no_shortage_but_can_prevent_a_rebuild(int osd, bool canRebuild)
    {
        _states[osd] = (uint)OsdState.Exists;

        var needs = await LoadAsync("ChooseLeafFirst 0 host", 3);

        Assert.Null(needs.Shortage);
        Assert.Equal(canRebuild, needs.CanRebuild);
    }

    [Fact]
    public async Task Each_level_has_its_need_and_its_weights()
    {
        _reweights[1] = One / 2;

        var levels = (await LoadAsync("ChooseFirst 2 rack, ChooseLeafFirst 2 host", 4)).Levels;

        Assert.Equal([("rack", 2, 2), ("host", 4, 1)], levels.Select(static level => (level.Type, level.Needed, level.MaxShards)));
        Assert.Equal([1.0, 1.0, 2.0], levels[1].Weights.Values);
        Assert.Equal(("b", 0.125), (levels[1].Rarest, levels[1].RarestChance));
    }

    [Theory]
    [InlineData("ChooseLeafFirst 0 host", 3)]
    [InlineData("ChooseLeafFirst 2 host", 2)]
    [InlineData("ChooseFirst 2 rack, ChooseLeafFirst 2 host", 3)]
    public async Task A_rule_chooses_at_most_the_size_of_the_pool(string steps, int expected) =>
        Assert.Equal(expected, (await LoadAsync(steps, 3)).Chosen);

    [Fact]
    public async Task The_step_of_a_rule_overrides_the_tunable()
    {
        Assert.True(await LoadAsync("ChooseLeafFirst 0 host", 3) is { Tries: 50, TriesStep: null });
        Assert.True(await LoadAsync("SetChooseTries 100 osd, ChooseLeafFirst 0 host", 3) is { Tries: 100, TriesStep: "set_choose_tries" });
    }

    [Theory]
    [InlineData(RackMap.ByHost, 2)]
    [InlineData(RackMap.OnHdd, 3)]
    public async Task The_weight_set_of_a_pool_overrides_the_compat_one(long pool, int excluded)
    {
        _weightSets[CrushMap.CompatChooseArgs] = [new(5, [[One, 0]], [])];
        _weightSets[pool] = [new(5, [[0, One]], [])];

        Assert.Equal([excluded], Assert.Single((await LoadAsync("ChooseFirst 0 osd", 4)).Shortage!.Excluded));
    }

    private static string? Describe(RuleShortage? shortage) =>
        shortage is null ? null : $"{shortage.Bucket} needs {shortage.Needed} {shortage.Type}, has {string.Join(' ', shortage.Usable)}";

    private async Task<RuleNeeds> LoadAsync(string steps, byte size)
    {
        var map = RackMap.Load();
        var choices = steps.Split(", ").Select(static step => step.Split(' ')).Select(static words =>
            new CrushStep(Enum.Parse<CrushOperation>(words[0]), int.Parse(words[1], provider: null), Array.IndexOf(Types, words[2])));
        var type = steps.Contains("Msr", StringComparison.Ordinal) ? CrushRule.MsrFirst : (byte)PoolType.Replicated;
        var crush = new CrushMap
        {
            MaxDevices = 4,
            Buckets =
                [Bucket(-1, 3, -2, -3), Bucket(-2, 2, -4, -5), Bucket(-3, 2, -6), Bucket(-4, 1, 0), Bucket(-5, 1, 1), Bucket(-6, 1, 2, 3)],
            Rules = [new CrushRule(0, type, 1, 10, [new(CrushOperation.Take, -1, 0), .. choices, new(CrushOperation.Emit, 0, 0)])],
            TypeNames = Types.Index().ToDictionary(),
            ItemNames = Names.Select(static (name, index) => (-1 - index, name)).ToDictionary(),
            ChooseArgs = _weightSets,
        };
        var pool = map.Client.Pools[RackMap.ByHost] with { Size = size, PgCount = 1, PgpCount = 1 };
        var client = map.Client with
        {
            Crush = crush,
            MaxOsd = 4,
            OsdStates = _states,
            OsdWeights = _reweights,
            Pools = new Dictionary<long, PgPool> { [RackMap.ByHost] = pool },
        };
        return (await ModelChannel.LoadAsync(map with { Client = client })).Pools["by_host"].Needs!;

        CrushBucket Bucket(int id, ushort level, params int[] items) =>
            map.Client.Crush!.Buckets[0]! with { Id = id, Type = level, Items = items, Weights = [.. items.Select(static _ => One)] };
    }
}
