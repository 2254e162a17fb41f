using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>The host's decision on one fix.</summary>
public sealed class FixReview
{
    internal FixReview(JsonElement json)
    {
        IsAccepted = json.GetProperty("is_accepted").GetBoolean();
        Effect = json.GetProperty("effect").GetString();
        Remedy = json.GetProperty("remedy").GetString();
        ShouldRetry = json.GetProperty("should_retry").GetBoolean();
        MovesData = json.GetProperty("moves_data").GetBoolean();
        BytesMoved = json.GetProperty("bytes_moved").GetSize();
        Risks = json.GetProperty("risks").GetList(static item => item.GetString()!);
    }

    /// <summary>Whether the fix may be recommended.</summary>
    public bool IsAccepted { get; }

    /// <summary>What the fix does, or why it is withheld, in sentences; null if there is nothing to report.</summary>
    public string? Effect { get; }

    /// <summary>What to do first if the fix is withheld; null if that is not known.</summary>
    public string? Remedy { get; }

    /// <summary>Whether it is withheld for lack of data that is expected to arrive.</summary>
    public bool ShouldRetry { get; }

    /// <summary>Whether it moves data, directly or indirectly.</summary>
    public bool MovesData { get; }

    /// <summary>What it moves if it is applied alone; null if that is unknown or the fix is withheld.</summary>
    public long? BytesMoved { get; }

    /// <summary>The sentences of its assessment, except those on the amount of data and on <c>nearfull</c>.</summary>
    public IReadOnlyList<string> Risks { get; }
}
