namespace MgrPlatform.Modules.Runs.Packages;

/// <param name="File">The package's name in the folder of the index.</param>
public sealed record IndexEntry(string Name, string Version, string Description, string Language, string File, string Sha256);
