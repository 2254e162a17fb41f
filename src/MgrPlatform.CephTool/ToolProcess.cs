using MgrPlatform.CephTool.Replies;

namespace MgrPlatform.CephTool;

/// <summary>
/// Runs a subcommand until it finishes or is interrupted. Turns a <see cref="CommandLineException"/> into a message on stderr and
/// an exit code.
/// </summary>
public static class ToolProcess
{
    public static async Task<int> RunAsync(Func<CancellationToken, Task<int>> subcommand, bool isDaemon = false)
    {
        // Filter control characters from stderr, because error messages quote text from modules and remote servers.
        Console.SetError(TerminalStream.OpenStandardError());
        using var interrupt = new Interrupt(isDaemon);
        try
        {
            return await subcommand(interrupt.Token);
        }
        catch (CommandLineException error)
        {
            Console.Error.WriteLine($"mgrp: {error.Message}");
            return error.ExitCode;
        }
        catch (OperationCanceledException) when (interrupt.Token.IsCancellationRequested)
        {
            return ExitCode.Interrupted;
        }
    }
}
