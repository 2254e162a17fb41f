using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>A package to install in the cluster: <paramref name="Input"/>, or what is at <paramref name="Url"/>.</summary>
/// <param name="Module">The module that the package must contain; null for any.</param>
internal sealed record InstallRequest(
    string? Module, ReadOnlyMemory<byte> Input, Uri? Url, string? Sha256, bool IsUpgrade, bool Enables)
{
    /// <summary>See <see cref="Installation.Requests"/>. Null if the client never resends the command.</summary>
    public string? CommandId { get; init; }

    /// <summary>The version that it must have; null for any.</summary>
    public string? Version { get; init; }

    /// <summary>The operator named neither a version nor a package, so it must not replace a newer version.</summary>
    public bool IsNewestOfIndex { get; init; }

    /// <summary>The package and its checksum both come from an index that is read over HTTP.</summary>
    public bool IsFromPlainIndex { get; init; }

    /// <summary>The operator allows wider capabilities, a wider sandbox, or none.</summary>
    public bool Grants { get; init; }

    public DataPolicy Data { get; init; }

    /// <summary>The options that arrive with the package. A null value removes the option.</summary>
    public Dictionary<string, string?> Options { get; init; } = [];

    /// <summary>The command succeeds although the active manager's own section overrides one of these options.</summary>
    public bool AllowsOverridden { get; init; }

    /// <summary>The module is put into observe mode before it starts.</summary>
    public bool Observes { get; init; }

    /// <summary>How long a new version must run before the upgrade is final; 0 for no watch.</summary>
    public int WatchSeconds { get; init; }
}
