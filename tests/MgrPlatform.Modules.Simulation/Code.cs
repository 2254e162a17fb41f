using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Modules.Simulation;

[Flags]
internal enum Traits
{
    None = 0,
    Package = 1,
    PartOfCeph = 2,
    WaitsForStorage = 4,
    ThrowsWithoutStorage = 8,
    HandsOverState = 16,
    ConvertsWhileLoading = 32,
    SendsWhileLoading = 64,
    DeclaresStoreVersion = 128,
    ChangesStandbyMode = 256,
    SavesInShutdown = 512,
}

/// <summary>One version of a module.</summary>
internal sealed record Code(string Name, Traits Traits, int Version = 1)
{
    public string Standby { get; init; } = "cold";

    public int StoreVersion { get; init; } = 1;

    /// <summary>Its constructor throws at its end.</summary>
    public bool IsBroken { get; init; }

    /// <summary>The other versions stand for code that binds its port by itself.</summary>
    public bool KeepsPorts => Version % 4 != 0 && !Has(Traits.PartOfCeph);

    /// <summary>It keeps running although it cannot listen, as <c>prometheus</c> does.</summary>
    public bool HasUnusableAddress => KeepsPorts && Version % 7 == 0;

    public StoredPackage Package => new($"{Version}", $"{Version:x64}");

    public bool Has(Traits any) => (Traits & any) != 0;

    public Plugin ToPlugin(string folder, ulong stamp)
    {
        var capabilities = new PluginCapabilities { Store = ["*"], Commands = ["osd set"], Rados = true };
        var limits = new PluginLimits { Concurrency = 1 };
        var manifest = new PluginManifest(
            Name, $"{Version}", "", PluginLanguage.JavaScript, null, null, IsInHost: false, Standby == "warm", capabilities, limits)
        {
            StoreVersion = StoreVersion,
            HasStoreVersion = true,
            KeepsPorts = KeepsPorts,
        };
        return new Plugin(Name, folder, manifest, null, stamp)
        {
            ServesStandby = Standby == "serve",
            IsPartOfCeph = Has(Traits.PartOfCeph),
        };
    }
}
