using System.Text;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands.Tests;

/// <summary>The differences between mgrp's parser and Ceph's that "Arguments" in docs/operators/cli.md lists.</summary>
internal static class DocumentedDifferences
{
    private static readonly string[] SwitchWords = ["true", "false", "0", "1", "yes", "no", "on", "off"];

    /// <param name="theirs">The command that Ceph's CLI sends; null if it refuses the line.</param>
    internal static bool Explain(string[] words, JsonNode? theirs, CommandBinding ours)
    {
        if (ours is not { Command: { } command, Entry: { } entry })
        {
            return IsAmbiguous(words, ours.Error);
        }

        return entry.Signature.Arguments.Any(argument => command[argument.Name] is { } value
            && !JsonNode.DeepEquals(theirs?[argument.Name], value) && IsExtension(argument, $"{value}", words));
    }

    private static bool IsExtension(ArgumentDeclaration argument, string value, string[] words) => argument switch
    {
        { Count: > 1 } or { Type: ArgumentType.Fragment } => true,
        { Type: ArgumentType.String } when words.Any(static word => !Ascii.IsValid(word)) => true,
        { Type: ArgumentType.IPAddr or ArgumentType.EntityAddr } => value.EndsWith(']') || value is ['v', '1' or '2', ':', ..],
        _ => argument.Name.Contains('-', StringComparison.Ordinal) && !argument.Choices.Contains(argument.Option)
            && words.Any(word => word.Split('=')[0].Replace('_', '-') == argument.Option),
    };

    /// <summary>mgrp may refuse more than Ceph's CLI only for these reasons, and only if the line has what the reason claims.</summary>
    private static bool IsAmbiguous(string[] words, string error) => error switch
    {
        _ when error.Contains("would go to the argument", StringComparison.Ordinal) => words.Zip(words.Skip(1))
            .Any(static pair => IsOption(pair.First) && SwitchWords.Contains(pair.Second, StringComparer.OrdinalIgnoreCase)),
        _ when error.StartsWith("a word would replace", StringComparison.Ordinal) => words.SkipLast(1).Any(IsOption),
        _ when error.StartsWith("there is no value after", StringComparison.Ordinal) => words.Any(static word => word is ['-', .., '=']),
        _ => false,
    };

    private static bool IsOption(string word) => word is ['-', '-', ..];
}
