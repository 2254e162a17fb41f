namespace MgrPlatform.Modules.Packages;

/// <summary>Where every manager gets a package: from the monitors' keys <c>Upload/0</c>, <c>Upload/1</c> …, or from a URL.</summary>
internal sealed record StoredPackage(string Version, string Sha256, string? Upload = null, int Pieces = 0, string? Url = null);
