using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class DocumentNamesTests
{
    [Fact]
    public void A_misspelt_name_is_reported_with_the_nearest_one()
    {
        var capabilities = new PluginCapabilities { Documents = ["osdmap", "df", "counters", "device", "device abc", "*"] };

        Assert.Equal(
            "capabilities.documents: unknown document 'osdmap'; did you mean 'osd_map'?",
            Assert.Single(DocumentNames.FindUnknown(capabilities)));
    }

    [Fact]
    public void The_bundled_plugins_list_only_known_names()
    {
        var manifests = Directory.GetDirectories(RepositoryFolder.File("plugins"))
            .Select(static folder => ManifestReader.ReadFile(Path.Combine(folder, PluginManifest.FileName)).Manifest!).ToList();

        Assert.NotEmpty(manifests);
        Assert.Empty(manifests.SelectMany(static manifest => DocumentNames.FindUnknown(manifest.Capabilities)));
    }
}
