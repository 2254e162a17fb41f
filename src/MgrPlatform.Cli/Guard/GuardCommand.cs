using System.CommandLine;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.Cli.Sidecar;
using MgrPlatform.Configuration;
using MgrPlatform.Contract;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Placement.Guards;
using MgrPlatform.Wire.Encoding;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.Guard;

/// <summary><c>mgrp guard</c>. Its messages go to standard error, because standard output belongs to the operator's command.</summary>
internal static class GuardCommand
{
    /// <summary>The exit code of <c>preview</c> for an unsafe change.</summary>
    public const int Refused = 125;

    /// <summary>The exit code of any failure after the command has started, so that a script knows not to repeat it.</summary>
    public const int Unconfirmed = 3;

    private const int SshDisconnected = 255;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(60);

    // The minute of 'shutdown -r +1', and time for the host to stop its daemons.
    private static readonly TimeSpan RebootWatch = TimeSpan.FromSeconds(90);

    /// <summary>For help and completion.</summary>
    public static Command Create()
    {
        var command = new Command("guard", "Wait until a change is safe, run the command after '--', and wait until the cluster shows it")
        {
            new Argument<string[]>("change")
            {
                Description = "What 'mgrp preview' takes, such as 'reboot node-3', optionally followed by -- and the command that does it",
                Arity = ArgumentArity.OneOrMore,
            },
            new Option<string>("--timeout")
            {
                Description = "The limit for each of the two waits, and for the command",
                HelpName = "duration",
                DefaultValueFactory = static _ => GuardArguments.DefaultTimeout,
            },
            new Option<string>("--boot-id-command")
            {
                Description = "A shell command that prints the host's boot ID, which must change for a reboot to count",
                HelpName = "command",
            },
            new Option<string>("--host") { Description = "The host of a change such as 'systemctl stop ceph.target'", HelpName = "name" },
            new Option<string>("--in-file", "-i") { Description = "A script, or an input such as a CRUSH map", HelpName = "file" },
            new Option<string[]>("--set") { Description = "Set a variable of the script; can be repeated", HelpName = "name=value" },
        };
        new ConnectionOptions().AddTo(command);
        return command;
    }

    public static async Task<int> RunAsync(string[] args, CancellationToken cancellationToken)
    {
        var arguments = new GuardArguments(args);
        if (arguments.Client.Help)
        {
            return await Subcommands.RunAsync(["guard", "--help"], cancellationToken);
        }

        var change = arguments.ReadChange();
        var log = new GuardLog(Console.Error, TimeProvider.System);
        using var command = arguments.Command is [] ? null : new GuardedProcess(arguments.Command);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            await GuardAsync(arguments, change, command, log, limit);
            return ExitCode.Success;
        }
        catch (Exception error)
        {
            // Whatever went wrong, the operator must learn whether the command ran.
            var (message, code) = error switch
            {
                _ when cancellationToken.IsCancellationRequested => ($"interrupted while waiting for {log.Subject}", ExitCode.Interrupted),
                OperationCanceledException =>
                    ($"timed out (--timeout {arguments.TimeoutText}) while waiting for {log.Subject}", ExitCode.Failure),
                CommandLineException known => (known.Message, known.ExitCode),
                WireFormatException => ($"cannot decode a map: {error.Message}; guard supports Ceph 16.2 to 20.2", ExitCode.Failure),
                _ => (SidecarCommand.IsExpected(error) ? error.Message : $"internal error: {error}", ExitCode.Failure),
            };
            var isUnconfirmed = command is { HasStarted: true } && code != ExitCode.Interrupted;
            var hasProgram = code == Refused && arguments.Client.Words.Skip(1).Intersect(["ceph", "ssh", "sudo", "systemctl"]).Any();
            var note = command?.Outcome ?? (hasProgram ? "To run a command, put it after '--'." : "");
            throw new CommandLineException($"{message}\n{note}".TrimEnd(), isUnconfirmed ? Unconfirmed : code);
        }
    }

    private static async Task GuardAsync(
        GuardArguments arguments, AssessmentRequest change, GuardedProcess? command, GuardLog log, CancellationTokenSource limit)
    {
        limit.CancelAfter(arguments.Timeout);
        var configuration = ClusterConnector.FindConfiguration(arguments.Client with { AsksForVerdict = true });
        var timeout = arguments.Client.Connection.Timeout ?? ConnectTimeout;
        await using var client = await ClusterConnector.ConnectAsync(
            configuration, timeout, failsFast: false, Console.Error, NullLoggerFactory.Instance, limit.Token);
        ClusterConnector.PrintWarnings(client.Warnings, Console.Error);
        log.Subject = "the active manager and the monitors to respond";
        var sampler = new ClusterSampler(client, configuration.Snapshot.ForDaemon(ManagerKeys.All), TimeProvider.System);
        var bootId = arguments.BootIdScript is { } script ? new BootIdCommand(script) : null;
        await using var session = new GuardSession(sampler, bootId, log);
        using var turn = new GuardTurn(client.Monitors.Maps.MonMap!.Fsid, log);
        var approval = await session.WaitUntilSafeAsync(() => new ChangeGate(change, arguments.Command), turn, limit.Token);
        log.Print($"Ready{(approval.Reasons.Count > 0 ? ", with warnings" : "")}: {approval.Meaning}.", approval.Reasons);
        if (command is null)
        {
            return;
        }

        // Only the program is named, because its arguments can contain a password.
        limit.CancelAfter(arguments.Timeout);
        log.Print($"Running {command.Name}.");
        log.Subject = $"{command.Name} to exit";
        command.Environment[turn.Variable.Key] = turn.Variable.Value;
        ClusterEnvironment.Apply(command.Environment, configuration, arguments.Client.Connection);
        var status = await command.RunAsync(limit.Token);
        if (status == SshDisconnected && approval.Tracker.StopsDaemons)
        {
            log.Print($"{command.Name} exited with 255. The host may have closed the connection, or may not have got the command.");
        }
        else if (status != 0)
        {
            throw new CommandLineException($"{command.Name} failed; check how much of the change it made");
        }

        limit.CancelAfter(arguments.Timeout);
        var watchEnd = log.Elapsed + RebootWatch;
        await session.WaitForBootIdAsync(approval.Tracker, limit.Token);
        await session.WaitUntilShownAsync(approval.Tracker, limit.Token);
        if (bootId is null && approval.Tracker.HasReboot)
        {
            log.Print("The daemons have restarted, but that does not prove a reboot; --boot-id-command does.");

            // The cluster has shown the change in time, so the watch must not make a short --timeout fail.
            limit.CancelAfter(RebootWatch + arguments.Timeout);
            var subject = $"a later stop, until {RebootWatch.TotalSeconds} s after the command's exit";
            await session.WatchAsync(approval.Tracker, watchEnd, subject, limit.Token);
            limit.CancelAfter(RebootWatch + arguments.Timeout);
            await session.WaitUntilShownAsync(approval.Tracker, limit.Token);
        }

        log.Print(approval.Tracker.IsVisible ? "Done: the cluster shows the change." : "Done. The maps have no change to confirm.");
    }
}
