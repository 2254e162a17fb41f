using System.Collections.Immutable;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A manifest's <c>requires</c>: what a cluster must have before the package is installed.</summary>
public sealed record PluginRequirements
{
    public static PluginRequirements None { get; } = new();

    /// <summary>The version of this program, without a pre-release suffix.</summary>
    public static string ProductVersion { get; } = typeof(PluginRequirements).Assembly.GetName().Version!.ToString(3);

    public VersionRange? Mgrp { get; init; }

    public VersionRange? Ceph { get; init; }

    /// <summary>Modules that must be enabled. A null range accepts any version.</summary>
    public ImmutableArray<(string Name, VersionRange? Versions)> Modules { get; init; } = [];

    /// <summary>Null when this program's version is accepted.</summary>
    public string? MgrpMismatch =>
        Mgrp?.Contains(ProductVersion) == false ? $"it requires mgrp {Mgrp}, but this is mgrp {ProductVersion}" : null;

    /// <summary>One entry for each requirement, such as <c>ceph &gt;=18</c>.</summary>
    public IEnumerable<string> Describe()
    {
        if (Mgrp is not null)
        {
            yield return $"mgrp {Mgrp}";
        }

        if (Ceph is not null)
        {
            yield return $"ceph {Ceph}";
        }

        foreach (var (name, versions) in Modules)
        {
            yield return $"module {name} {versions}".TrimEnd();
        }
    }
}
