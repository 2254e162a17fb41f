using System.Text;

namespace MgrPlatform.Commands;

/// <summary>Formats the help of one command, or a list of commands as <c>ceph -h</c> does.</summary>
public static class CommandHelp
{
    private const int NarrowestWidth = 40;
    private const string Indent = "  ";

    /// <param name="filterWords">Selects commands as <see cref="Choose"/> does. A command that they name is explained in full.</param>
    /// <param name="width">Columns of the terminal.</param>
    /// <param name="program">What the user types before the command, such as <c>mgrp run</c>.</param>
    public static string Render(CommandTable table, IReadOnlyList<string> filterWords, int width = 80, string program = "ceph")
    {
        var entries = Choose(table, filterWords);
        if (entries.Count == 0)
        {
            return ArgumentBinder.Unknown(table, filterWords) + "\n";
        }

        width = Math.Max(width, NarrowestWidth);
        var text = new StringBuilder();
        if (filterWords.Count == 0)
        {
            foreach (var entry in entries)
            {
                AppendColumns(text, entry.Signature.Usage, entry.Declaration.Description, (width - 1) / 2, width);
            }

            return text.ToString();
        }

        var isNamed = entries.ToLookup(entry => entries.Count == 1 || entry.Signature.Words.SequenceEqual(filterWords));
        foreach (var entry in isNamed[true])
        {
            AppendCommand(text, entry, program, width);
        }

        var others = isNamed[false].Select(static entry => (new CommandSyntax(entry).Usage, entry.Declaration.Description));
        AppendRows(text, "Commands", [.. others], width);
        if (!isNamed[true].Any())
        {
            AppendWrapped(text.Append('\n'), "", "Add --help to a command to see its arguments.", width);
        }

        return text.ToString().TrimStart('\n');
    }

    /// <summary>
    /// Returns the commands that begin with the words. If there are none, returns those that contain all the words, or else the command
    /// whose arguments the last words are.
    /// </summary>
    public static IReadOnlyList<CommandEntry> Choose(CommandTable table, IReadOnlyList<string> words)
    {
        if (table.BeginningWith(words) is { IsEmpty: false } beginning)
        {
            return beginning;
        }

        var shown = table.Entries.Where(static entry => entry.IsShown).ToList();
        var containing = shown.FindAll(entry => words.All(entry.Signature.Words.Contains));
        var called = shown.FindLast(entry =>
            !entry.Signature.Arguments.IsEmpty && entry.Signature.Words.SequenceEqual(words.Take(entry.Signature.Words.Length)));
        return containing.Count > 0 || called is null ? containing : [called];
    }

    private static void AppendCommand(StringBuilder text, CommandEntry entry, string program, int width)
    {
        var syntax = new CommandSyntax(entry);
        AppendWrapped(text.Append('\n'), "Usage: ", $"{program} {syntax.Usage}", width);
        if (entry.Declaration.Description.Length > 0)
        {
            AppendWrapped(text.Append('\n'), "", entry.Declaration.Description, width);
        }

        var arguments = entry.Signature.Arguments.Select(argument => (syntax.Label(argument), Explain(argument, syntax.HelpOf(argument))));
        AppendRows(text, "Arguments", [.. arguments], width);

        // An example is never wrapped, so that it can be pasted.
        var examples = syntax.Examples().Select(words => $"{Indent}{program} {ShellWords.Join(words)}\n").ToList();
        text.Append(examples.Count > 0 ? "\nExamples:\n" : "").AppendJoin("", examples);
    }

    /// <summary>A label that would take more than two fifths of the width gets its own line.</summary>
    private static void AppendRows(StringBuilder text, string title, List<(string Label, string Text)> rows, int width)
    {
        text.Append(rows.Count > 0 ? $"\n{title}:\n" : "");
        var labelWidth = rows.Select(static row => row.Label.Length).Where(length => length <= width * 2 / 5).DefaultIfEmpty().Max();
        foreach (var row in rows)
        {
            var fits = row.Label.Length <= labelWidth && !string.IsNullOrWhiteSpace(row.Text);
            if (!fits)
            {
                AppendWrapped(text, Indent, row.Label, width);
            }

            AppendWrapped(text, Indent + (fits ? row.Label : "").PadRight(labelWidth) + Indent, row.Text, width);
        }
    }

    private static void AppendWrapped(StringBuilder text, string lead, string paragraph, int width)
    {
        foreach (var line in TextColumn.Wrap(paragraph, width - lead.Length))
        {
            text.Append(lead).Append(line.TrimStart()).Append('\n');
            lead = new string(' ', lead.Length);
        }
    }

    private static void AppendColumns(StringBuilder text, string left, string right, int leftWidth, int width)
    {
        var leftLines = TextColumn.Wrap(left, leftWidth);
        var rightLines = TextColumn.Wrap(right, width - leftWidth - 1);
        for (var i = 0; i < Math.Max(leftLines.Count, rightLines.Count); i++)
        {
            var line = (i < leftLines.Count ? leftLines[i] : "").PadRight(leftWidth) + " " + (i < rightLines.Count ? rightLines[i] : "");
            text.Append(line.TrimEnd()).Append('\n');
        }
    }

    private static string Explain(ArgumentDeclaration argument, ArgumentHelp? help) => (help?.Description, argument) switch
    {
        (null or "", _) => ExplainType(argument),
        (var text, { Choices.IsEmpty: false }) => $"{text} ({string.Join(", ", argument.Choices)})",
        (var text, { Range: { } range }) => $"{text} ({range.Describe()})",
        (var text, _) => text,
    };

    private static string ExplainType(ArgumentDeclaration argument)
    {
        var text = argument.Type switch
        {
            ArgumentType.String => argument.GoodCharacters is { } characters ? $"text made of {characters.Pattern}" : "text",
            ArgumentType.Int => "whole number" + Limits(argument),
            ArgumentType.Float => "number" + Limits(argument),
            ArgumentType.Bool => "true or false; the option alone means true",
            ArgumentType.Choices => argument.Choices.Length == 1 ? argument.Choices[0] : "one of " + string.Join(", ", argument.Choices),
            ArgumentType.Uuid => "UUID",
            ArgumentType.Name => "daemon or client: osd.3, mon.a, client.admin",
            ArgumentType.OsdName => "OSD: 3 or osd.3",
            ArgumentType.Pgid => "placement group: 2.1f",
            ArgumentType.Objectname => "name of an object",
            ArgumentType.Poolname => "name of a pool",
            ArgumentType.Filepath => "path of a file",
            ArgumentType.Socketpath => "path of a socket",
            ArgumentType.IPAddr => "IP address with optional port: 10.0.0.1:6800",
            ArgumentType.EntityAddr => "IP address with optional port and nonce: 10.0.0.1:6800/123",
            _ => "directory fragment: 0xVALUE/BITS",
        };
        text += argument switch
        {
            { IsRepeated: true } => "; one or more",
            { Count: > 1 } => $"; {argument.Count} of them",
            _ => "",
        };
        return argument.IsRequired ? text : text + " (optional)";
    }

    private static string Limits(ArgumentDeclaration argument) => argument.Range is { } range ? ", " + range.Describe() : "";
}
