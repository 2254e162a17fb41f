using System.CommandLine;

namespace MgrPlatform.Cli.Tests.Reference;

internal static class SubcommandPage
{
    public static string Render()
    {
        var page = new MarkdownPage("mgrp command-line reference", "the help of mgrp");
        page.Block("`mgrp help SUBCOMMAND` prints the same information. `mgrp --version` prints the version.");
        var subcommands = Leaves(Subcommands.CreateRoot(), "mgrp").ToList();
        page.Table(["Subcommand", "Description"], subcommands.Select(Summary));
        foreach (var subcommand in subcommands)
        {
            page.Block($"## {subcommand.Path}");
            Describe(page, subcommand);
        }

        return page.ToString();
    }

    private static string[] Summary(Subcommand subcommand) =>
        [$"[`{subcommand.Path}`](#{subcommand.Path.Replace(' ', '-')})", MarkdownPage.Text(subcommand.Command.Description!)];

    private static IEnumerable<Subcommand> Leaves(Command command, string path) => command.Subcommands.Count == 0
        ? [new Subcommand(path, command)]
        : command.Subcommands.SelectMany(child => Leaves(child, $"{path} {child.Name}"));

    private static void Describe(MarkdownPage page, Subcommand subcommand)
    {
        var command = subcommand.Command;
        if (command.Name == "ceph")
        {
            page.Listing(CephUsage.Text); // It has its own parser and help.
            page.Block("See also the [cluster commands](cluster-commands.md).");
            return;
        }

        page.Block($"{MarkdownPage.Text(command.Description!)}.");
        List<string[]> rows = [.. command.Arguments.Select(Row), .. command.Options.Where(static option => !option.Hidden).Select(Row)];
        if (rows.Count > 0)
        {
            page.Table(["Argument or option", "Description"], rows);
        }

        if (HelpWithExamples.ExamplesOf(command) is { Length: > 0 } examples)
        {
            page.Listing(string.Join('\n', examples));
        }
    }

    private static string[] Row(Argument argument) => [MarkdownPage.Code($"<{argument.Name}>"), MarkdownPage.Text(argument.Description!)];

    private static string[] Row(Option option)
    {
        var names = string.Join(", ", option.Aliases.Append(option.Name));
        var isSwitch = option.ValueType == typeof(bool);
        var usage = isSwitch ? names : $"{names} <{option.HelpName ?? option.Name.TrimStart('-')}>";
        var description = MarkdownPage.Text(option.Description!);
        if (option.Required)
        {
            description += " (required)";
        }
        else if (!isSwitch && option.HasDefaultValue && option.GetDefaultValue() is { } value and not Array)
        {
            description += $" [default: {value}]";
        }

        return [MarkdownPage.Code(usage), description];
    }

    private sealed record Subcommand(string Path, Command Command);
}
