using System.Diagnostics;

namespace MgrPlatform.TestKit.Processes;

/// <summary><c>mgrp dev</c> or <c>mgrp module dev</c> as a process whose prompt can be typed at. Disposing interrupts it.</summary>
public sealed class DevPrompt : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly Process _process;
    private readonly Task<string> _errors;
    private readonly List<string> _printed = [];

    private DevPrompt(Process process) => (_process, _errors) = (process, process.StandardError.ReadToEndAsync());

    public int Id => _process.Id;

    /// <summary>The lines that have been read so far.</summary>
    public string Printed => string.Join('\n', _printed);

    /// <summary>Returns when it has printed <c>READY</c>.</summary>
    public static async Task<DevPrompt> StartAsync(ProcessStartInfo info, CancellationToken cancellationToken)
    {
        info.RedirectStandardInput = info.RedirectStandardOutput = info.RedirectStandardError = true;
        var dev = new DevPrompt(ProcessorAccount.Start(info));
        try
        {
            await dev.ReadUntilAsync("READY", cancellationToken);
            return dev;
        }
        catch
        {
            await dev.DisposeAsync();
            throw;
        }
    }

    /// <summary>Types a line, and returns the next printed line that contains a text.</summary>
    public async Task<string> TypeAsync(string line, string expected, CancellationToken cancellationToken)
    {
        await _process.StandardInput.WriteLineAsync(line.AsMemory(), cancellationToken);
        return await ReadUntilAsync(expected, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            await ToolRun.RunAsync(new ProcessStartInfo("kill", ["-TERM", $"{Id}"]), CancellationToken.None);
            await _process.WaitForExitAsync().WaitAsync(Limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _process.Kill(entireProcessTree: true);
        }

        _process.Dispose();
    }

    private async Task<string> ReadUntilAsync(string text, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);
        try
        {
            while (await _process.StandardOutput.ReadLineAsync(limit.Token) is { } line)
            {
                _printed.Add(line);
                if (line.Contains(text, StringComparison.Ordinal))
                {
                    return line;
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"mgrp did not print '{text}':\n{Printed}");
        }

        throw new InvalidOperationException($"mgrp exited before it printed '{text}':\n{Printed}\n{await _errors}");
    }
}
