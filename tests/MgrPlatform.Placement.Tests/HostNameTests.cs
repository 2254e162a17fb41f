using System.Text.Json.Nodes;
using MgrPlatform.Placement.Runbooks;
using MgrPlatform.TestKit;

namespace MgrPlatform.Placement.Tests;

/// <summary>In each list of names, the first is reported by osd.0, the second by osd.3, and the third by mgr.x.</summary>
public sealed class HostNameTests
{
    [Theory]
    [InlineData("10.0.0.1 10.0.0.2 10.0.0.2", "10.0.0.1", "osd.0")]
    [InlineData("10.0.0.1 10.0.0.2 10.0.0.2", "10.0.0.9", null)]
    [InlineData("10.0.0.1 b b", "10", null)]
    [InlineData("n.east n.west n.west", "N.west", "osd.3 mgr.x")]
    [InlineData("n.east n.west n.west", "n", null)]
    [InlineData("n.east b b", "n.west", null)]
    [InlineData("n n.west n.west", "n", "osd.0")]
    [InlineData("n n.west n", "n.west", "osd.3")]
    [InlineData("n.east b n", "n", "osd.0 mgr.x")]
    [InlineData("n.east b n", "n.east", "osd.0 mgr.x")]
    [InlineData("n b n", "n.east", "osd.0 mgr.x")]
    public void A_name_selects_only_its_own_host(string reported, string name, string? daemons)
    {
        var selection = Select(reported, name);

        Assert.Equal(daemons?.Split(' '), selection?.Names);
        Assert.Null(selection?.Gap);
    }

    [Theory]
    [InlineData("n.east n.west n", "n.east")]
    [InlineData("10.0.0.1 10.0.0.2 10", "10.0.0.1")]
    public void A_daemon_that_reports_an_ambiguous_name_is_not_overlooked(string reported, string name) =>
        Assert.Equal("it is unknown where mgr.x runs", Select(reported, name)?.Gap);

    [Fact]
    public void The_error_for_an_ambiguous_name_has_the_full_names() => Assert.Equal(
        "the name 'n' is ambiguous; use a full name, such as n.east or n.west",
        Create("n.east n.west b").DescribeUnknown(new Target(Place: "n")));

    private static Selection? Select(string reported, string name) => Create(reported).Select(new Target(Place: name), RackMap.Load());

    private static Inventory Create(string reported)
    {
        var names = reported.Split(' ');
        var daemons = new ClusterDaemons
        {
            ReadMgrMap = static () => new JsonObject { ["active_name"] = "x" },
            MetadataOf = _ => new Dictionary<string, string> { ["hostname"] = names[2] },
        };
        return new Inventory(RackMap.Load(), daemons, new Dictionary<int, string> { [0] = names[0], [3] = names[1] }.GetValueOrDefault);
    }
}
