using System.CommandLine;

namespace MgrPlatform.Cli;

/// <summary>The overview of <c>mgrp --help</c>: the commands by task, each with a summary that fits in 80 columns.</summary>
internal static class RootHelp
{
    private static readonly (string Name, string Summary)[] Advisors =
    [
        ("checkup", "Find risks that HEALTH_OK hides, and the commands that fix them"),
        ("preview", "Show what a command or a runbook would do, before you run it"),
        ("diagnose", "Name the cause of blocked I/O, stuck PGs and slow OSDs"),
        ("rebalance", "Gain usable space by balancing OSDs by bytes"),
    ];

    private static readonly (string Title, (string Name, string Summary)[] Commands)[] Groups =
    [
        ("Work with a cluster", [
            ("guard", "Wait until a reboot or another change is safe, and then run it"),
            ("run", "Run one command of any module; the word 'run' is optional"),
            ("ceph", "Send a command to a cluster, as Ceph's ceph CLI does"),
            ("snapshot", "Save a cluster's maps and statistics, without secrets"),
        ]),
        ("Write modules", [
            ("module", "Create, check, run and package modules"),
            ("dev", "Run a local dev cluster with simulated OSDs"),
        ]),
        ("Run daemons", [
            ("sidecar", "Keep modules running next to the cluster's manager"),
            ("mgr", "Run a manager"),
            ("mon", "Create, run, recover and migrate a monitor"),
        ]),
        ("Get help", [
            ("help", "Show the help of a command, as in 'mgrp help preview'"),
            ("completion", "Print a completion script for bash, zsh or fish"),
        ]),
    ];

    public static IEnumerable<string> ModuleCommands => Advisors.Select(static command => command.Name);

    /// <summary>The built-in subcommands, without the cost of building their parser.</summary>
    public static IEnumerable<string> Subcommands =>
        Groups.SelectMany(static group => group.Commands).Select(static command => command.Name);

    public static bool IsSubcommand(string word) => Subcommands.Contains(word);

    public static void Write(RootCommand root, TextWriter output)
    {
        output.WriteLine($"{root.Description}\n\nUsage:\n  mgrp [command] [options]\n");
        WriteModuleCommands("Check a cluster and plan changes", output);
        foreach (var (title, commands) in Groups)
        {
            WriteGroup(title, commands, output);
        }

        WriteGroup("Options", [("-h, --help", "Show help"), ("--version", "Show the version")], output);
    }

    public static void WriteModuleCommands(string title, TextWriter output) => WriteGroup(title, Advisors, output);

    private static void WriteGroup(string title, (string Name, string Summary)[] rows, TextWriter output)
    {
        output.WriteLine($"{title}:");
        foreach (var (name, summary) in rows)
        {
            output.WriteLine($"  {name,-10}  {summary}");
        }

        output.WriteLine();
    }
}
