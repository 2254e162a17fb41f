using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using MgrPlatform.Cli.Apply;
using MgrPlatform.Cli.Completion;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Cli.Dev;
using MgrPlatform.Cli.Guard;
using MgrPlatform.Cli.Monitors;
using MgrPlatform.Cli.Packages;
using MgrPlatform.Cli.Plugins;
using MgrPlatform.Cli.Sidecar;
using MgrPlatform.Cli.Snapshots;

namespace MgrPlatform.Cli;

/// <summary>The tree of subcommands, with their options, help and examples.</summary>
internal static partial class Subcommands
{
    public static RootCommand CreateRoot()
    {
        var root = new RootCommand("Check Ceph clusters, and run manager modules in .NET, Python and JavaScript.")
        {
            DevCommand.Create(),
            new Command("ceph", "Send a command to a cluster, as Ceph's ceph CLI does"),
            new Command("module", "Create, check, run and package modules")
            {
                NewCommand.Create(),
                CheckCommand.Create(),
                AllowCommand.Create(),
                ModuleDevCommand.Create(),
                TestClusterCommand.Create(),
                SdkCommand.Create(),
                PackageSubcommands.Pack(),
                PackageSubcommands.Sign(),
                ShowCommand.Create(),
                PackageSubcommands.Index(),
                ApplyCommand.Create(),
            },
            RunCommand.Create(),
            GuardCommand.Create(),
            SidecarCommand.Create(),
            SnapshotCommand.Create(),
            MonSubcommands.Create(),
            MgrCommand.Create(),
            CompletionCommand.Create(),
            new Command("help", "Show the help of a subcommand: mgrp help module new"),
        };
        root.HelpName = "mgrp"; // The executable of a published installation is mgrp-native, which users never type.
        root.Options.OfType<VersionOption>().Single().Action = new VersionAction();
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamples((HelpAction)help.Action!);
        return root;
    }

    public static async Task<int> RunAsync(string[] args, CancellationToken cancellationToken)
    {
        var parsed = CreateRoot().Parse(args is [] ? ["--help"] : args);
        if (parsed.Errors is [var error, ..])
        {
            var path = PathOf(parsed.CommandResult);
            throw new CommandLineException(parsed.UnmatchedTokens is [var unknown, ..]
                ? Suggestions.ForSubcommand(parsed.CommandResult.Command, path, unknown, args)
                : $"{OneLine(error.Message)}; see '{path} --help'");
        }

        return await InvokeAsync(parsed, cancellationToken);
    }

    /// <summary>Errors and signals are left to <see cref="ToolProcess"/>.</summary>
    private static Task<int> InvokeAsync(ParseResult parsed, CancellationToken cancellationToken) => parsed.InvokeAsync(
        new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null }, cancellationToken);

    /// <summary>Shortens a System.CommandLine error, which lists the choices on separate lines and names .NET types.</summary>
    private static string OneLine(string message)
    {
        var lines = TypeName().Replace(message, "").TrimEnd('.')
            .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return lines.Length == 1 ? lines[0] : $"{lines[0]} {string.Join(", ", lines[1..])}";
    }

    [GeneratedRegex(" as expected type '[^']*'")]
    private static partial Regex TypeName();

    private static string PathOf(CommandResult result) =>
        result.Parent is CommandResult parent ? $"{PathOf(parent)} {result.Command.Name}" : "mgrp";
}
