using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Modules.Distribution;

/// <summary>What a package command has changed.</summary>
/// <param name="Summary">One line, which scripts match.</param>
internal sealed record PackageOutcome(string Summary, AccessDifference? Difference = null)
{
    private const int MaxAuditLineLength = 4000;

    /// <inheritdoc cref="Lifecycle.LoadResult.Errors"/>
    public IReadOnlyList<string> Errors { get; init; } = [];

    private string Line => ModuleText.OneLine(Summary);

    public string ToText()
    {
        var errors = string.Concat(Errors.Select(static error => $"error: {ModuleText.OneLine(error)}\n"));
        return Difference is { IsEmpty: false } ? $"{Line}\n{errors}{Difference.ToText()}\n" : $"{Line}\n{errors}";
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
