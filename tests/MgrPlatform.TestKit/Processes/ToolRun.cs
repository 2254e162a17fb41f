using System.Diagnostics;

namespace MgrPlatform.TestKit.Processes;

/// <summary>A program that was run to its end, within a limit.</summary>
public sealed record ToolRun(int ExitCode, string Output, string Error)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public string Everything => $"exit code {ExitCode}\n{Output}\n{Error}";

    public static Task<ToolRun> RunAsync(ProcessStartInfo info, CancellationToken cancellationToken) =>
        RunAsync(info, Limit, cancellationToken);

    public static async Task<ToolRun> RunAsync(ProcessStartInfo info, TimeSpan timeout, CancellationToken cancellationToken)
    {
        info.RedirectStandardOutput = true;
        info.RedirectStandardError = true;
        info.RedirectStandardInput = true;
        using var process = ProcessorAccount.Start(info);
        process.StandardInput.Close();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            var error = process.StandardError.ReadToEndAsync(limit.Token);
            var output = await process.StandardOutput.ReadToEndAsync(limit.Token);
            await process.WaitForExitAsync(limit.Token);
            return new ToolRun(process.ExitCode, output, await error);
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }
    }
}
