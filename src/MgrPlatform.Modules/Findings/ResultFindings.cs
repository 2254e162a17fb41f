namespace MgrPlatform.Modules.Findings;

/// <summary>The findings that a module's command has returned.</summary>
internal sealed record ResultFindings(Finding[] Items)
{
    public required string Headline { get; init; }

    /// <summary>It only colors the headline. The default is <see cref="Overall"/>.</summary>
    public required Severity? HeadlineSeverity { get; init; }

    public required string[] Context { get; init; }

    public required FindingsSection[] Sections { get; init; }

    public required string[] Summary { get; init; }

    /// <summary>Why findings may be missing, or empty.</summary>
    public required string Incomplete { get; init; }

    /// <summary>Empty if the command never fails because of its findings.</summary>
    public required string FailOn { get; init; }

    /// <summary>The start of the error message, or empty for the default.</summary>
    public required string Failure { get; init; }

    /// <summary>An incomplete result is at least a warning.</summary>
    public Severity Overall =>
        Items.Select(static item => item.Severity).Append(Incomplete.Length > 0 ? Severity.Warning : Severity.Ok).Max();

    /// <summary>Without a summary, an empty or incomplete result must still be recognizable as such.</summary>
    public string[] ClosingLines => this switch
    {
        { Summary: [], Incomplete.Length: > 0 } when !Array.Exists(Items, item => item.Text == Incomplete) =>
            [$"The result is incomplete. {Incomplete}"],
        { Summary: [], Items: [], Headline: "" } => ["No findings."],
        _ => Summary,
    };

    public IEnumerable<Finding> Reasons => Items.Where(static item => item.Title.Length == 0);

    public IEnumerable<Finding> Titled => Items.Where(static item => item.Title.Length > 0);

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

    private string Describe(Finding worst)
    {
        var start = Failure.Length > 0 ? Failure : $"a finding has the severity {NameOf(worst.Severity)}";
        return worst.Subject.Length > 0 ? $"{start}. {worst.Title} {worst.Statement}" : $"{start}. {worst.Text}";
    }
}
