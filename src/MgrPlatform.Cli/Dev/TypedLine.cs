namespace MgrPlatform.Cli.Dev;

/// <summary>A command that was typed or pasted at the prompt of a dev cluster.</summary>
internal static class TypedLine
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
}
