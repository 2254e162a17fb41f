using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>The keys of one module at one moment, with their version and their copies. It performs no I/O.</summary>
internal sealed class StoredData(KeySnapshot store, string module)
{
    public Stored<StoreVersionRecord> Record { get; } = StoreVersionRecord.Records.Find(store, module);

    public int Version => Record.Value?.Version ?? 1;

    /// <summary>Newest first.</summary>
    public StoreCopy[] Copies => field ??= StoreCopyRecord.Of(store, module).Copies;

    /// <summary>The copy that was made before the last migration, if it is still kept. Any other one is older.</summary>
    public StoreCopy? BeforeMigration => Array.Find(Copies, copy => copy.Upload == Record.Value?.Copy);

    /// <summary>Only a migration step has worked on the data since <see cref="BeforeMigration"/>.</summary>
    public bool IsMigrationUnfinished => Record.Value?.MigratingFrom is not null && BeforeMigration is not null;

    private IEnumerable<KeyValuePair<string, string>> Pairs => TransactionRecord.ApplyTo(store, module).Below(StoreKey.PrefixOf(module));

    /// <summary>A hash that changes with every key and value.</summary>
    public string ComputeDigest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var (key, value) in Pairs)
        {
            hash.AppendData(Encoding.UTF8.GetBytes($"{key.Length},{value.Length}:{key}{value}"));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>Why the data cannot be copied; null if it can.</summary>
    public string? FindSizeProblem(long maxBytes) =>
        Pairs.Sum(static pair => (long)Encoding.UTF8.GetByteCount(pair.Key) + Encoding.UTF8.GetByteCount(pair.Value)) > maxBytes
            ? $"its store is larger than the {maxBytes / 1048576.0:0.###} MiB that the manager can keep a copy of"
            : null;

    /// <summary>The newest copy that this code can start on. Partly converted data is the last choice.</summary>
    public StoreCopy? FindReadable(Plugin plugin) => Copies
        .Where(copy => copy.StoreVersion <= StoreVersionRecord.VersionOf(plugin))
        .OrderBy(copy => (copy.IsLeftover || copy.MigratingFrom is not null) && copy != BeforeMigration)
        .FirstOrDefault();

    /// <summary>Its number for <c>module export --copy</c>; 0 if it is not kept.</summary>
    public int NumberOf(StoreCopy? copy) => Array.IndexOf(StoreCopyRecord.Of(store, module).InNumberOrder(), copy) + 1;

    /// <summary>This code would raise the version of the data, and no copy leads back.</summary>
    public bool IsCopyDue(Plugin plugin) => Version < StoreVersionRecord.VersionOf(plugin) && !IsMigrationUnfinished;

    /// <summary>A copy is due, and the operator has not waived it.</summary>
    public bool NeedsCopy(Plugin plugin) =>
        IsCopyDue(plugin) && StoreCopyRecord.Of(store, module).WaivedFor != StoreVersionRecord.VersionOf(plugin);
}
