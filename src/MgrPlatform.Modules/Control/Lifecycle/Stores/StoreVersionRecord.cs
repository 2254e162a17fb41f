using System.Text.Json.Serialization;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>The version of a module's stored data. The record's name is the module's, and data without one has version 1.</summary>
/// <param name="Version">It is raised before a migration begins, because older code cannot read partly converted data either.</param>
/// <param name="MigratingFrom">Set until the migration has finished.</param>
internal sealed record StoreVersionRecord(int Format, int Version, int? MigratingFrom = null)
{
    public const int CurrentFormat = 1;

    /// <summary>The record has this format while the data is half replaced, so that no manager starts the module.</summary>
    public const int ReplacingFormat = 2;

    public static readonly RecordSet<StoreVersionRecord> Records =
        new("mgr/.store-versions/", CurrentFormat, ManifestJson.Default.StoreVersionRecord, newestFormat: ReplacingFormat)
        {
            IsValid = static (_, record) => record is { Version: >= 1, MigratingFrom: null or >= 1 },
            Fallback = "The module does not start; restore the key, or remove it to have the data migrated from version 1",
            IsPurged = true,
        };

    /// <summary>The upload of the copy that was made before the last migration.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Copy { get; init; }

    /// <summary>The hash of the data at the end of that migration, which shows whether the module has stored anything since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Digest { get; init; }

    /// <summary>False if outdated code began that migration. Such code relies on it being repeated, and not undone.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AcceptsUndo { get; init; }

    public static int VersionOf(Plugin plugin) => plugin.Manifest?.StoreVersion ?? 1;

    /// <summary>Why this code must not start on the stored data; null if it may.</summary>
    public static string? FindConflict(KeySnapshot store, Plugin plugin) => Records.Find(store, plugin.Name) switch
    {
        { Problem: { } problem } => $"the version of its stored data is unknown, because {problem}",
        { Value.Format: ReplacingFormat } =>
            $"its stored data is half replaced; finish that with 'ceph module import {plugin.Name} -i FILE'",
        { Value: { } stored } when stored.Version > VersionOf(plugin) =>
            $"its stored data has version {stored.Version}, but this code has store_version {VersionOf(plugin)}; install the newer code",
        _ => null,
    };

    /// <summary>The version that this code has to migrate from; null if the data is up to date.</summary>
    public static int? FindMigration(KeySnapshot store, Plugin plugin)
    {
        var record = Records.Find(store, plugin.Name).Value;
        var version = record?.MigratingFrom ?? record?.Version ?? 1;
        return version < VersionOf(plugin) ? version : null;
    }
}
