using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>Why a change is not safe.</summary>
public sealed class PreviewReason
{
    internal PreviewReason(JsonElement json)
    {
        Severity = json.GetProperty("severity").GetString()!;
        Code = json.GetProperty("code").GetString()!;
        Text = json.GetProperty("text").GetString()!;
        Remedy = json.GetProperty("remedy").GetString();
    }

    /// <summary><c>warning</c> or <c>unsafe</c>.</summary>
    public string Severity { get; }

    /// <summary>Such as <c>inactive</c>. Later releases can add codes.</summary>
    public string Code { get; }

    /// <summary>A sentence.</summary>
    public string Text { get; }

    /// <summary>What to wait for or to start first; null if that is not known to help.</summary>
    public string? Remedy { get; }
}
