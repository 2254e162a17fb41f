using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Modules.Distribution;

/// <summary>What a package command has changed.</summary>
/// <param name="Summary">One line, which scripts match.</param>
internal sealed record PackageOutcome(string Summary, AccessDifference? Difference = null)
{
    private const int MaxAuditLineLength = 4000;

    private string Line => ModuleText.OneLine(Summary);

    public string ToText() => Difference is { IsEmpty: false } ? $"{Line}\n{Difference.ToText()}\n" : $"{Line}\n";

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
