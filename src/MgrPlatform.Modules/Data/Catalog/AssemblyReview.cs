using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>The mistakes that the metadata of a .NET module's assembly shows.</summary>
internal sealed class AssemblyReview
{
    private const int MaxMessages = 100;

    /// <summary>These fail <c>check</c> and <c>pack</c>.</summary>
    public List<string> Warnings { get; } = [];

    public List<string> Notes { get; } = [];

    /// <returns>An empty review if the file is no assembly. Loading the module reports that.</returns>
    public static AssemblyReview Of(string path, PluginManifest? manifest) =>
        AssemblyFile.Read(path, reader => Of(new ModuleMetadata(reader), manifest)) ?? new AssemblyReview();

    private static AssemblyReview Of(ModuleMetadata metadata, PluginManifest? manifest)
    {
        var review = new AssemblyReview();
        review.Warnings.AddRange(new MisplacedAttributes(metadata).Find().Take(MaxMessages).Select(ModuleText.OneLine));

        // .NET generates the code for a List<T> in an assembly that cannot refer to an unloadable T.
        if (manifest is { IsShared: true } or { IsInHost: true } && metadata.References.Contains("System.Xml.Serialization.XmlSerializer"))
        {
            review.Notes.Add("with shared or host isolation, XmlSerializer fails for a List<T> of the module's own type; "
                + $"put the list in a class of the module, or remove \"isolation\" from {PluginManifest.FileName}");
        }

        return review;
    }
}
