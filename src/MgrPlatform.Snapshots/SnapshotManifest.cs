using System.Text.Json.Serialization;

namespace MgrPlatform.Snapshots;

/// <summary>The content of <c>snapshot.json</c>.</summary>
/// <param name="Entries">The size of every other entry, so that a reader can refuse a file before it unpacks it.</param>
internal sealed record SnapshotManifest(
    string Kind,
    int Format,
    DateTimeOffset Created,
    string CephVersion,
    Guid Fsid,
    [property: JsonPropertyName("osdmap_epoch")] uint OsdMapEpoch,
    bool Anonymized,
    IReadOnlyList<string> Modules,
    IReadOnlyList<string> Omissions,
    IReadOnlyDictionary<string, long> Entries,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool FromReport = false);
