namespace MgrPlatform.Modules.Distribution;

/// <summary>A package that somebody wants in the cluster: <paramref name="Input"/>, or what is at <paramref name="Url"/>.</summary>
/// <param name="Module">Whose it must be; null for any.</param>
internal sealed record PackageOrder(string? Module, ReadOnlyMemory<byte> Input, Uri? Url, string? Sha256, bool IsUpgrade, bool Enables);
