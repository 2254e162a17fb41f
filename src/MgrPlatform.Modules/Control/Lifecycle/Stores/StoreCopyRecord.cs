using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>The copies that the cluster keeps of a module's store. The record's name is the module's.</summary>
/// <param name="Copies">Newest first.</param>
/// <param name="WaivedFor">The operator wants no copy before the migration to this <c>store_version</c>.</param>
internal sealed record StoreCopyRecord(int Format, StoreCopy[] Copies, int? WaivedFor = null)
{
    public const int CurrentFormat = 1;

    /// <summary>Enough for an upgrade, its rollback and a second upgrade.</summary>
    public const int MaxCopies = 3;

    public static readonly RecordSet<StoreCopyRecord> Records = new("mgr/.store-copies/", CurrentFormat, DataJson.Default.StoreCopyRecord)
    {
        IsValid = static (_, record) => record.Copies.All(static copy => copy is { Pieces: >= 0, StoreVersion: >= 1 }),
        Fallback = "The copies of the module's store cannot be restored; restore the key, or remove it with 'ceph config-key rm {key}'",
        IsPurged = true,
    };

    /// <summary>The <see cref="PendingChange.Request"/> of the last few imports, newest first.</summary>
    public string[]? Imports { get; init; }

    /// <summary>An unreadable record counts as empty, so that the next migration still gets its copy.</summary>
    public static StoreCopyRecord Of(KeySnapshot store, string module) => Records.Find(store, module).Value ?? new(CurrentFormat, []);

    /// <summary>
    /// The copies as commands show and number them, from 1. Additional ones come last, so that copy 1 is the data
    /// from before a failed migration.
    /// </summary>
    public StoreCopy[] InNumberOrder() => [.. Copies.OrderBy(static copy => copy.IsAdditional)];

    /// <summary>The copies of this record whose data the later one lacks.</summary>
    public IEnumerable<StoreCopy> FindEvicted(StoreCopyRecord later) => Copies.Where(copy => !later.Copies.Any(copy.HasSameData));

    public StoreCopyRecord WithRestored(StoreCopy restored) =>
        this with { Copies = [.. Copies.Select(copy => copy.Upload == restored.Upload ? copy with { WasRestored = true } : copy)] };

    /// <summary>Adds a copy in place of an equal one. If there are then too many, the one that is needed least is evicted.</summary>
    public StoreCopyRecord With(StoreCopy added)
    {
        // An additional copy must not change the number of an equal one.
        if (added.IsAdditional && Array.Find(Copies, other => other.HasSameData(added) && !other.IsAdditional) is { } equal)
        {
            var merged = added with
            {
                Time = equal.Time, Reason = equal.Reason, IsLeftover = added.IsLeftover && equal.IsLeftover, IsAdditional = false,
            };
            return this with { Copies = [.. Copies.Select(other => other == equal ? merged : other)] };
        }

        var others = Copies.Where(other => !other.HasSameData(added)).ToList();
        var isKnown = Copies.Any(other => other.HasSameData(added) && !other.IsLeftover);

        // Imports must not displace the copy that a rollback needs.
        var wayBack = others.Find(other => other.StoreVersion < added.StoreVersion && !other.WasRestored && !other.IsLeftover);
        var kept = others.OrderBy(static other => other.WasRestored).ThenBy(static other => other.IsLeftover)
            .ThenBy(other => other != wayBack).Take(MaxCopies - 1).ToHashSet();

        // Scripts export copy 1 after a rollback, so it stays even if that exceeds the limit until the next copy.
        kept.UnionWith(others.Where(other => added.IsAdditional && !other.IsAdditional).Take(1));
        return this with { Copies = [added with { IsLeftover = added.IsLeftover && !isKnown }, .. others.Where(kept.Contains)] };
    }
}
