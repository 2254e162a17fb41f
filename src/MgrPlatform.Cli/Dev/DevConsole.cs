using MgrPlatform.DevHost;
using MgrPlatform.Threading;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Dev;

/// <summary>
/// Reads the lines that are typed while a dev cluster runs. Some stop and start daemons, and the rest are sent to the cluster.
/// </summary>
internal sealed class DevConsole(LocalCluster cluster, DevTerminal terminal)
{
    /// <summary>The built-in commands that a module's command of the same name replaces.</summary>
    private static readonly string[] Overridable =
        ["failover", "latency", "hold", "play", "document", "counter", "fill", "backfill", "deletion"];

    private static readonly TimeSpan QuorumCheckInterval = TimeSpan.FromSeconds(1);

    public static readonly string[] BuiltIn = ["help", "start", "stop", .. Overridable];

    /// <summary>The module under development. Its commands take precedence over the prompt's built-in commands.</summary>
    public string? Module { get; init; }

    /// <summary>Runs the commands that only this session has. It returns their exit code, and null for any other command.</summary>
    public Func<string[], int?> RunOwn { get; init; } = static _ => null;

    /// <summary>For a replica, prints what it was created from and what it does not reproduce.</summary>
    public static void Introduce(LocalCluster cluster, DevTerminal terminal)
    {
        // Estimated sizes are a warning, which must be visible even if the output is redirected.
        Action<string> print = cluster.Replica?.Snapshot.IsFromReport == true ? Console.Error.WriteLine : terminal.Print;
        foreach (var line in cluster.Replica?.Introduction ?? [])
        {
            print(line);
        }
    }

    /// <summary>Runs until it is cancelled or reads <c>exit</c>, even if the input ends first.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        new PromptLoop(terminal, new PromptCompletion(cluster).CandidatesAsync, RunUnlessStuckAsync).RunAsync(cancellationToken);

    /// <summary>A client waits for stopped monitors, but only the next line at this prompt could start them.</summary>
    private async Task<int> RunUnlessStuckAsync(string[] words, byte[]? input, CancellationToken cancellationToken)
    {
        var stopped = cluster.Monitors.Names.Where(name => !cluster.Monitors.IsRunning(name)).ToList();
        var needsNoMonitors = words is ["stop", _] || (words is ["start", var daemon] && cluster.Monitors.Names.Contains(daemon));
        if (stopped.Count * 2 < cluster.Monitors.Names.Count || needsNoMonitors)
        {
            return await RunPromptCommandAsync(words, input, cancellationToken);
        }

        // It is still tried: not every command needs a quorum, and a monitor may run in another process.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var command = RunPromptCommandAsync(words, input, limit.Token);
        while (!await command.CompletesWithinAsync(QuorumCheckInterval, cancellationToken: cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!await cluster.Admin.HasQuorumAsync(QuorumCheckInterval, cancellationToken) && !command.IsCompleted)
            {
                await limit.CancelAsync();
                var remedy = string.Join(" && ", stopped.Select(static name => $"start {name}"));
                throw new CommandLineException($"this command needs the monitors, which have no quorum; type '{remedy}'");
            }
        }

        return await command;
    }

    private async Task<int> RunPromptCommandAsync(string[] words, byte[]? input, CancellationToken cancellationToken)
    {
        if (RunOwn(words) is { } code)
        {
            return code;
        }

        if (words is ["help", var topic, ..] && !IsOfModule("help"))
        {
            words = BuiltIn.Contains(topic) && !IsOfModule(topic) ? ["help"] : [.. words[1..], "--help"];
        }

        if (IsOfModule(words[0]) || await new DevPrompt(cluster).RunAsync(words, cancellationToken) is not { } output)
        {
            // The monitors learn a module's commands shortly after it is reported as running.
            if (cluster.Managers.Active?.Commands.BeginningWith([words[0]]).Any(static entry => entry.Module.Length > 0) == true)
            {
                await cluster.WhenCommandsAreKnownAsync(cancellationToken);
            }
            else if (BuiltIn.Contains(words[0]) && cluster.Managers.Modules.All(module => module.Name != words[0]))
            {
                throw new CommandLineException(DevPrompt.UsageOf(words[0]));
            }

            string[] arguments = ["--dir", cluster.Directory.FullPath, .. words];
            var command = CephCommand.RunAtPromptAsync(arguments, input, cancellationToken);
            await ReportStoppedManagersAsync(command);
            return await command;
        }

        if (words is ["help"] or ["document", _])
        {
            terminal.Print(output);
        }
        else
        {
            terminal.Print(LogLevel.Information, output);
        }

        return ExitCode.Success;
    }

    /// <summary>The command keeps waiting, because a manager may be started in another process.</summary>
    private async Task ReportStoppedManagersAsync(Task command)
    {
        var managers = cluster.Managers;
        if (!managers.Names.Any(managers.IsRunning) && !await command.CompletesWithinAsync(QuorumCheckInterval))
        {
            var remedy = $"press Ctrl-C, and type 'start {managers.Names[0]}'";
            terminal.Print(LogLevel.Warning, $"this command may need a manager, and all are stopped; {remedy}");
        }
    }

    // Any module's commands take precedence, except over those that stop and start daemons.
    private bool IsOfModule(string word) => cluster.Managers.Active?.Commands.Entries.Any(entry => entry.Signature.Words[0] == word
        && (entry.Owner == Module || Overridable.Contains(word))) == true;
}
