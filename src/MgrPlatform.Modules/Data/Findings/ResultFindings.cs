namespace MgrPlatform.Modules.Data.Findings;

/// <summary>The findings that a module's command has returned.</summary>
internal sealed partial record ResultFindings
{
    private const int MaxArgumentNames = 16;

    /// <summary>An incomplete result is at least a warning.</summary>
    public Severity Overall =>
        Items.Select(static item => item.Severity).Append(Incomplete.Length > 0 ? Severity.Warning : Severity.Ok).Max();

    public string IncompleteNotice => $"The result is incomplete. {Incomplete}";

    /// <summary>An empty or incomplete result must be recognizable as such, whatever the summary is.</summary>
    public string[] ClosingLines => this switch
    {
        { Incomplete.Length: > 0, ShowsIncomplete: false } => [.. Summary, IncompleteNotice],
        { Summary: [], Items: [], Headline: "" } => ["No findings."],
        _ => Summary,
    };

    public IEnumerable<Finding> Reasons => Items.Where(static item => item.Title.Length == 0);

    public IEnumerable<Finding> Titled => Items.Where(static item => item.Title.Length > 0);

    /// <summary>Whether the module's own lines already call the result incomplete, and give the reason.</summary>
    private bool ShowsIncomplete
    {
        get
        {
            string[] verdict = [Headline, .. Summary];
            var details = Items.Select(static item => item.Text).Concat(Sections.SelectMany(static section => section.Lines));
            return verdict.Any(static line => line.Contains("incomplete", StringComparison.OrdinalIgnoreCase))
                && verdict.Concat(details).Any(line => line.Contains(Incomplete, StringComparison.OrdinalIgnoreCase));
        }
    }

    public static string NameOf(Severity severity) => severity.ToString().ToLowerInvariant();

    /// <summary>Findings often share their advice, which is shown only once.</summary>
    public static IEnumerable<string> AdviceOf(IEnumerable<Finding> items) =>
        items.SelectMany(static item => new[] { item.Advice, item.Link }).Where(static text => text.Length > 0).Distinct();

    /// <summary>The rule of <c>--fail-on</c>.</summary>
    /// <returns>The error message, or null if the command succeeds.</returns>
    public string? FindFailure()
    {
        var worst = Items.MaxBy(static item => item.Severity);
        return (FailOn, worst?.Severity) switch
        {
            ("", _) => null,
            (_, Severity.Critical) => Describe(worst!),
            (not "unsafe", _) when Incomplete.Length > 0 => $"the result is incomplete. {Incomplete}",
            ("warning" or "info", Severity.Warning) or ("info", Severity.Info) => Describe(worst!),
            _ => null,
        };
    }

    private ResultFindings Validate(FindingsReader reader) =>
        Items.SelectMany(static item => item.Args.Keys).Distinct().Count() > MaxArgumentNames
            ? throw reader.Invalid("items", $"have more than {MaxArgumentNames} different names in their 'args'")
            : this;

    private string Describe(Finding worst)
    {
        var start = Failure.Length > 0 ? Failure : $"a finding has the severity {NameOf(worst.Severity)}";
        return worst.Subject.Length > 0 ? $"{start}. {worst.Title} {worst.Statement}" : $"{start}. {worst.Text}";
    }
}
