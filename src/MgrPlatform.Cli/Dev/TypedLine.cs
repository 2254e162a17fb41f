using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Dev;

/// <summary>A command that was typed or pasted at the prompt of a dev cluster.</summary>
internal static class TypedLine
{
    /// <summary>The arguments, split as a shell does. A leading <c>mgrp</c>, <c>ceph</c> or <c>mgrp ceph</c> is ignored.</summary>
    /// <param name="allowsComment">By default <c>#</c> is an argument, as modules' tests expect of their test cluster.</param>
    /// <exception cref="CommandLineException">A quote is not closed.</exception>
    public static string[] Words(string line, bool allowsComment = false) =>
        WithoutProgram([.. Split(line, allowsComment).Select(static word => word.Value)]);

    /// <summary>The commands of a pasted fix, which joins them with <c>&amp;&amp;</c> and can end with a comment.</summary>
    /// <exception cref="CommandLineException">The line has a pipe, or a quote is not closed.</exception>
    public static List<string[]> Commands(string line)
    {
        if (line.TrimStart().StartsWith('#'))
        {
            return [];
        }

        List<List<string>> commands = [[]];
        foreach (var (value, typed) in Split(line))
        {
            switch (typed)
            {
                case "|" or "||":
                    throw new CommandLineException($"the prompt does not support '{typed}'; use 'mgrp ceph' in another terminal");
                case "&&":
                    commands.Add([]);
                    break;
                default:
                    commands[^1].Add(value);
                    break;
            }
        }

        return [.. commands.Select(static words => WithoutProgram([.. words])).Where(static words => words.Length > 0)];
    }

    /// <summary>The first argument that a shell would interpret. The prompt passes it on as text, which scripts rely on.</summary>
    public static string? FindShellSyntax(string line)
    {
        try
        {
            return Split(line).Where(static word => word.Typed == word.Value)
                .Select(static word => word.Value)
                .FirstOrDefault(static word => word is "&" or ['>' or '<', ..] or ['2', '>', ..] or [.., ';'] or ['~', '/', ..]);
        }
        catch (CommandLineException)
        {
            return null;
        }
    }

    /// <summary>Whether the line ends with a backslash that is not itself escaped.</summary>
    public static bool IsWrapped(string line) => int.IsOddInteger(line.Length - line.TrimEnd('\\').Length);

    /// <summary>Whether the line ends with <c>&amp;&amp;</c>, so that the next line depends on it.</summary>
    public static bool Continues(string line)
    {
        try
        {
            return Split(line) is [.., (_, "&&")];
        }
        catch (CommandLineException)
        {
            return line.TrimEnd().EndsWith(" &&", StringComparison.Ordinal);
        }
    }

    /// <summary>Whether <c>mgrp ceph</c> would read standard input.</summary>
    public static bool ReadsInput(string[] words)
    {
        try
        {
            return CephArguments.Parse(words).InputFile is "-" or "/dev/stdin";
        }
        catch (CommandLineException)
        {
            return false; // The command reports its own error, and may be one of the prompt.
        }
    }

    /// <summary>The arguments before the cursor. The last one is unfinished and may be empty. There are none inside a quote.</summary>
    public static string[] WordsToComplete(string beforeCursor)
    {
        try
        {
            // The added character keeps the last argument from being empty.
            var words = Words(beforeCursor + "_", allowsComment: true);
            return words is [.. var finished, [.., '_'] last] ? [.. finished, last[..^1]] : [];
        }
        catch (CommandLineException)
        {
            return [];
        }
    }

    private static List<(string Value, string Typed)> Split(string line, bool allowsComment = true)
    {
        try
        {
            return [.. ShellWords.Read(line, ShellDialect.Typed).TakeWhile(word => !allowsComment || word.Typed != "#")];
        }
        catch (CommandException error)
        {
            throw new CommandLineException(error.Message);
        }
    }

    private static string[] WithoutProgram(string[] words) => words switch
    {
        ["mgrp", "ceph", .. var rest] => rest,
        ["ceph", .. var rest] => rest,
        ["mgrp", var first, .. var rest] when !RootHelp.IsSubcommand(first) => [first, .. rest],
        _ => words,
    };
}
