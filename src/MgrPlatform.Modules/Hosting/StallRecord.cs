using System.Text.Json.Serialization;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Hosting;

/// <summary>When a manager last exited because its module host had stalled. The record's name is the manager's ID.</summary>
internal sealed record StallRecord(int Format, DateTimeOffset Time)
{
    public const int CurrentFormat = 1;

    public static readonly RecordSet<StallRecord> Records = new("mgr/.stalls/", CurrentFormat, StallJson.Default.StallRecord)
    {
        Fallback = "the next stall replaces it",
    };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(StallRecord))]
internal sealed partial class StallJson : JsonSerializerContext;
