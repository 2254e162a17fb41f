using System.Text.Json.Serialization;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>What a manager has found out about its own disk. The record's name is the manager's ID, and most managers have none.</summary>
/// <param name="Problem">Why it cannot write to its state directory; null if it can.</param>
/// <param name="YieldedAt">When it last gave up the active role because it could not run a module.</param>
internal sealed record DiskRecord(int Format, string? Problem = null, DateTimeOffset? YieldedAt = null)
{
    public const int CurrentFormat = 1;

    public static readonly RecordSet<DiskRecord> Records = new("mgr/.disks/", CurrentFormat, DiskJson.Default.DiskRecord)
    {
        Fallback = "No manager yields to that one; remove the key with 'ceph config-key rm {key}'",
    };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(DiskRecord))]
internal sealed partial class DiskJson : JsonSerializerContext;
