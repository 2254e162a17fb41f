namespace MgrPlatform.Modules.Features.Distribution;

public sealed record PackageOptions
{
    /// <summary>The index of packages, for a cluster that has named none.</summary>
    public string BundledIndex { get; init; } = Path.Combine(AppContext.BaseDirectory, "index", "index.json");

    /// <summary>Managers whose modules differ for this long are named in health.</summary>
    public TimeSpan VersionMismatchGracePeriod { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long a new version is watched after an upgrade by default.</summary>
    public int UpgradeWatchSeconds { get; init; } = 5;

    /// <summary>How long a module must have served before a package command reports that it runs.</summary>
    public TimeSpan ArrivalTime { get; init; } = TimeSpan.FromSeconds(1);
}
