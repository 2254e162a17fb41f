using System.Text.RegularExpressions;

namespace MgrPlatform.Cli.Dev;

/// <summary>A command that was typed or pasted at the prompt of a dev cluster.</summary>
internal static partial class TypedLine
{
    /// <summary>The arguments, split as a shell does. A leading <c>mgrp</c>, <c>ceph</c> or <c>mgrp ceph</c> is ignored.</summary>
    /// <exception cref="CommandLineException">A quote is not closed.</exception>
    public static string[] Words(string line) => PromptLineSplitter.Split(line).ToArray() switch
    {
        ["mgrp", "ceph", .. var rest] => rest,
        ["ceph", .. var rest] => rest,
        ["mgrp", var first, .. var rest] when !RootHelp.IsSubcommand(first) => [first, .. rest],
        var words => words,
    };

    /// <summary>The commands of a pasted fix, which joins them with <c>&amp;&amp;</c> and can end with a comment.</summary>
    /// <exception cref="CommandLineException">The line has a pipe, or a quote is not closed.</exception>
    public static List<string[]> Commands(string line)
    {
        var tokens = Token().Matches(line);
        var end = tokens.FirstOrDefault(static token => token.Value == "#")?.Index ?? line.Length;
        var start = 0;
        List<string[]> commands = [];
        foreach (var token in tokens.Where(token => token.Index < end))
        {
            if (token.Value is "|" or "||")
            {
                throw new CommandLineException($"the prompt does not support '{token.Value}'; use 'mgrp ceph' in another terminal");
            }

            if (token.Value == "&&")
            {
                commands.Add(Words(line[start..token.Index]));
                start = token.Index + token.Length;
            }
        }

        commands.Add(Words(line[start..end]));
        return commands.FindAll(static words => words.Length > 0);
    }

    /// <summary>The arguments before the cursor. The last one is unfinished and may be empty. There are none inside a quote.</summary>
    public static string[] WordsToComplete(string beforeCursor)
    {
        try
        {
            // The added character keeps the last argument from being empty.
            var words = Words(beforeCursor + "_");
            return [.. words[..^1], words[^1][..^1]];
        }
        catch (CommandLineException)
        {
            return [];
        }
    }

    /// <summary>One argument with its quotes.</summary>
    [GeneratedRegex("""('[^']*'|"(\\.|[^"\\])*"|\\.|\S)+""", RegexOptions.ExplicitCapture)]
    private static partial Regex Token();
}
