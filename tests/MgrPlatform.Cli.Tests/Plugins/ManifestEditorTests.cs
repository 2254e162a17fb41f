using System.Text;
using MgrPlatform.Cli.Plugins;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Plugins;

public sealed class ManifestEditorTests
{
    private static readonly string Head = "\uFEFF" + """{"name": "a", /* é */ "language": "python"}"""[..^1];

    // Single quotes stand for double quotes.
    [Theory]
    [InlineData("{}", "{'documents': ['df']}")]
    [InlineData("{'documents': []}", "{'documents': ['df']}")]
    [InlineData("{'documents': ['osd_map' /* ] */]}", "{'documents': ['osd_map', 'df' /* ] */]}")]
    [InlineData("{'documents': ['*']}", "{'documents': ['*']}")]
    [InlineData("{'documents': ['health',]}", "{'documents': ['health', 'df',]}")]
    [InlineData("{\n  'health': true // a, b\n}", "{\n  'health': true, // a, b\n  'documents': ['df']\n}")]
    [InlineData("{\r\n\t'health': true, // é\r\n}", "{\r\n\t'health': true, // é\r\n\t'documents': ['df'],\r\n}")]
    [InlineData("{\n  'health': true\n  ,}", "{\n  'health': true, 'documents': ['df']\n  ,}")]
    [InlineData("{'documents': [\n  'health' /* a\n b */\n]}", "{'documents': [\n  'health', /* a\n b */\n  'df'\n]}")]
    public void An_entry_is_added_in_the_layout_of_the_manifest(string before, string after) =>
        Assert.Equal(Manifest($", 'capabilities': {after}"), Allow($", 'capabilities': {before}", new CapabilityEntry("documents", "df")));

    [Fact]
    public void A_missing_section_is_added_and_a_name_is_escaped() => Assert.Equal(
        Manifest(""", 'capabilities': { 'store': ['a\'é'], 'health': true }"""), Allow("", new("store", "a\"é"), new("health")));

    [Fact]
    public void A_flag_that_is_false_is_changed() => Assert.Equal(
        Manifest(", 'capabilities': {'health': true}"), Allow(", 'capabilities': {'health': false}", new CapabilityEntry("health")));

    [Fact]
    public void A_capability_that_needs_a_grant_for_the_sandbox_is_left_to_the_author()
    {
        var before = Encoding.UTF8.GetBytes(Manifest(", 'sandbox': {}"));

        var (after, refusals) = ManifestEditor.Allow(before, [new("rados")]);

        Assert.Equal(before, after);
        Assert.Contains("needs the grant \"network\"", Assert.Single(refusals), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{}", "df", "add 'documents': ['df'] to 'capabilities'")]
    [InlineData("{'documents': []}", "df", "add 'df' to the field 'documents'")]
    [InlineData("{'health': false}", null, "set the field 'health' to true")]
    public void The_advice_fits_the_fields_that_the_manifest_has(string capabilities, string? document, string advice)
    {
        var manifest = ManifestReader.Read(Encoding.UTF8.GetBytes(Manifest($", 'capabilities': {capabilities}"))).Manifest;
        var entry = new CapabilityEntry(document is null ? "health" : "documents", document);

        Assert.Equal(advice.Replace('\'', '"'), entry.AdviseFor(manifest));
    }

    [Fact]
    public void Repeated_keys_of_a_package_are_found_and_the_last_one_applies()
    {
        var json = Manifest(", 'name': 'b', 'capabilities': {'store': ['x'], 'store': ['y'], 'store': ['z']}");

        var manifest = ManifestReader.Read(Encoding.UTF8.GetBytes(json), isPacked: true).Manifest!;

        Assert.Equal(["name", "capabilities.store"], manifest.RepeatedKeys);
        Assert.Equal(("b", "z"), (manifest.Name, Assert.Single(manifest.Capabilities.Store)));
    }

    private static string Manifest(string fields) => $"{Head}{fields.Replace('\'', '"')}}}";

    private static string Allow(string fields, params CapabilityEntry[] entries) =>
        Encoding.UTF8.GetString(ManifestEditor.Allow(Encoding.UTF8.GetBytes(Manifest(fields)), entries).Json);
}
