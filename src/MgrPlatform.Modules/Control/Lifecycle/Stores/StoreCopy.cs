using System.Globalization;
using System.Text.Json.Serialization;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>Where a copy of a module's store is. Its pieces hold a <see cref="StoreExport"/>, compressed with gzip.</summary>
/// <param name="Pieces">0 for an empty store.</param>
/// <param name="Reason">Completes the phrase "made …".</param>
/// <param name="Change">The <see cref="PendingChange"/> that replaced this data, so that a repeated change makes no second copy.</param>
internal sealed record StoreCopy(
    string Upload, int Pieces, string Sha256, int StoreVersion, int Keys, DateTimeOffset Time, string Reason, int? MigratingFrom = null,
    string? Change = null)
{
    /// <summary>It has been restored, so the module has had all of its data since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WasRestored { get; init; }

    /// <summary>It holds what a failed migration or an interrupted replacement had made of another copy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLeftover { get; init; }

    /// <summary>It holds an unfinished migration or replacement. See <see cref="StoreCopyRecord.InNumberOrder"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAdditional { get; init; }

    public bool HasSameData(StoreCopy other) => Sha256 == other.Sha256 && StoreVersion == other.StoreVersion;

    public string Describe() => string.Create(
        CultureInfo.InvariantCulture, $"version {StoreVersion}, {Keys} key(s), made {Time.UtcDateTime:yyyy-MM-ddTHH:mm:ssZ} {Reason}");
}
