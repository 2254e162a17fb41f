using MgrPlatform.Modules.Basics;

namespace MgrPlatform.Modules.Catalog;

/// <summary>The mistakes that the metadata of a .NET module's assembly shows.</summary>
internal sealed class AssemblyReview
{
    private const int MaxMessages = 100;

    /// <summary>These fail <c>check</c> and <c>pack</c>.</summary>
    public List<string> Warnings { get; } = [];

    public List<string> Notes { get; } = [];

    public List<LevelUse> Uses { get; } = [];

    /// <returns>An empty review if the file is no assembly. Loading the module reports that.</returns>
    public static AssemblyReview Of(string path, ModuleLevel level, PluginManifest? manifest) =>
        AssemblyFacts.Read(path, reader => Of(new ModuleMetadata(reader), level, manifest)) ?? new AssemblyReview();

    private static AssemblyReview Of(ModuleMetadata metadata, ModuleLevel level, PluginManifest? manifest)
    {
        var review = new AssemblyReview();
        if (!level.Has(LevelRule.RequestBinding))
        {
            review.AddRequestBinding(metadata);
        }

        foreach (var message in new MisplacedAttributes(metadata).Find().Take(MaxMessages))
        {
            (level.Has(LevelRule.CheckedConventions) ? review.Warnings : review.Notes).Add(ModuleText.OneLine(message));
            review.Uses.Add(new LevelUse(LevelRule.CheckedConventions, "ignored attributes"));
        }

        // .NET 10 generates the code for a List<T> in an assembly that cannot refer to an unloadable T.
        if (manifest is { IsShared: true } or { IsInHost: true } && metadata.References.Contains("System.Xml.Serialization.XmlSerializer"))
        {
            review.Notes.Add("with shared or host isolation, XmlSerializer fails for a List<T> of the module's own type; "
                + $"put the list in a class of the module, or remove \"isolation\" from {PluginManifest.FileName}");
        }

        return review;
    }

    private void AddRequestBinding(ModuleMetadata metadata)
    {
        if (metadata.References.Contains(ModuleMetadata.SdkPrefix + "ModuleRouteAttribute"))
        {
            Uses.Add(new LevelUse(LevelRule.RequestBinding, "[ModuleRoute]"));
        }

        var exposed = ExposedProperties.Find(metadata).ConvertAll(static name => new LevelUse(LevelRule.RequestBinding, name));
        if (exposed.Count > 0)
        {
            Uses.AddRange(exposed);
            Notes.Add($"SECURITY: an HTTP client can set properties that have no public setter: {LevelAdvice.List(exposed)}. "
                + $"To prevent that, set \"{ModuleLevel.Field}\": \"{ModuleLevel.Newest}\" in {PluginManifest.FileName}");
        }
    }
}
