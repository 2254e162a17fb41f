using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Replies;
using MgrPlatform.CephTool.Targets;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Clusters;

/// <summary><c>mgrp ceph</c> against a real cluster, with the commands, output and exit codes of Ceph's CLI.</summary>
internal sealed class ClusterCommand(ICluster cluster, CephArguments arguments, Stream stdout, TextWriter stderr)
{
    /// <summary>A short timeout, because the cluster's commands are only an addition to the help text.</summary>
    public static readonly TimeSpan HelpTimeout = TimeSpan.FromSeconds(5);

    /// <param name="arguments">A command, a watch option, or a request for help.</param>
    /// <param name="piped">The commands to run if the arguments have none.</param>
    public static async Task<int> RunAsync(CephArguments arguments, PipedCommands? piped, CancellationToken cancellationToken)
    {
        if (arguments.Words is ["ping", ..] && !arguments.Help && arguments.Words.Length < 2)
        {
            throw new CommandLineException("\"ping\" requires a monitor name as argument: \"ping mon.<id>\"", ExitCode.Failure);
        }

        var cluster = await ConnectedCluster.ConnectAsync(
            arguments.Connection, arguments.Help ? HelpTimeout : null, Console.Error, cancellationToken);

        // Otherwise the process exits next, and closing each connection cleanly would take longer than the command.
        await using var closed = arguments.IsAtPrompt ? cluster : null;
        await using var stdout = TerminalStream.OpenStandardOutput();
        var subcommand = new ClusterCommand(cluster, arguments, stdout, Console.Error);
        return await (piped is null ? subcommand.RunAsync(cancellationToken) : subcommand.RunAsync(piped, cancellationToken));
    }

    public async Task<int> RunAsync(PipedCommands piped, CancellationToken cancellationToken)
    {
        var code = await piped.RunAsync(
            arguments, line => new ClusterCommand(cluster, line, stdout, stderr).RunAsync(cancellationToken), stderr, cancellationToken);
        if (arguments.ReplyFormat.HasEmptyLine)
        {
            await WriteAsync("\n", cancellationToken);
        }

        return code;
    }

    public async Task<int> RunAsync(CancellationToken cancellationToken) => arguments switch
    {
        { Help: true } => await HelpAsync(cancellationToken),
        { Words: ["tell", var name, "help"] } => await HelpAsync(TargetedCommand.ReadName(name), [], cancellationToken),
        { Words: ["ping", var name, ..] } => await PingAsync(name, cancellationToken),
        { Watch: { } watch } => await WatchAsync(watch, cancellationToken),
        _ => await CommandAsync(cancellationToken),
    };

    private async Task<int> CommandAsync(CancellationToken cancellationToken)
    {
        var format = arguments.ReplyFormat;
        var input = arguments.TypedInput ?? await CommandInput.ReadAsync(arguments.InputFile, cancellationToken);
        using var file = ReplyFile.Open(arguments);
        var printer = new CephCliPrinter(format, file, stdout, stderr, !Console.IsOutputRedirected) { IsPiped = arguments.IsPiped };
        var words = TargetedCommand.Find(arguments.Words);
        if (words.Words.IsEmpty)
        {
            throw new CommandLineException(
                "ceph: \"tell\" requires additional arguments: \"tell <name> <command> [options...]\"", Errno.Invalid);
        }

        var targets = words.Target.Id == "*" ? await FindAllAsync(words.Target.Type, cancellationToken) : [words.Target];
        var code = ExitCode.Success;
        foreach (var target in targets)
        {
            var name = targets.Length > 1 ? $"{target.Type}.{target.Id}" : null;
            var dialogue = new CommandExchange(cluster, format.Requested, input, stderr)
            {
                IsVerbose = arguments.Verbose,
                IsForTerminal = OutputTerminal.ShowsTextOf(arguments),
                Period = arguments.Period,
                Arguments = arguments,
                IsReadByPerson = stderr == Console.Error && !Console.IsErrorRedirected,
                PrintAsync = (result, token) => printer.PrintAsync(result, name, token),
            };
            var failed = await printer.PrintAsync(await dialogue.RunAsync(words, target, cancellationToken), name, cancellationToken);
            code = failed != ExitCode.Success ? failed : code;
        }

        return code;
    }

    private async Task<int> HelpAsync(CancellationToken cancellationToken) => arguments.Words is ["tell", var name, .. var rest]
        ? await HelpAsync(TargetedCommand.ReadName(name), [.. rest], cancellationToken)
        : await HelpAsync(new CommandTarget("mon", ""), arguments.Words, cancellationToken);

    private async Task<int> HelpAsync(CommandTarget target, IReadOnlyList<string> filter, CancellationToken cancellationToken)
    {
        var table = await TargetDescriptions.GetTableAsync(cluster, target, cancellationToken);
        var isTell = target != new CommandTarget("mon", "");
        table = isTell ? table : await ManagerHelp.AddAsync(cluster, table, filter, cancellationToken);
        var program = isTell ? $"mgrp ceph tell {target.Type}.{target.Id}".TrimEnd('.') : "mgrp ceph";
        await WriteAsync(CommandHelp.Render(table, filter, TerminalSize.Columns, program), cancellationToken);
        return ExitCode.Success;
    }

    private async Task<int> PingAsync(string name, CancellationToken cancellationToken)
    {
        if (TargetedCommand.ReadName(name) is not { Type: "mon", Id.Length: > 0 } target)
        {
            throw new CommandLineException("\"ping\" expects a monitor to ping; try \"ping mon.<id>\"", ExitCode.Failure);
        }

        if (target.Id != "*")
        {
            var reply = await cluster.PingAsync(target.Id, cancellationToken);
            return reply.IsSuccess
                ? await WriteAsync($"{reply.OutputText}\n", cancellationToken)
                : throw new CommandLineException($"ceph: {reply.Status}", ExitCode.Failure);
        }

        foreach (var monitor in await FindAllAsync("mon", cancellationToken))
        {
            var reply = await cluster.PingAsync(monitor.Id, cancellationToken);
            await WriteAsync(
                $"mon.{monitor.Id}\n{(reply.IsSuccess ? reply.OutputText : "Error connecting to monitor.")}\n", cancellationToken);
        }

        return ExitCode.Success;
    }

    private async Task<int> WatchAsync(WatchArguments watch, CancellationToken cancellationToken)
    {
        var status = await cluster.SendAsync(
            new CommandTarget("mon", ""), new JsonObject { ["prefix"] = "status" }, default, cancellationToken);
        if (!status.IsSuccess)
        {
            throw new CommandLineException($"ceph: status query failed: {status.Status}", Math.Abs(status.Code) & 0xff);
        }

        await WriteAsync($"{status.OutputText}\n", cancellationToken);
        try
        {
            await cluster.WatchAsync(watch.Level, Print, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // Ctrl-C is the normal way to stop watching.
        }

        return ExitCode.Success;

        void Print(string channel, string line)
        {
            if (watch.Channel == "*" || watch.Channel == channel)
            {
                var shown = Console.IsOutputRedirected ? line : ControlCharacters.ReplaceForLog(line);
                stdout.Write(System.Text.Encoding.UTF8.GetBytes($"{shown}\n"));
                stdout.Flush();
            }
        }
    }

    /// <summary>Lists all daemons of a type, as Ceph's CLI does for <c>tell osd.*</c>.</summary>
    private async Task<CommandTarget[]> FindAllAsync(string type, CancellationToken cancellationToken)
    {
        var prefix = type switch
        {
            "mon" => "mon dump",
            "osd" => "osd ls",
            "mds" => "fs dump",
            "mgr" => "mgr dump",
            _ => throw new CommandLineException($"ceph: cannot tell daemons of type {type}; use mon, osd, mds or mgr", ExitCode.Failure),
        };
        var command = new JsonObject { ["prefix"] = prefix, ["format"] = "json" };
        var reply = await cluster.SendAsync(new CommandTarget("mon", ""), command, default, cancellationToken);
        if (!reply.IsSuccess)
        {
            throw new CommandLineException($"ceph: cannot list the daemons of type {type}: {reply.Status}", Math.Abs(reply.Code) & 0xff);
        }

        using var json = JsonDocument.Parse(reply.Output);
        return [.. DaemonNames.Of(type, json.RootElement).Select(id => new CommandTarget(type, id))];
    }

    private async Task<int> WriteAsync(string text, CancellationToken cancellationToken)
    {
        var shown = Console.IsOutputRedirected ? text : ControlCharacters.ReplaceKeepingLines(text);
        await stdout.WriteAsync(System.Text.Encoding.UTF8.GetBytes(shown), cancellationToken);
        return ExitCode.Success;
    }
}
