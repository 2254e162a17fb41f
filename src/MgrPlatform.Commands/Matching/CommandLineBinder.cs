using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>Turns one line for Ceph's CLI into a target and a command map.</summary>
public static class CommandLineBinder
{
    private const int MaxLength = 64 * 1024;
    private const int MaxPrefixWords = 12;

    /// <exception cref="CommandException">The line is not exactly one command for one target.</exception>
    public static CommandTarget TargetOf(string line) => Split(line, out _).Target;

    /// <param name="findSignature">Returns the signature of a prefix, or null.</param>
    /// <exception cref="CommandException">The line is not exactly one known command with valid arguments.</exception>
    public static JsonObject Bind(string line, Func<string, CommandSignature?> findSignature)
    {
        var (target, words) = Split(line, out var format);
        var signature = Enumerable.Range(1, Math.Min(words.Count, MaxPrefixWords))
            .Select(length => findSignature(string.Join(' ', words[..length])))
            .LastOrDefault(static found => found is not null) ?? throw Unknown(target, words);
        var command = Match(signature, words);
        if (format is not null)
        {
            command["format"] = format;
        }

        return command;
    }

    private static (CommandTarget Target, List<string> Words) Split(string line, out string? format)
    {
        if (line.Length > MaxLength)
        {
            throw Invalid($"the command line has {line.Length} characters; the limit is {MaxLength}");
        }

        var words = ArgumentBinder.TakeFormat(ShellWords.Split(line.Trim(), ShellDialect.Strict), out format, out var error);
        if (error.Length > 0)
        {
            throw Invalid(error);
        }

        if (words.Find(static word => word is ['-', var letter] && char.IsAsciiLetter(letter)) is { } option)
        {
            throw Invalid($"'{option}' is an option of the CLI; a module can pass only --format");
        }

        return TakeTarget(RemoveProgram(words));
    }

    private static List<string> RemoveProgram(List<string> words) => words switch
    {
        ["sudo", "ceph" or "/usr/bin/ceph", .. var rest] => rest,
        ["ceph" or "/usr/bin/ceph", .. var rest] => rest,
        _ => words,
    };

    private static (CommandTarget, List<string>) TakeTarget(List<string> words) => words switch
    {
        ["tell", var name, .. var rest] => name.Split('.', 2) is [("mon" or "osd" or "mds") and var type, not ("" or "*") and var id]
            ? (new CommandTarget(type, id), rest)
            : throw Invalid($"'tell' needs one monitor, OSD or MDS, such as osd.3, and not '{name}'"),
        ["pg", [>= '0' and <= '9', ..] pg, var command, ..] =>
            throw Invalid($"a module must send this to the PG's primary OSD, as 'tell osd.N pg {pg} {command}'"),
        _ => (new CommandTarget("mon", ""), words),
    };

    private static JsonObject Match(CommandSignature signature, List<string> words)
    {
        // A named argument ends the positional ones, so a flag that is declared among them must move to the end.
        var arguments = signature.Arguments.Select(AsTyped).OrderBy(static argument => !argument.IsPositional);
        var typed = new CommandSignature(signature.Words, [.. arguments]);
        var match = new SignatureMatcher(words, typed).Run();
        return match.Outcome == MatchOutcome.Fits ? match.Command! : throw Invalid($"{match.Error}; usage: {typed.Usage}");

        static ArgumentDeclaration AsTyped(ArgumentDeclaration argument) => argument switch
        {
            // A surplus word such as '1' must not confirm a dangerous command.
            { IsChoiceFlag: true } or { Type: ArgumentType.Bool, IsRequired: false } =>
                argument with { Type = ArgumentType.Bool, Choices = [], IsPositional = false },

            // The matcher would look for the path with the host's permissions.
            { Type: ArgumentType.Filepath or ArgumentType.Socketpath } => argument with { Type = ArgumentType.String },
            _ => argument,
        };
    }

    /// <summary>Only the first words are repeated, because an argument may be a secret.</summary>
    private static CommandException Unknown(CommandTarget target, List<string> words)
    {
        string[] groups = target.IsDaemon ? [target.Type] : [CephCommandTable.Cluster, CephCommandTable.Module];
        var known = groups.SelectMany(CephCommandTable.PrefixesOf).Select(static prefix => new CommandDeclaration(prefix, "", "r"));
        var nearest = words.Count > 0 ? CommandTable.Empty.With(CommandTable.ClusterOwner, known).Table.Nearest(words) : null;
        var advice = nearest is null ? "a line must be a command of Ceph's CLI that mgrp knows" : $"did you mean '{nearest.Prefix}'?";
        return Invalid($"unknown command '{string.Join(' ', words.Take(nearest?.Signature.Words.Length ?? 2))}'; {advice}");
    }

    private static CommandException Invalid(string message) => new(Errno.Invalid, message);
}
