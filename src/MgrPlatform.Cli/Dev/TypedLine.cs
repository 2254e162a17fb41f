using MgrPlatform.CephTool.Words;

namespace MgrPlatform.Cli.Dev;

/// <summary>A command that was typed or pasted at the prompt of a dev cluster.</summary>
internal static class TypedLine
{
    /// <summary>The arguments, split as a shell does. A leading <c>mgrp</c>, <c>ceph</c> or <c>mgrp ceph</c> is ignored.</summary>
    /// <exception cref="CommandLineException">A quote is not closed.</exception>
    public static string[] Words(string line) => WithoutProgram([.. PromptLineSplitter.Split(line).Select(static word => word.Value)]);

    /// <summary>The commands of a pasted fix, which joins them with <c>&amp;&amp;</c> and can end with a comment.</summary>
    /// <exception cref="CommandLineException">The line has a pipe, or a quote is not closed.</exception>
    public static List<string[]> Commands(string line)
    {
        List<List<string>> commands = [[]];
        foreach (var (value, typed) in PromptLineSplitter.Split(line).TakeWhile(static word => word.Typed != "#"))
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

    /// <summary>Whether <c>mgrp ceph</c> would follow the cluster log, and never return.</summary>
    public static bool FollowsLog(string[] words)
    {
        try
        {
            return CephArguments.Parse(words).Watch is not null;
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
            var words = Words(beforeCursor + "_");
            return [.. words[..^1], words[^1][..^1]];
        }
        catch (CommandLineException)
        {
            return [];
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
