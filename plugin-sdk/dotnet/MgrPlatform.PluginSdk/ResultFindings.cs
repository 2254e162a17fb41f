using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk;

/// <summary>What a command has found. The manager renders it for terminals and pages, and applies <see cref="FailOn"/>.</summary>
public sealed class ResultFindings
{
    /// <summary>The findings, in the order in which they are shown.</summary>
    public IReadOnlyList<ResultFinding> Items { get; init; } = [];

    /// <summary>The first line, such as a verdict.</summary>
    public string? Headline { get; init; }

    /// <summary>The severity that colors the headline. The default is that of the worst finding.</summary>
    public string? Severity { get; init; }

    /// <summary>Lines below the headline.</summary>
    public IReadOnlyList<string> Context { get; init; } = [];

    /// <summary>Text, tables and charts after the findings.</summary>
    public IReadOnlyList<FindingsSection> Sections { get; init; } = [];

    /// <summary>The last lines. A page shows them at the top.</summary>
    public IReadOnlyList<string> Summary { get; init; } = [];

    /// <summary>Why findings may be missing; null if the result is complete.</summary>
    public string? Incomplete { get; init; }

    /// <summary>The lowest severity that fails the command with ECANCELED. An incomplete result then fails too.</summary>
    public string? FailOn { get; init; }

    /// <summary>The start of the error message if a finding fails the command, such as <c>the change is unsafe</c>.</summary>
    public string? Failure { get; init; }

    internal JsonObject ToJson() => new()
    {
        ["items"] = new JsonArray([.. Items.Select(static item => item.ToJson())]),
        ["headline"] = Headline,
        ["severity"] = Severity,
        ["context"] = PlainJson.From(Context),
        ["sections"] = new JsonArray([.. Sections.Select(static section => section.ToJson())]),
        ["summary"] = PlainJson.From(Summary),
        ["incomplete"] = Incomplete,
        ["fail_on"] = FailOn,
        ["failure"] = Failure,
    };
}
