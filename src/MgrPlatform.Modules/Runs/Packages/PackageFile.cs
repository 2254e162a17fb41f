namespace MgrPlatform.Modules.Runs.Packages;

/// <param name="Path">Inside the plugin's folder, with <c>/</c>.</param>
public sealed record PackageFile(string Path, long Size, string Sha256, bool Executable = false);
