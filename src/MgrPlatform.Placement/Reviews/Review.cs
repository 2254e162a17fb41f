using System.Text.Json;

namespace MgrPlatform.Placement.Reviews;

/// <summary>The decision on one fix. The SDK's <c>FixReview</c> explains the members.</summary>
internal sealed record Review(bool IsAccepted, string? Effect)
{
    public string? Remedy { get; init; }

    public bool ShouldRetry { get; init; }

    public bool MovesData { get; init; }

    public long? BytesMoved { get; init; }

    public IReadOnlyList<string> Risks { get; init; } = [];

    public static Review Withheld(string reason, string? remedy) => new(false, $"The fix is withheld. {reason}") { Remedy = remedy };

    public void WriteMembers(Utf8JsonWriter json)
    {
        json.WriteBoolean("is_accepted", IsAccepted);
        json.WriteString("effect", Effect);
        json.WriteString("remedy", Remedy);
        json.WriteBoolean("should_retry", ShouldRetry);
        json.WriteBoolean("moves_data", MovesData);
        json.WriteSize("bytes_moved", BytesMoved);
        json.WriteStrings("risks", Risks);
    }
}
