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
        var kept = found.KeptLevel ?? (package is null ? Find(found.Name, loaded, store) : package.Level);
        return found.Keeping(kept, kept is null && package is null ? FindSdkCopyLevel(found, store) : null);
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

    /// <summary>
    /// mgrp 0.8.0 took a directory's level from the SDK in its <c>.sdk</c>, and recorded only the form of its stored values. Later releases
    /// also record a kept level, so a form without one shows that 0.8.0 was the last to run the module.
    /// </summary>
    private static string? FindSdkCopyLevel(Plugin found, KeySnapshot store)
    {
        if (found.Manifest is not { Language: PluginLanguage.DotNet, Level: null }
            || Records.Find(store, found.Name).Exists
            || LevelRecord.Records.Find(store, found.Name).Value is not { } form)
        {
            return null;
        }

        var copy = AssemblyFacts.Read(Path.Combine(found.Folder, ".sdk/testing/MgrPlatform.PluginSdk.Testing.dll"))?.Sdk;
        var last = Version.Parse(LevelChoice.LastWithoutField);
        if (form.StoredJson == LevelRecord.Plain)
        {
            return copy is not null && copy < last ? LevelChoice.First : null;
        }

        return copy == last ? LevelChoice.LastWithoutField : null;
    }
}
