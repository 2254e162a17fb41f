using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Lifecycle.Data;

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
        Fallback = "The copies of the module's store cannot be restored; restore the key, or remove it with 'ceph config-key rm'",
        IsPurged = true,
    };

    /// <summary>An unreadable record counts as empty, so that the next migration still gets its copy.</summary>
    public static StoreCopyRecord Of(KeySnapshot store, string module) => Records.Find(store, module).Value ?? new(CurrentFormat, []);
}
