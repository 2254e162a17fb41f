using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>Where every manager gets a package: from the monitors' keys <c>Upload/0</c>, <c>Upload/1</c> …, or from a URL.</summary>
/// <param name="StoreVersion">For a manager that cannot fetch it. Null if mgrp 0.9 or earlier has installed it.</param>
internal sealed record StoredPackage(
    string Version, string Sha256, string? Upload = null, int Pieces = 0, string? Url = null, int? StoreVersion = null)
{
    /// <summary>
    /// Set for a package without <c>held_changes</c>. Null if mgrp 0.11 or earlier has installed it, whose default was <c>succeed</c>.
    /// </summary>
    public bool? FailsHeldChanges { get; init; }

    public bool FailsHeldChangesWith(PluginManifest manifest) =>
        manifest.FailsHeldChanges && (manifest.NamesHeldChanges || FailsHeldChanges == true);
}
