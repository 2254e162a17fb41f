using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk;

/// <summary>One item of <see cref="ResultFindings"/>.</summary>
public sealed class ResultFinding
{
    /// <summary><c>critical</c>, <c>warning</c>, <c>info</c> or <c>ok</c>.</summary>
    public required string Severity { get; init; }

    /// <summary>What was found.</summary>
    public required string Text { get; init; }

    /// <summary>The heading. A finding without one is listed below the headline.</summary>
    public string? Title { get; init; }

    /// <summary>Such as a pool. Consecutive findings that have a subject and the same title share a paragraph.</summary>
    public string? Subject { get; init; }

    /// <summary>Sentences that support the finding.</summary>
    public IReadOnlyList<string> Evidence { get; init; } = [];

    /// <summary>What is affected.</summary>
    public string? Affects { get; init; }

    /// <summary>The next step in words.</summary>
    public string? Advice { get; init; }

    /// <summary>The URL of a procedure.</summary>
    public string? Link { get; init; }

    /// <summary>The next step as a shell command line.</summary>
    public string? Fix { get; init; }

    /// <summary>What the fix will do.</summary>
    public string? Effect { get; init; }

    /// <summary>A line about similar findings that were left out.</summary>
    public string? More { get; init; }

    /// <summary>The values for a page's row actions, by argument name.</summary>
    public IReadOnlyDictionary<string, string>? Args { get; init; }

    internal JsonObject ToJson() => new()
    {
        ["severity"] = Severity,
        ["text"] = Text,
        ["title"] = Title,
        ["subject"] = Subject,
        ["evidence"] = PlainJson.From(Evidence),
        ["affects"] = Affects,
        ["advice"] = Advice,
        ["link"] = Link,
        ["fix"] = Fix,
        ["effect"] = Effect,
        ["more"] = More,
        ["args"] = PlainJson.From(Args?.ToDictionary()),
    };
}
