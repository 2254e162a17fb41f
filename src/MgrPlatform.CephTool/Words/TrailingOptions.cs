using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.CephTool.Words;

/// <summary>
/// The Ceph options that follow the first word of a command. A command may have an argument with the name of such an option, for
/// example <c>--host</c> or <c>--key</c>. That is known only when the cluster has described its commands.
/// </summary>
internal sealed class TrailingOptions
{
    public static readonly TrailingOptions None = new([]);

    private readonly Entry[] _entries;

    private TrailingOptions(Entry[] entries) => _entries = entries;

    public bool HasProblem => _entries.Any(static entry => entry.Option.Problem is not null);

    /// <summary>
    /// Whether an option's name is a single word, which a command may also use for an argument. An invalid value for such an
    /// option is not an error until the command is known.
    /// </summary>
    public static bool IsOrdinaryWord(string name) => !name.Contains('_', StringComparison.Ordinal);

    public static CommandLineException Invalid(string problem) => new($"ceph: {problem}; see 'mgrp ceph --help'", ExitCode.Failure);

    public TrailingOptions Add(CommandLineArgument option, int wordCount) =>
        new([.. _entries, new Entry(option, wordCount - option.Position)]);

    /// <summary>Puts the options that are arguments of the command back where they were typed.</summary>
    /// <param name="words">The command, without a leading <c>tell NAME</c> or <c>daemon NAME</c>.</param>
    /// <exception cref="CommandLineException">One of the other options has an invalid value.</exception>
    public ImmutableArray<string> Restore(CommandTable commands, ImmutableArray<string> words)
    {
        var restored = words;
        foreach (var (option, wordsAfter) in _entries)
        {
            if (wordsAfter < words.Length && IsArgument(commands, words[..^wordsAfter], option.Typed[0]))
            {
                restored = restored.InsertRange(restored.Length - wordsAfter, option.Typed);
            }
            else if (option.Problem is not null)
            {
                throw Invalid(option.Problem);
            }
        }

        return restored;
    }

    private static bool IsArgument(CommandTable commands, ImmutableArray<string> before, string typed)
    {
        if (!typed.StartsWith("--", StringComparison.Ordinal))
        {
            return false;
        }

        var name = OptionName.Normalize(typed[2..].Split('=')[0]);
        return commands.Entries
            .Where(entry => before.Take(entry.Signature.Words.Length).SequenceEqual(entry.Signature.Words))
            .SelectMany(static entry => entry.Signature.Arguments)
            .Any(argument => OptionName.Normalize(argument.Name) == name);
    }

    /// <param name="WordsAfter">Counted from the end, so that it stays correct when the target is removed from the start.</param>
    private sealed record Entry(CommandLineArgument Option, int WordsAfter);
}
