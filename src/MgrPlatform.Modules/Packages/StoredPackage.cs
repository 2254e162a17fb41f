namespace MgrPlatform.Modules.Packages;

/// <summary>Where every manager gets a package: from the monitors' keys <c>Upload/0</c>, <c>Upload/1</c> …, or from a URL.</summary>
/// <param name="Level">The level that it got at its installation, if its manifest names none. mgrp 0.8.0 and earlier ignore it.</param>
/// <param name="StoreVersion">For a manager that cannot fetch it. Null if mgrp 0.9 or earlier has installed it.</param>
internal sealed record StoredPackage(
    string Version, string Sha256, string? Upload = null, int Pieces = 0, string? Url = null, string? Level = null,
    int? StoreVersion = null);
