using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Advice;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Replies;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.CephTool;

/// <summary>
/// <c>mgrp ceph</c>: sends a Ceph CLI command to a cluster. Output goes to stdout and status to stderr; the errno is the exit code.
/// </summary>
public static class CephCommand
{
    public static Task<int> RunAsync(string[] args, CancellationToken cancellationToken) =>
        ParseAndRunAsync(args, static parsed => parsed, cancellationToken);

    /// <summary>The process continues after this command, so it closes its connection.</summary>
    /// <param name="input">What was typed for <c>-i -</c>; null to read standard input.</param>
    public static Task<int> RunAtPromptAsync(string[] args, byte[]? input, CancellationToken cancellationToken) =>
        ParseAndRunAsync(args, parsed => parsed with { IsAtPrompt = true, TypedInput = input }, cancellationToken);

    private static async Task<int> ParseAndRunAsync(
        string[] args, Func<CephArguments, CephArguments> complete, CancellationToken cancellationToken)
    {
        try
        {
            var arguments = CephArguments.Parse(args, Environment.GetEnvironmentVariable(CephCommandLine.Variable));
            return await ReplyAsync(complete(arguments), cancellationToken);
        }
        catch (IOException error)
        {
            // For example, stdout may be a file on a full disk.
            throw new CommandLineException($"ceph: {error.Message}", ExitCode.Failure);
        }
    }

    private static async Task<int> ReplyAsync(CephArguments arguments, CancellationToken cancellationToken)
    {
        if (arguments.Version)
        {
            Console.Out.WriteLine(Product.VersionLine);
            return ExitCode.Success;
        }

        if (arguments.Words is ["daemon", ..]
            || (arguments.AdminSocket is null && arguments.Directory is null && arguments.Words is ["daemonperf", ..]))
        {
            return await DaemonCommand.RunAsync(arguments, cancellationToken);
        }

        PipedCommands? piped = null;
        if (arguments.Help && arguments.Words.IsEmpty)
        {
            Console.Out.WriteLine(CephUsage.Text);
        }
        else if (arguments.Words.IsEmpty && arguments.Watch is null)
        {
            piped = await OpenPipeAsync(arguments, cancellationToken)
                ?? throw new CommandLineException("ceph: no command given; try 'mgrp ceph status', or see 'mgrp ceph --help'");
        }

        arguments = arguments.WithFormatFor(isTerminal: !Console.IsOutputRedirected);
        _ = arguments.ReplyFormat; // Report an invalid format before connecting to the cluster.
        var choice = ClusterChoice.Make(arguments, Console.Error);
        if (choice.Connection is { } connection)
        {
            return await ClusterCommand.RunAsync(arguments with { Connection = connection }, piped, cancellationToken);
        }

        var socket = ClusterConnection.Open(arguments, choice.Directory);
        return piped is null
            ? await AskSocketAsync(arguments, socket, cancellationToken)
            : await piped.RunAsync(arguments, line => AskSocketAsync(line, socket, cancellationToken), Console.Error, cancellationToken);
    }

    private static async Task<PipedCommands?> OpenPipeAsync(CephArguments arguments, CancellationToken cancellationToken)
    {
        // Each command would overwrite the file of -o, and "-i -" would consume the commands.
        var canRead = Console.IsInputRedirected && arguments.OutputFile is null or "-" && arguments.InputFile != "-";
        return canRead ? await PipedCommands.OpenAsync(new StreamReader(Console.OpenStandardInput()), cancellationToken) : null;
    }

    /// <summary>
    /// Runs a command on an admin socket or another endpoint without monitors. Such an endpoint has no cluster log to watch.
    /// </summary>
    public static async Task<int> AskSocketAsync(
        CephArguments arguments, ICommandEndpoint connection, CancellationToken cancellationToken)
    {
        if (arguments.Watch is not null)
        {
            throw new CommandLineException("ceph: the cluster log is not available on an admin socket; use -c with a ceph.conf");
        }

        var format = arguments.ReplyFormat;
        var commands = await connection.DescribeAsync(cancellationToken);
        if (arguments.Help)
        {
            await CommandUsage.PrintHelpAsync(commands, arguments.Words, "ceph");
            return ExitCode.Success;
        }

        var binding = arguments.Bind(commands);
        if (binding.Command is not { } command)
        {
            var advice = binding.Entry is null
                ? await new CommandAdvisor(arguments, commands).ForSocketAsync(connection, cancellationToken)
                : CommandAdvice.None;
            var error = advice.IsCertain ? $"no such command: '{string.Join(' ', arguments.Words)}'" : binding.Error;
            return await CommandUsage.PrintErrorAsync(arguments, advice.After(error), cancellationToken);
        }

        if (format.Requested is not null)
        {
            command["format"] = format.Requested;
        }

        if (OutputTerminal.ShowsTextOf(arguments))
        {
            OutputTerminal.Describe(command, binding.Entry!);
        }

        if (arguments.Verbose)
        {
            Console.Error.WriteLine($"Submitting command: {command.ToJsonString()}");
        }

        var input = arguments.TypedInput ?? await CommandInput.ReadAsync(arguments.InputFile, cancellationToken);
        using var file = ReplyFile.Open(arguments);
        var printer = new ReplyPrinter(format, arguments, file);
        if (LogFollower.IsRequested(command) && !Console.IsOutputRedirected && !Console.IsInputRedirected)
        {
            // Only for a person: a script gets one reply from a socket, and must not begin to wait forever.
            var failure = await LogFollower.RunAsync(
                command, () => connection.SendAsync(command, input, cancellationToken), printer.PrintAsync, cancellationToken);
            return await printer.PrintAsync(failure, cancellationToken);
        }

        return binding.Entry is { Declaration.Poll: true }
            ? await PollAsync(connection, command, input, arguments.Period, printer, cancellationToken)
            : await printer.PrintAsync(await connection.SendAsync(command, input, cancellationToken), cancellationToken);
    }

    /// <summary>
    /// Repeats a polling command such as <c>iostat</c>, passing it the terminal's width and whether to print its header.
    /// </summary>
    private static async Task<int> PollAsync(
        ICommandEndpoint connection,
        JsonObject command,
        ReadOnlyMemory<byte> input,
        TimeSpan period,
        ReplyPrinter printer,
        CancellationToken cancellationToken)
    {
        var rows = TerminalSize.Rows;
        command["width"] = TerminalSize.Columns;
        for (var row = 0; ; row = (row + 1) % rows)
        {
            command["print_header"] = row == 0;
            var code = await printer.PrintAsync(await connection.SendAsync(command, input, cancellationToken), cancellationToken);
            if (code != ExitCode.Success || period == TimeSpan.Zero)
            {
                return code;
            }

            await Task.Delay(period, cancellationToken);
        }
    }
}
