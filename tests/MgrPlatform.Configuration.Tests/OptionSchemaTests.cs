using System.Text.Json.Nodes;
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

        Assert.True(schema.All.Count > 1800);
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

    // As get("config_options") of ceph-mgr 16.2.15 returns them.
    [Theory]
    [InlineData("log_max_recent", "default", "500")]
    [InlineData("log_max_recent", "daemon_default", "10000")]
    [InlineData("admin_socket", "flags", """["startup"]""")]
    [InlineData("mon_lease", "default", "5.0")]
    [InlineData("osd_memory_target", "min", "\"939524096\"")]
    [InlineData("debug_mgr", "type", "\"str\"")]
    public void The_document_for_modules_has_cephs_types(string option, string member, string json)
    {
        var options = JsonNode.Parse(OptionSchema.Of(Release.Pacific).Document.Span)!["options"]!.AsArray();

        Assert.Equal(json, options.Single(found => (string?)found!["name"] == option)![member]!.ToJsonString());
    }

    [Theory]
    [InlineData(Release.Pacific)]
    [InlineData(Release.Tentacle)]
    public void A_schema_that_is_read_from_its_document_has_the_same_defaults(Release release)
    {
        var schema = OptionSchema.Of(release);

        Assert.Equal(schema.Defaults, OptionSchema.FromDocument(schema.Document.ToArray()).Defaults);
    }
}
