using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk;

/// <summary>Either lines of text or a table in <see cref="ResultFindings"/>. An empty section is not shown.</summary>
public sealed class FindingsSection
{
    /// <summary>The heading on a page.</summary>
    public string? Title { get; init; }

    /// <summary>The text.</summary>
    public IReadOnlyList<string> Lines { get; init; } = [];

    /// <summary>The table.</summary>
    public ResultTable? Table { get; init; }

    /// <summary>Shows the table as a chart, and only on pages: <c>bars</c>, or <c>usage</c> for bars with the nearfull line.</summary>
    public string? Chart { get; init; }

    internal JsonObject ToJson() =>
        new() { ["title"] = Title, ["lines"] = PlainJson.From(Lines), ["table"] = Table?.ToJson(), ["chart"] = Chart };
}
