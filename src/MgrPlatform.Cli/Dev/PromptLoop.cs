using MgrPlatform.CephTool;
using MgrPlatform.Monitor.Store;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Dev;

/// <summary>Reads lines and runs their commands, as a shell does.</summary>
/// <param name="complete">Returns the candidates for the last of the words, which may be empty.</param>
/// <param name="run">Runs a command with its typed input, and returns the exit code. Ctrl-C cancels its token.</param>
internal sealed class PromptLoop(
    DevTerminal terminal,
    Func<string[], CancellationToken, Task<IEnumerable<string>>> complete,
    Func<string[], byte[]?, CancellationToken, Task<int>> run)
{
    /// <summary>Runs until it is cancelled or reads <c>exit</c>, even if the input ends first.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var keys = new TerminalKeys();
        var reader = new PromptReader(terminal, keys, complete);
        using var jobControl = reader.FollowJobControl();
        try
        {
            await Task.Run(() => ReadAsync(reader, cancellationToken), CancellationToken.None).WaitAsync(cancellationToken);
        }
        finally
        {
            terminal.HideInput();
        }
    }

    private async Task ReadAsync(PromptReader reader, CancellationToken cancellationToken)
    {
        var skipsLine = false;
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            // A pasted command can be wrapped with backslashes.
            while (reader.IsEditing && TypedLine.IsWrapped(line))
            {
                var rest = await reader.ReadLineAsync(cancellationToken);
                line = reader.WasInterrupted || rest == PromptReader.Exit ? "" : line[..^1] + rest;
            }

            if (line.Trim() is PromptReader.Exit or "quit")
            {
                return;
            }

            if (skipsLine && line.Length > 0)
            {
                terminal.Print(LogLevel.Warning, "skipped, because the command before '&&' has failed");
            }

            // A pasted fix has one command per line, and each depends on the previous command.
            var hasSucceeded = !skipsLine && await RunLineAsync(reader, line, cancellationToken) == ExitCode.Success;
            skipsLine = !hasSucceeded && !reader.WasInterrupted && (TypedLine.Continues(line) || (skipsLine && line.Length == 0));
        }

        await Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private async Task<int> RunLineAsync(PromptReader reader, string line, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var words in TypedLine.Commands(line))
            {
                if (await RunCommandAsync(reader, words, cancellationToken) is not ExitCode.Success and var code)
                {
                    ExplainShellSyntax(reader, line);
                    return code;
                }
            }

            return ExitCode.Success;
        }
        catch (Exception error) when (error is CommandLineException or Client.ClientException or IOException or MonitorStoreException)
        {
            terminal.Print(LogLevel.Error, error.Message);
            ExplainShellSyntax(reader, line);
            return ExitCode.Failure;
        }
    }

    private void ExplainShellSyntax(PromptReader reader, string failedLine)
    {
        if (reader.IsEditing && TypedLine.FindShellSyntax(failedLine) is { } word)
        {
            terminal.Print(LogLevel.Warning, $"the prompt is not a shell, so '{word}' is plain text; use -o, -i, '&&' or a full path");
        }
    }

    private async Task<int> RunCommandAsync(PromptReader reader, string[] words, CancellationToken cancellationToken)
    {
        if (!reader.IsEditing)
        {
            return await run(words, null, cancellationToken);
        }

        byte[]? input = null;
        if (TypedLine.ReadsInput(words))
        {
            input = reader.ReadInput();
            if (input is null)
            {
                return ExitCode.Interrupted;
            }
        }

        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var token = abandon.Token;
        var command = Task.Run(() => run(words, input, token), token);
        if (await reader.WaitUnlessInterruptedAsync(command, cancellationToken))
        {
            return await command;
        }

        await abandon.CancelAsync();
        terminal.Print("^C (no longer waiting; a command that was already sent may still take effect)");
        return ExitCode.Interrupted;
    }
}
