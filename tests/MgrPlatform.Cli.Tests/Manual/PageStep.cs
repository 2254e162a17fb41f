namespace MgrPlatform.Cli.Tests.Manual;

/// <summary>One thing that a page of the manual asks its reader to do.</summary>
/// <param name="Line">Where it is in the page, counted from 1.</param>
internal abstract record PageStep(int Line)
{
    public sealed record SaveFile(int Line, string Path, string Content) : PageStep(Line);

    /// <summary>Adds a member to the last class or object of a file.</summary>
    /// <param name="Property">The JavaScript object that gets the member instead, such as <c>commands</c>.</param>
    public sealed record AddToClass(int Line, string Path, string Content, string? Property) : PageStep(Line);

    /// <summary>Runs a shell command, which must exit with 0 and print the output.</summary>
    /// <param name="Repeats">The command is repeated until it does so.</param>
    public sealed record Run(int Line, string Command, ShownOutput Output, bool Repeats) : PageStep(Line);

    /// <summary>Starts a command that keeps running until the end of the page.</summary>
    public sealed record Start(int Line, string Command, ShownOutput Output) : PageStep(Line);

    /// <summary>Starts a command in another terminal, while the earlier ones keep running.</summary>
    public sealed record StartAlongside(int Line, string Command, ShownOutput Output) : PageStep(Line);

    /// <summary>Types a line into the running command, which must then print the output.</summary>
    public sealed record Type(int Line, string Text, ShownOutput Output) : PageStep(Line);

    /// <summary>Waits until the running command prints the output.</summary>
    public sealed record Expect(int Line, ShownOutput Output) : PageStep(Line);
}
