using MgrPlatform.Wire.Cephx;

namespace MgrPlatform.Client.Configuration;

/// <summary>An entity's secret key and where it was found.</summary>
/// <param name="Source">The file or option that contained the key.</param>
/// <param name="Warnings">Problems that an operator should fix, such as a file that others may read.</param>
public sealed record EntityKey(CephxKey Key, string Source, IReadOnlyList<string> Warnings);
