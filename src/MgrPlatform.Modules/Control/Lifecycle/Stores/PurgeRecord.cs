using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>The last purge of the module that it is named after. It stays, because a manager can be down for any length of time.</summary>
/// <param name="Id">That of the purge's <see cref="PendingChange"/>.</param>
internal sealed record PurgeRecord(int Format, string Id)
{
    public const int CurrentFormat = 1;

    public static readonly RecordSet<PurgeRecord> Records = new("mgr/.purges/", CurrentFormat, DataJson.Default.PurgeRecord)
    {
        // Both become parts of paths.
        IsValid = static (name, record) => ManifestReader.NamePattern().IsMatch(name)
            && record.Id.Length is > 0 and <= 64 && record.Id.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '-'),
        Fallback = "The module does not start, because its data directory may have the files of a purged module; "
            + "check that on each manager, and remove the key with 'ceph config-key rm {key}'",
    };
}
