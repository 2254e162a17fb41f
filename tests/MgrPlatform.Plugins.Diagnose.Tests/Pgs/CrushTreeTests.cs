using System.Text.Json;
using MgrPlatform.Plugins.Diagnose.Pgs;

namespace MgrPlatform.Plugins.Diagnose.Tests.Pgs;

public sealed class CrushTreeTests
{
    private const string Take = """{"op": "take", "item": -1, "item_name": "default"}""";

    [Theory]
    [InlineData("chooseleaf_firstn 0 host", 3, null)]
    [InlineData("chooseleaf_firstn 0 host", 4, "root default needs 4 host, has a b c")]
    [InlineData("chooseleaf_firstn -1 rack", 3, null)]
    [InlineData("chooseleaf_indep 0 rack", 3, "root default needs 3 rack, has r1 r2")]
    [InlineData("choose_indep 0 osd", 5, "root default needs 5 osd, has osd.0 osd.1 osd.2 osd.3")]
    [InlineData("choose_firstn 2 rack, chooseleaf_firstn 2 host", 4, "rack r2 needs 2 host, has c")]
    [InlineData("choose_firstn 2 rack, choose_firstn 2 osd", 4, null)]
    [InlineData("choose_indep 1 host, choose_indep 2 osd", 2, "host a needs 2 osd, has osd.0")]
    [InlineData("choosemsr 1 host, choosemsr 2 osd", 2, null)]
    [InlineData("choosemsr 2 host, choosemsr 2 osd", 4, "root default needs 2 host, has c")]
    public void A_shortage_names_the_bucket_that_lacks_items(string steps, int size, string? expected)
    {
        var shortage = Tree(steps).FindShortage("rule", size, static _ => true);

        Assert.Equal(expected, Describe(shortage));
    }

    [Fact]
    public void A_bucket_without_a_usable_osd_is_listed_with_its_osds()
    {
        var shortage = Tree("chooseleaf_firstn 0 host").FindShortage("rule", 3, static osd => osd < 2);

        Assert.Equal("root default needs 3 host, has a b", Describe(shortage));
        Assert.Equal([2, 3], Assert.Single(shortage!.Lacking));
    }

    [Theory]
    [InlineData("chooseleaf_firstn 0 host", 3)]
    [InlineData("chooseleaf_firstn 2 host", 2)]
    [InlineData("choose_firstn 2 rack, chooseleaf_firstn 2 host", 3)]
    public void A_rule_chooses_at_most_the_size_of_the_pool(string steps, int expected) =>
        Assert.Equal(expected, Tree(steps).CountChosen("rule", 3));

    [Fact]
    public void The_step_of_a_rule_overrides_the_tunable()
    {
        Assert.Equal(("the tunable choose_total_tries", 50), Tree("chooseleaf_indep 0 host").TriesOf("rule"));
        Assert.Equal(("the rule's step set_choose_tries", 100), Tree("set_choose_tries 100 -, chooseleaf_indep 0 host").TriesOf("rule"));
    }

    [Fact]
    public void The_weight_set_of_a_pool_overrides_the_compat_one()
    {
        var tree = Tree("chooseleaf_firstn 0 host");

        Assert.Equal([2], tree.WithoutWeightInSet(7));
        Assert.Equal([3], tree.WithoutWeightInSet(8));
    }

    private static string? Describe(Shortage? shortage) =>
        shortage is null ? null : $"{shortage.Bucket} needs {shortage.Needed} {shortage.Type}, has {string.Join(' ', shortage.Usable)}";

    private static CrushTree Tree(string steps)
    {
        var choices = steps.Split(", ").Select(static step => step.Split(' '))
            .Select(static words => $$"""{"op": "{{words[0]}}", "num": {{words[1]}}, "type": "{{words[2]}}"}""");
        return new CrushTree(JsonElement.Parse($$"""
            {
              "buckets": [
                {{Bucket(-1, "root", "default", -2, -3)}}, {{Bucket(-2, "rack", "r1", -4, -5)}}, {{Bucket(-3, "rack", "r2", -6)}},
                {{Bucket(-4, "host", "a", 0)}}, {{Bucket(-5, "host", "b", 1)}}, {{Bucket(-6, "host", "c", 2, 3)}}
              ],
              "rules": [{"rule_name": "rule", "steps": [{{Take}}, {{string.Join(',', choices)}}, {"op": "emit"}]}],
              "tunables": {"choose_total_tries": 50},
              "choose_args": {"-1": [{"bucket_id": -6, "weight_set": [[1, 0]]}], "7": [{"bucket_id": -6, "weight_set": [[0, 1]]}]}
            }
            """));
    }

    private static string Bucket(int id, string type, string name, params int[] items)
    {
        var children = string.Join(',', items.Select(static item => $$"""{"id": {{item}}}"""));
        return $$"""{"id": {{id}}, "type_name": "{{type}}", "name": "{{name}}", "weight": 1, "items": [{{children}}]}""";
    }
}
