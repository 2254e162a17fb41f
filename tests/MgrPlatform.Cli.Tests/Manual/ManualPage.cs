using System.Text.RegularExpressions;
using Markdig;
using Markdig.Syntax;

namespace MgrPlatform.Cli.Tests.Manual;

/// <summary>Reads the steps of a Markdown page.</summary>
/// <remarks>
/// <list type="bullet">
/// <item>In a <c>console</c> block, <c>$ </c> starts a shell command. The lines below it are its output; see
/// <see cref="ShownOutput"/>.</item>
/// <item>A command whose output ends with <c>READY</c> keeps running. <c>&gt; </c> starts a line that is typed into it, and lines before
/// a block's first prompt are its output.</item>
/// <item>A source block is saved as a file if the paragraph before it ends with <c>as `PATH`:</c>.</item>
/// <item>If that paragraph ends with <c>to the class in `PATH`:</c>, the block is added to the last class of that file.
/// For JavaScript, <c>the module</c> or a property such as <c>`commands`</c> takes the place of <c>the class</c>.</item>
/// <item>The HTML comment <c>not run: REASON</c> before a block skips it. <c>repeat: REASON</c> repeats each of its shell commands
/// until the output matches. <c>keeps running: REASON</c> starts its command in another terminal.</item>
/// </list>
/// Every other kind of code block is an error, so that a page cannot show a command that nothing runs.
/// </remarks>
internal static partial class ManualPage
{
    private const string ShellPrompt = "$ ";
    private const string TypedPrompt = "> ";

    private static readonly string[] SourceLanguages = ["c", "csharp", "js", "json", "python", "ts", "xml"];

    /// <exception cref="FormatException">A block can be neither run nor skipped.</exception>
    public static List<PageStep> Read(string markdown)
    {
        List<PageStep> steps = [];
        var previous = "";
        foreach (var block in Markdown.Parse(markdown).Descendants<LeafBlock>())
        {
            if (block is CodeBlock code)
            {
                steps.AddRange(StepsOf(code, previous));
            }

            previous = markdown.Substring(block.Span.Start, block.Span.Length);
        }

        return steps;
    }

    private static List<PageStep> StepsOf(CodeBlock block, string previous)
    {
        var marker = Marker().Match(previous).Groups["name"].Value;
        var language = (block as FencedCodeBlock)?.Info;
        var firstLine = block.Line + 2;
        if (marker == "not run")
        {
            return [];
        }

        if (language == "console")
        {
            return ReadConsole(block.Lines.ToString().Split('\n'), firstLine, marker);
        }

        if (!SourceLanguages.Contains(language))
        {
            throw new FormatException(
                $"line {block.Line + 1}: make this a ```console block, or put <!-- not run: REASON --> before it");
        }

        var member = ClassFileName().Match(previous);
        if (member.Success)
        {
            var property = member.Groups["property"] is { Success: true } group ? group.Value : null;
            return [new PageStep.AddToClass(firstLine, member.Groups["path"].Value, $"{block.Lines}\n", property)];
        }

        var file = FileName().Match(previous);
        return file.Success ? [new PageStep.SaveFile(firstLine, file.Groups["path"].Value, $"{block.Lines}\n")] : [];
    }

    private static List<PageStep> ReadConsole(string[] lines, int firstLine, string marker)
    {
        List<PageStep> steps = [];
        var index = 0;
        while (index < lines.Length)
        {
            var line = firstLine + index;
            var prompted = HasPrompt(lines[index]) ? lines[index++] : null;
            string[] shown = [.. lines.Skip(index).TakeWhile(static text => !HasPrompt(text))];
            index += shown.Length;

            var output = new ShownOutput(shown);
            if (prompted is null)
            {
                steps.Add(new PageStep.Expect(line, output));
            }
            else if (prompted.StartsWith(TypedPrompt, StringComparison.Ordinal))
            {
                steps.Add(new PageStep.Type(line, prompted[TypedPrompt.Length..], output));
            }
            else if (marker == "keeps running")
            {
                steps.Add(new PageStep.StartAlongside(line, prompted[ShellPrompt.Length..], output));
            }
            else if (shown is [.., "READY"])
            {
                steps.Add(new PageStep.Start(line, prompted[ShellPrompt.Length..], output));
            }
            else
            {
                steps.Add(new PageStep.Run(line, prompted[ShellPrompt.Length..], output, Repeats: marker == "repeat"));
            }
        }

        return steps;
    }

    private static bool HasPrompt(string line) =>
        line.StartsWith(ShellPrompt, StringComparison.Ordinal) || line.StartsWith(TypedPrompt, StringComparison.Ordinal);

    [GeneratedRegex(@"^<!-- (?<name>not run|repeat|keeps running): \w.* -->$")]
    private static partial Regex Marker();

    [GeneratedRegex(@"\bas\s`(?<path>[^`]+)`:$")]
    private static partial Regex FileName();

    [GeneratedRegex(@"\bto\s(?:the\s(?:class|module)|`(?<property>\w+)`)\sin\s`(?<path>[^`]+)`:$")]
    private static partial Regex ClassFileName();
}
