using System.ComponentModel;
using System.Diagnostics;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Cli.Plugins;

/// <summary>
/// Runs the build script of a compiled TypeScript plugin for <c>mgrp module dev</c>: at the start, and after each saved source file.
/// The manager then finds the new output and reloads the module.
/// </summary>
internal sealed class BuildOnSave(string folder, Action<string> print) : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(10);

    private readonly CancellationTokenSource _stopping = new();
    private Task _watching = Task.CompletedTask;
    private ulong _built;

    /// <summary>Builds once, and then watches until it is disposed. Other plugins are not touched.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await BuildIfChangedAsync(cancellationToken);
        _watching = WatchAsync(_stopping.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(PollInterval);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            await BuildIfChangedAsync(cancellationToken);
        }
    }

    private async Task BuildIfChangedAsync(CancellationToken cancellationToken)
    {
        ulong stamp;
        try
        {
            stamp = TypeScriptProject.IsCompiled(folder) ? TypeScriptProject.StampOfSources(folder) : 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return; // A directory was moved during the scan. The next poll tries again.
        }

        if (stamp != 0 && stamp != _built)
        {
            _built = stamp;
            print("npm run build");
            if (await RunScriptAsync(cancellationToken) is { } failure)
            {
                print($"npm run build {failure}; save a file to build again");
            }
        }
    }

    /// <returns>Why the build failed, or null.</returns>
    private async Task<string?> RunScriptAsync(CancellationToken cancellationToken)
    {
        // Standard input is the author's prompt, which the script must not read.
        using var process = new Process
        {
            StartInfo = new ProcessStartInfo("npm", ["run", "--silent", "build"])
            {
                WorkingDirectory = folder, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
            },
        };
        process.OutputDataReceived += PrintLine;
        process.ErrorDataReceived += PrintLine;
        try
        {
            process.Start();
        }
        catch (Win32Exception)
        {
            return "failed, because npm is not in PATH";
        }

        try
        {
            process.StandardInput.Close();
            process.BeginOutputReadLine();
            process.BeginErrorReadLine();
            await process.WaitForExitAsync(cancellationToken).WaitAsync(BuildTimeout, cancellationToken);
            return process.ExitCode == 0 ? null : $"failed with exit code {process.ExitCode}";
        }
        catch (TimeoutException)
        {
            return $"did not finish within {BuildTimeout.TotalMinutes} minutes";
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    private void PrintLine(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is { Length: > 0 } text)
        {
            print(text);
        }
    }
}
