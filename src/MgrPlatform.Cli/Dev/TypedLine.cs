namespace MgrPlatform.Cli.Dev;

/// <summary>A command that was typed or pasted at the prompt of a dev cluster.</summary>
internal static class TypedLine
{
    /// <summary>The arguments, split as a shell does. A leading <c>mgrp ceph</c> is ignored.</summary>
    /// <exception cref="CommandLineException">A quote is not closed.</exception>
    public static string[] Words(string line) => PromptLineSplitter.Split(line).ToArray() switch
    {
        ["mgrp", "ceph", .. var rest] => rest,
        ["ceph", .. var rest] => rest,
        var words => words,
    };
}
