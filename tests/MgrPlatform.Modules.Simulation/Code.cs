using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Simulation;

[Flags]
internal enum Traits
{
    None = 0,
    Package = 1,

    /// <summary>It is written for ceph-mgr and has the name of one of Ceph's modules. As a package, it is a copy of that module.</summary>
    PartOfCeph = 2,
    WaitsForStorage = 4,
    ThrowsWithoutStorage = 8,
    HandsOverState = 16,
    ConvertsWhileLoading = 32,
    SendsWhileLoading = 64,
    MigratesStore = 128,
    ChangesStandbyMode = 256,
    SavesInShutdown = 512,
    MayWriteWhileLoading = 1024,
    WritesFileWhileLoading = 2048,
    WritesFileInServe = 4096,

    /// <summary>It has jobs and a schedule.</summary>
    HasWork = 8192,

    /// <summary>Its commands and its daily schedule raise <see cref="World.Alarm"/>.</summary>
    RaisesAlarm = 16384,

    /// <summary>Its commands and its migration step make the transactions of <see cref="SimulatedBank"/>.</summary>
    Transfers = 32768,

    /// <summary>It raises <see cref="World.Alarm"/> when it is notified of the OSD map.</summary>
    WatchesOsdMap = 65536,
}

/// <summary>How a version's migration step behaves.</summary>
internal enum Migration
{
    Works,

    /// <summary>It takes longer than the start timeout, but keeps writing.</summary>
    IsSlow,
    FailsAtOnce,
    FailsAfterWrites,
    HangsAfterWrites,
}

/// <summary>One version of a module.</summary>
internal sealed record Code(string Name, Traits Traits, int Version = 1)
{
    public const string OptionName = "limit";

    public string Standby { get; init; } = "cold";

    public int StoreVersion { get; init; } = 1;

    public Migration Migration { get; init; }

    public bool WritesWhileLoading { get; init; }

    /// <summary>The value of the option that is installed with this package; null if the option is reset.</summary>
    public string? Option { get; init; }

    /// <summary>The names of the jobs that it declares.</summary>
    public IReadOnlyList<string> Jobs { get; init; } = [];

    /// <summary>What it declares for the last of its <see cref="Jobs"/>.</summary>
    public int? Concurrency { get; init; }

    /// <summary>The name of the daily schedule of <see cref="Traits.RaisesAlarm"/>.</summary>
    public string Daily { get; init; } = "daily";

    /// <summary>Its constructor throws at its end.</summary>
    public bool IsBroken { get; init; }

    public bool CanFail => IsBroken || Migration > Migration.IsSlow;

    /// <summary>The other versions stand for code that binds its port by itself.</summary>
    public bool KeepsPorts => Version % 4 != 0 && !Has(Traits.PartOfCeph);

    /// <summary>It keeps running although it cannot listen, as <c>prometheus</c> does.</summary>
    public bool HasUnusableAddress => KeepsPorts && Version % 7 == 0;

    public bool NeedsDisk => Has(Traits.Package | Traits.WritesFileWhileLoading | Traits.WritesFileInServe);

    /// <summary>Its migration step also changes the cluster, which no copy of the store undoes.</summary>
    public bool SendsWhileMigrating => Has(Traits.MigratesStore) && Version % 3 == 0;

    public override int GetHashCode() => Version;

    public bool Has(Traits any) => (Traits & any) != 0;

    public int? ConcurrencyOf(string job) => job == Jobs[^1] ? Concurrency : null;

    /// <summary>A working successor, with a random manifest.</summary>
    public Code Next(World world)
    {
        var migrates = Has(Traits.MigratesStore) && world.OneIn(2);
        var storeVersion = StoreVersion + (migrates ? 1 : 0);
        var version = world.Versions.Count + 1;
        return new Code(Name, Traits, version)
        {
            Standby = Has(Traits.ChangesStandbyMode) ? world.AnyOf("warm", "warm", "cold", "serve") : Standby,
            StoreVersion = storeVersion,
            Migration = migrates && world.OneIn(4) ? Migration.IsSlow : Migration.Works,
            WritesWhileLoading = Has(Traits.MayWriteWhileLoading) && world.OneIn(2),
            Jobs = Has(Traits.HasWork) ? world.AnyOf("old", "old new", "new").Split(' ') : [],
            Concurrency = version % 5 == 0 ? null : 2 + (version % 2),

            // A purge deletes the options of the module with jobs.
            Option = Has(Traits.Package) && !Has(Traits.HasWork) && !world.OneIn(4) ? $"{version}" : null,
        };
    }

    /// <summary>A successor whose constructor or migration step always fails.</summary>
    public Code NextDefective(World world)
    {
        var next = Next(world);
        return next.StoreVersion > StoreVersion
            ? next with { Migration = world.AnyOf(Migration.FailsAtOnce, Migration.FailsAfterWrites, Migration.HangsAfterWrites) }
            : next with { IsBroken = true };
    }

    public Plugin ToPlugin(string folder, ulong stamp)
    {
        var (manifest, problems) = ManifestReader.Read(WriteManifest());
        return new Plugin(Name, folder, manifest ?? throw new InvalidOperationException(string.Join("; ", problems)), null, stamp)
        {
            ServesStandby = Standby == "serve",
            IsPartOfCeph = Has(Traits.PartOfCeph) && !Has(Traits.Package),
        };
    }

    /// <param name="scratch">A directory for temporary files.</param>
    public byte[] Pack(string scratch)
    {
        var manifest = Path.Combine(scratch, PluginManifest.FileName);
        File.WriteAllBytes(manifest, WriteManifest());
        var files = new Dictionary<string, string> { [PluginManifest.FileName] = manifest };
        return File.ReadAllBytes(PackageWriter.Write(ToPlugin(scratch, stamp: 0), files, scratch));
    }

    private byte[] WriteManifest()
    {
        if (Has(Traits.PartOfCeph))
        {
            return JsonSerializer.SerializeToUtf8Bytes(new JsonObject
            {
                ["name"] = Name,
                ["version"] = $"{Version}",
                ["language"] = "python",
                [CephCompatibility.Field] = CephCompatibility.Value,
            });
        }

        var capabilities = new JsonObject
        {
            ["store"] = new JsonArray("*"),
            ["commands"] = Has(Traits.SendsWhileLoading | Traits.HasWork) || SendsWhileMigrating ? new JsonArray("osd set") : [],
            ["health"] = Has(Traits.RaisesAlarm),
            ["rados"] = Has(Traits.WaitsForStorage | Traits.ThrowsWithoutStorage),
        };
        var manifest = new JsonObject
        {
            ["name"] = Name,
            ["version"] = $"{Version}",
            ["language"] = "javascript",
            ["store_version"] = StoreVersion,
            ["standby"] = Standby,
            ["keep_ports"] = KeepsPorts,
            ["capabilities"] = capabilities,
            ["sandbox"] = false, // The simulated runs are no processes.
            ["held_changes"] = Has(Traits.HasWork) ? "succeed" : "fail", // Only the host can keep a misled job from storing its step.
            ["limits"] = new JsonObject { ["concurrency"] = 1 },
        };
        return JsonSerializer.SerializeToUtf8Bytes(manifest);
    }
}
