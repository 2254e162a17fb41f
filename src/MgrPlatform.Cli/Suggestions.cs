using System.CommandLine;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli;

/// <summary>The errors for unknown commands and options, which say what was probably meant. None of them needs a cluster.</summary>
internal static class Suggestions
{
    /// <param name="path">The subcommand that was recognized, such as <c>mgrp module</c>.</param>
    /// <param name="args">The whole command line after <c>mgrp</c>.</param>
    public static string ForSubcommand(Command command, string path, string unknown, string[] args)
    {
        if (unknown.StartsWith('-'))
        {
            var name = unknown.Split('=')[0];
            var options = command.Options.Where(static option => !option.Hidden).Select(static option => option.Name).Append("--help");
            if (NearestCommand.Among(options, name) is { } meant)
            {
                return $"unknown option '{name}'; did you mean {meant}?";
            }
        }
        else if (command.Subcommands.Count > 0)
        {
            var nearest = NearestCommand.Among(command.Subcommands.Select(static subcommand => subcommand.Name), unknown);
            var meant = nearest is null ? FindClusterCommand(args, unknown) : $"{path} {nearest}";
            var advice = meant is null ? $"see '{path} --help'" : $"did you mean '{meant}'?";
            return ForClusterCommand(args) ?? $"unknown command '{unknown}'; {advice}";
        }

        return $"unexpected argument '{unknown}'; see '{path} --help'";
    }

    /// <param name="commands">The modules' commands, none of which matches.</param>
    /// <param name="isShortForm">The first word may also be a mistyped subcommand.</param>
    public static string ForModuleCommand(IReadOnlyList<string> words, CommandTable commands, bool isShortForm, string program)
    {
        if (ForClusterCommand(words) is { } elsewhere)
        {
            return elsewhere;
        }

        var shown = commands.Entries.Where(static entry => entry.IsShown).ToLookup(static entry => entry.Signature.Words[0]);
        if (shown.Contains(words[0]))
        {
            var problem = words is [_, [not '-', ..], ..] ? $"unknown command '{words[0]} {words[1]}'" : $"'{words[0]}' needs a subcommand";
            return commands.Nearest(words) is { } meant && words.Count > 1
                ? $"{problem}; did you mean '{program} {meant.Prefix}'?"
                : $"{problem}; use one of:{string.Concat(shown[words[0]].Select(entry => $"\n  {program} {entry.Prefix}"))}";
        }

        if (RootHelp.IsSubcommand(words[0]))
        {
            return $"'{words[0]}' is a subcommand of mgrp and must come first, as in 'mgrp {words[0]} --help'";
        }

        // A group's name alone runs nothing, so it is safe to suggest.
        var groups = shown.Select(static group => group.Key).Where(word => commands.Find(word) is null);
        var nearest = commands.Nearest(words)?.Prefix
            ?? NearestCommand.Among([.. isShortForm ? RootHelp.Subcommands : [], .. groups], words[0]);
        return nearest is not null ? $"unknown command '{words[0]}'; did you mean '{program} {nearest}'?"
            : isShortForm ? $"unknown command '{words[0]}'; see 'mgrp --help'"
            : $"no module has the command '{words[0]}'; use 'mgrp ceph' for one that is installed in a manager or sidecar, "
                + $"add one with --module, or use one of:{ListByModule(commands)}";
    }

    /// <summary>Some commands that start with <c>module</c> belong to the cluster.</summary>
    private static string? FindClusterCommand(string[] args, string unknown) =>
        CommandCatalog.ModuleHost.Table.Nearest(args) is { } entry && NearestCommand.Among(entry.Signature.Words, unknown) is not null
            ? $"mgrp ceph {entry.Prefix}"
            : null;

    private static string ListByModule(CommandTable commands) => string.Concat(commands.Entries
        .Where(static entry => entry.IsShown)
        .GroupBy(static entry => entry.Owner, static entry => entry.Prefix)
        .Select(static module => $"\n  {module.Key}: {string.Join(", ", module)}"));

    /// <summary>The arguments are not repeated, because they may be secrets.</summary>
    private static string? ForClusterCommand(IReadOnlyList<string> words)
    {
        var line = $"{string.Join(' ', words)} ";
        CommandCatalog[] catalogs = [CommandCatalog.ModuleHost, CommandCatalog.Monitor, CommandCatalog.Manager];
        var prefix = catalogs.SelectMany(static catalog => catalog.Declarations).Select(static command => command.Prefix)
            .Concat(CephCommandTable.PrefixesOf(CephCommandTable.Cluster))
            .Concat(CephCommandTable.PrefixesOf(CephCommandTable.Module))
            .Where(known => line.StartsWith($"{known} ", StringComparison.Ordinal))
            .MaxBy(static known => known.Length);
        return prefix is null ? null : $"'{prefix}' is a cluster command; use 'mgrp ceph {prefix}'";
    }
}
