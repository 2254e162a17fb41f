using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Configuration.Tests;

public sealed class OptionSchemaTests
{
    [Theory]
    [InlineData(Release.Pacific)]
    [InlineData(Release.Reef)]
    [InlineData(Release.Tentacle)]
    public void Every_row_of_a_table_is_found_by_its_name(Release release)
    {
        var schema = OptionSchema.Of(release);

        Assert.True(schema.All.Count > 1900);
        Assert.All(schema.All, option => Assert.Equal(option.Default, schema.Find(option.Name)?.Default));
    }

    [Theory]
    [InlineData("")]
    [InlineData("mon_leas")]
    [InlineData("on_lease")]
    [InlineData("mon_lease\tfloat")]
    public void A_part_of_a_row_is_not_an_option(string name) => Assert.Null(OptionSchema.FindInAnyRelease(name));

    [Fact]
    public void An_option_of_another_release_is_found_only_when_all_releases_are_searched()
    {
        Assert.Null(OptionSchema.Of(Release.Pacific).Find("log_to_journald"));
        Assert.Equal("bool", OptionSchema.FindInAnyRelease("log_to_journald")?.Type);
    }
}
