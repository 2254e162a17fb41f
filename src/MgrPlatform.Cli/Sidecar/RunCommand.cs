using System.CommandLine;
using MgrPlatform.CephTool.Formats;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Cli.Snapshots;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.Sidecar;

/// <summary><c>mgrp run</c> and its short form. Help and usage errors are handled here, without a cluster.</summary>
internal static class RunCommand
{
    /// <summary>For help and completion.</summary>
    public static Command Create()
    {
        var command = new Command("run", "Run one command of a module against a cluster or a file, without a manager")
        {
            new Argument<string[]>("command") { Description = "A module's command and its arguments", Arity = ArgumentArity.OneOrMore },
            new Option<string[]>("--module") { Description = "A plugin directory or a package; can be repeated", HelpName = "path" },
            GivenOption.CreateFlag(),
            GivenStore.CreateFlag(),
            new Option<bool>($"--{TemporaryStore.Flag}") { Description = "Run a changing command although its stored data is discarded" },
            new Option<string>("--from") { Description = "Use a snapshot, recording, support bundle or 'ceph report'", HelpName = "file" },
            Recording.CreateOption(),
            Recording.CreateKeepOption(),
            new Option<bool>("--act") { Description = "Send the module's changes to the cluster instead of listing them" },
            new Option<string>("--format", "-f") { Description = "The output format, as in 'mgrp ceph'", HelpName = "format" },
            new Option<bool>("--verbose") { Description = "Print the log to stderr" },
        };
        new ConnectionOptions().AddTo(command);
        new DebugFlags().AddTo(command);
        new RunOptions().AddInterpreters(command);
        return command;
    }

    /// <summary>False for the other subcommands, and for what their parser handles itself.</summary>
    public static bool Handles(string[] args) => args switch
    {
        [] or ["run"] or ["run", "--help" or "-h" or "-?"] or ["--help" or "-h" or "-?" or "--version", ..] => false,

        // List every subcommand here that is newer than the short form, because scripts may use its word for their own module.
        ["guard", ..] => args.TakeWhile(static word => word != "--").Any(static word => word.Split('=')[0] == "--module"),
        [var first, ..] => first == "run" || !(RootHelp.IsSubcommand(first) || first is [] or ['@' or '[' or '/', ..]),
    };

    public static async Task<int> RunAsync(string[] args, CancellationToken cancellationToken)
    {
        var line = new RunArguments(args);
        if (line.Provisional.Words.IsEmpty)
        {
            return line.Provisional.Help
                ? await Subcommands.RunAsync(["run", "--help"], cancellationToken)
                : throw new CommandLineException($"no command given; try '{line.Program} checkup', or see '{line.Program} --help'");
        }

        ReplyFormat.RequireKnown(line.Provisional.Format); // A module may send commands as soon as it starts.
        ThreadPool.SetMinThreads(SidecarCommand.Threads, SidecarCommand.Threads);
        return await InScratchAsync(scratch => RunAsync(line, scratch, cancellationToken));
    }

    /// <summary>Provides a temporary directory, and turns the errors of files and clusters into messages.</summary>
    public static async Task<T> InScratchAsync<T>(Func<string, Task<T>> work)
    {
        DirectoryInfo? scratch = null;
        try
        {
            scratch = TemporaryDirectory.Create("mgrp-run-");
            return await work(scratch.FullName);
        }
        catch (Exception error) when (SidecarCommand.IsExpected(error))
        {
            throw new CommandLineException(error.Message, ExitCode.Failure);
        }
        finally
        {
            scratch?.Delete(recursive: true);
        }
    }

    private static async Task<int> RunAsync(RunArguments line, string scratch, CancellationToken cancellationToken)
    {
        var isVerbose = line.Provisional.Verbose;
        using ILoggerFactory loggers = isVerbose ? SidecarCommand.CreateLoggers(LogLevel.Information) : NullLoggerFactory.Instance;
        var waits = isVerbose ? WaitIndicator.Hidden : WaitIndicator.Install();
        var finder = new ModuleFinder(line, scratch, waits, loggers);
        if (line.Provisional.Help && await TryPrintHelpAsync(line, await finder.ListAsync(cancellationToken)))
        {
            return ExitCode.Success;
        }

        var module = await finder.FindOfflineAsync(mayGuess: !line.NeedsDeclarations, cancellationToken);
        var arguments = line.Resolve(module.Commands);
        var namesSource = arguments.Connection.NamesCluster || arguments.ValuesOf("from").Any();
        if (arguments.Help && !namesSource && finder.FindLoadError(module) is { } error)
        {
            throw error;
        }

        if (await RefuseAsync(arguments, module, cancellationToken) is { } refused)
        {
            return refused;
        }

        _ = arguments.ReplyFormat; // This reads a template's file, which must also happen before the module starts.
        try
        {
            return await new RunSession(arguments, finder, module, waits, loggers).RunAsync(cancellationToken);
        }
        catch (ClientException unreachable) when (module.Declarations is null)
        {
            // The command has not been checked yet, and a mistake in it matters more than the missing cluster.
            module = await finder.FindOfflineAsync(mayGuess: false, cancellationToken);
            var message = $"{unreachable.Message}\n{finder.FindLoadError(module)?.Message}".TrimEnd();
            return await RefuseAsync(arguments, module, cancellationToken) ?? throw new CommandLineException(message, ExitCode.Failure);
        }
    }

    private static async Task<bool> TryPrintHelpAsync(RunArguments line, CommandTable commands)
    {
        var words = line.Provisional.Words.TakeWhile(static word => !word.StartsWith('-')).ToList();
        IReadOnlyList<string>? topic = commands.BeginningWith(words).IsEmpty ? commands.FindLongestPrefix(words)?.Signature.Words : words;
        if (topic is null)
        {
            return false;
        }

        await CommandUsage.PrintHelpAsync(commands, topic, line.Program);
        Console.Out.WriteLine("\nFor options such as --conf, --from and --format, see 'mgrp run --help'.");
        return true;
    }

    /// <returns>The exit code, if the arguments are known not to fit the command.</returns>
    private static async Task<int?> RefuseAsync(CephArguments arguments, ModuleCandidate module, CancellationToken cancellationToken)
    {
        if (module.Declarations is null || arguments.Bind(module.Commands) is not { IsBound: false } binding)
        {
            return null;
        }

        var error = RunArguments.FindMistypedOption(arguments, binding.Entry) ?? binding.Error;
        return await CommandUsage.PrintErrorAsync(arguments, error, cancellationToken);
    }
}
