using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>What a package command has changed.</summary>
/// <param name="Summary">One line, which scripts match.</param>
internal sealed record PackageOutcome(string Summary, AccessDifference? Difference = null)
{
    private const int MaxAuditLineLength = 4000;

    /// <inheritdoc cref="LoadResult.Errors"/>
    public IReadOnlyList<string> Errors { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>For stderr, because scripts read the output.</summary>
    public string Note { get; init; } = "";

    /// <summary>Why the command fails, although its change was made and is audited.</summary>
    public string? Failure { get; init; }

    /// <summary>False for an import, which has done its work even if the module cannot run.</summary>
    public bool ChangesCode { get; init; } = true;

    private string Line => ModuleText.OneLine(Summary);

    public static string Lines(params IEnumerable<string> lines) => string.Join('\n', lines.Where(static line => line.Length > 0));

    public string ToText()
    {
        // The command succeeds with these errors, because the rest of the module runs.
        var errors = string.Concat(Errors.Select(static error => $"warning: part of the module fails: {ModuleText.OneLine(error)}\n"));
        var warnings = string.Concat(Warnings.Select(static warning => $"warning: {ModuleText.OneLine(warning)}\n"));
        var difference = Difference is { IsEmpty: false } ? $"{Difference.ToText()}\n" : "";
        return $"{Line}\n{errors}{warnings}{difference}";
    }

    public string ToAuditLine()
    {
        var line = Line;
        if (Difference is { Added.IsEmpty: false })
        {
            line += $"; added: [{string.Join("], [", Difference.Added)}]";
        }

        if (Difference is { Removed.IsEmpty: false })
        {
            line += $"; removed: [{string.Join("], [", Difference.Removed)}]";
        }

        return line.Length > MaxAuditLineLength ? line[..MaxAuditLineLength] + "..." : line;
    }
}
