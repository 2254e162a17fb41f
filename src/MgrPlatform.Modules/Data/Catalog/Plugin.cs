namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A plugin folder as it was found, fit to run or not.</summary>
/// <param name="Name">The module's name; see <see cref="PluginOrigin"/>.</param>
/// <param name="Folder">Absolute path.</param>
/// <param name="Manifest">Null for a plugin of ceph-mgr, and for one whose manifest is wrong.</param>
/// <param name="Problem">The error that prevents loading; null when there is none.</param>
/// <param name="Stamp">Changes when a file of the folder does.</param>
public sealed record Plugin(string Name, string Folder, PluginManifest? Manifest, string? Problem, ulong Stamp)
{
    // ceph-mgr has no limits at all: a command may take hours, and ending it half way would harm the cluster.
    private static readonly PluginLimits CephLimits = new()
    {
        Concurrency = 1,
        QueueLength = 10_000, // More than the manager admits.
        CommandDeadline = Timeout.InfiniteTimeSpan,
        MemoryMib = ContainerMemory.Fit(4096),
        StartTimeout = TimeSpan.FromSeconds(60),
    };

    public PluginLanguage Language => Manifest?.Language ?? PluginLanguage.Python;

    public PluginLimits Limits => Manifest is { Capabilities.IsUnrestricted: false } ? Manifest.Limits : CephLimits;

    public PluginCapabilities Capabilities => Manifest?.Capabilities ?? PluginCapabilities.Unrestricted;

    public PluginOrigin Origin { get; init; }

    /// <summary>It is in the directory of the modules that are shipped with mgrp.</summary>
    public bool IsBundled => Path.GetDirectoryName(Folder) == PluginCatalog.BundledPath;

    /// <summary>It also runs on a standby manager.</summary>
    public bool ServesStandby { get; init; }

    /// <summary>One of Ceph's own modules, in Ceph's directory. Its files are not watched, because Ceph's packages own them.</summary>
    public bool IsPartOfCeph { get; init; }

    /// <summary>
    /// One of Ceph's own modules, or a copy of one in any directory or package. These rely on ceph-mgr, which constructs a module only
    /// after its predecessor was blocklisted, and never calls <c>shutdown</c> of an active module. The name grants no rights.
    /// </summary>
    public bool HasCephLifeCycle => IsCephPlugin && CephModules.HasName(Name);

    public bool IsInHost => Manifest?.IsInHost ?? false;

    /// <summary>Written for ceph-mgr: it has no manifest, or one with <see cref="CephCompatibility"/>.</summary>
    public bool IsCephPlugin => Problem is null && Capabilities.IsUnrestricted;

    /// <summary>What <c>module ls</c> shows: <c>python</c>, <c>javascript</c>, <c>dotnet (in host)</c>, <c>executable</c> …</summary>
    public string Kind => Language switch
    {
        PluginLanguage.JavaScript => IsInHost ? "javascript (in host)" : "javascript",
        PluginLanguage.DotNet => IsInHost ? "dotnet (in host)" : "dotnet",
        PluginLanguage.Executable => "executable",
        _ => IsCephPlugin ? "python (ceph)" : "python",
    };

    public string Version => Manifest?.Version ?? "";

    internal LibraryStamp Libraries { get; init; }

    /// <summary>The SDK that a .NET module's assembly was built with; null for source code and for other languages.</summary>
    internal Version? Sdk { get; init; }
}
