using MgrPlatform.CephTool.Replies;

namespace MgrPlatform.CephTool;

/// <summary>Runs a verb to its end or to Ctrl-C; turns every mistake of an operator into one line on stderr and an exit code.</summary>
public static class ToolProcess
{
    public static async Task<int> RunAsync(Func<CancellationToken, Task<int>> subcommand, bool isDaemon = false)
    {
        // Error messages quote modules and remote servers, and stderr is a terminal or a log.
        Console.SetError(TerminalStream.OpenStandardError());
        using var interrupt = new Interrupt(isDaemon);
        try
        {
            return await subcommand(interrupt.Token);
        }
        catch (CommandLineException error)
        {
            await Console.Error.WriteLineAsync($"mgrp: {error.Message}");
            return error.ExitCode;
        }
        catch (OperationCanceledException) when (interrupt.Token.IsCancellationRequested)
        {
            return ExitCode.Interrupted;
        }
    }
}
