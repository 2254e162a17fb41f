namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>Where every manager gets a package: from the monitors' keys <c>Upload/0</c>, <c>Upload/1</c> …, or from a URL.</summary>
/// <param name="StoreVersion">For a manager that cannot fetch it. Null if mgrp 0.9 or earlier has installed it.</param>
internal sealed record StoredPackage(
    string Version, string Sha256, string? Upload = null, int Pieces = 0, string? Url = null, int? StoreVersion = null);
