using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>The level that a module last ran with, which later code without a level keeps. The record's name is the module's.</summary>
internal sealed record KeptLevel(int Format, string Level)
{
    private const int CurrentFormat = 1;

    public static readonly RecordSet<KeptLevel> Records = new("mgr/.kept-levels/", CurrentFormat, ManifestJson.Default.KeptLevel)
    {
        IsValid = static (_, record) => !string.IsNullOrEmpty(record.Level),
        Fallback = "A level that the manifest does not name is inferred again; running the module replaces the record",
        IsPurged = true,
    };

    /// <param name="loaded">The module's present run, whose level may not be stored yet.</param>
    public static string? Find(string module, ModuleRun? loaded, KeySnapshot store) =>
        loaded is { Plugin.Manifest: not null } ? loaded.Declarations.Level?.Name : Records.Find(store, module).Value?.Level;

    /// <summary>An installed package keeps the level that it was installed with, so that a rollback also restores the level.</summary>
    public static Plugin Apply(Plugin found, ModuleRun? loaded, KeySnapshot store)
    {
        var sha256 = Installation.ChecksumOf(found.Folder);
        var package = PackageRecords.Installations.Find(store, found.Name).Value?.Packages.FirstOrDefault(each => each.Sha256 == sha256);
        return found.Keeping(found.KeptLevel ?? (package is null ? Find(found.Name, loaded, store) : package.Level));
    }

    /// <returns>The record that must be written, or null.</returns>
    public static KeptLevel? FindChange(ModuleAgent agent, KeySnapshot store)
    {
        if (agent.Current is not { Plugin.Manifest: { } manifest, Declarations.Level.Name: var level })
        {
            return null;
        }

        // Only the code of a .NET module is evidence of a level, so the others need no record of the default.
        var stored = Records.Find(store, agent.Name);
        var isDefault = !stored.Exists && level == LevelChoice.First && manifest.Language != PluginLanguage.DotNet;
        return isDefault || stored.IsNewer || stored.Value?.Level == level ? null : new KeptLevel(CurrentFormat, level);
    }
}
