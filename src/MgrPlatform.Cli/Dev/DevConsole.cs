using MgrPlatform.DevHost;
using MgrPlatform.Monitor.Store;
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

    public static readonly string[] BuiltIn = ["help", "start", "stop", .. Overridable];

    /// <summary>The module under development. Its commands take precedence over the prompt's built-in commands.</summary>
    public string? Module { get; init; }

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
        RunAsync(terminal, new PromptCompletion(cluster).CandidatesAsync, RunPromptCommandAsync, cancellationToken);

    /// <summary>Passes the arguments of each line to <paramref name="run"/>, until it is cancelled or reads <c>exit</c>.</summary>
    public static async Task RunAsync(
        DevTerminal terminal,
        Func<string[], CancellationToken, Task<IEnumerable<string>>> complete,
        Func<string[], CancellationToken, Task<int>> run,
        CancellationToken cancellationToken)
    {
        var reader = new PromptReader(terminal, complete);
        using var jobControl = reader.FollowJobControl();
        try
        {
            await Task.Run(() => ReadAsync(terminal, reader, run, cancellationToken), CancellationToken.None).WaitAsync(cancellationToken);
        }
        finally
        {
            terminal.HideInput();
        }
    }

    private static async Task ReadAsync(
        DevTerminal terminal, PromptReader reader, Func<string[], CancellationToken, Task<int>> run, CancellationToken cancellationToken)
    {
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.Trim() is PromptReader.Exit or "quit")
            {
                return;
            }

            try
            {
                foreach (var words in TypedLine.Commands(line))
                {
                    if (terminal.IsInteractive && TypedLine.FollowsLog(words))
                    {
                        throw new CommandLineException("this command would block the prompt; use 'mgrp ceph' in another terminal");
                    }

                    if (await run(words, cancellationToken) != ExitCode.Success)
                    {
                        break;
                    }
                }
            }
            catch (Exception error) when (error is CommandLineException or Client.ClientException or IOException or MonitorStoreException)
            {
                terminal.Print(LogLevel.Error, error.Message);
            }
            catch (OperationCanceledException)
            {
                break; // The user pressed Ctrl-C.
            }
        }

        await Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private async Task<int> RunPromptCommandAsync(string[] words, CancellationToken cancellationToken)
    {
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

            return await CephCommand.RunAsync(["--dir", cluster.Directory.FullPath, .. words], TemplateReply.Render, cancellationToken);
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

    // Any module's commands take precedence, except over those that stop and start daemons.
    private bool IsOfModule(string word) => cluster.Managers.Active?.Commands.Entries.Any(entry => entry.Signature.Words[0] == word
        && (entry.Owner == Module || Overridable.Contains(word))) == true;
}
