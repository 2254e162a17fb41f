namespace MgrPlatform.Modules.Findings;

/// <summary>One of a command's findings. Each text is one printable line, and is empty if the module has omitted it.</summary>
internal sealed record Finding(Severity Severity, string Text)
{
    /// <summary>A finding without one is a reason for the headline.</summary>
    public required string Title { get; init; }

    /// <summary>Consecutive findings that have a subject and the same title share a paragraph.</summary>
    public required string Subject { get; init; }

    public required string[] Evidence { get; init; }

    public required string Affects { get; init; }

    public required string Advice { get; init; }

    public required string Link { get; init; }

    public required string Fix { get; init; }

    public required string Effect { get; init; }

    /// <summary>Describes similar findings that the module has left out.</summary>
    public required string More { get; init; }

    /// <summary>The values for a page's row actions.</summary>
    public required IReadOnlyDictionary<string, string> Arguments { get; init; }

    public string Statement => Subject.Length > 0 ? $"{Subject}: {Text}" : Text;
}
