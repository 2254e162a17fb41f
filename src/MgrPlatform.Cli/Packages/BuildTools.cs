using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Cli.Packages;

/// <summary>Runs a language's own tools in the plugin's directory. Their output is the progress that the author sees.</summary>
internal static class BuildTools
{
    private const int MaxHeldLines = 1000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    public static bool IsInstalled(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, program)));

    /// <exception cref="CommandLineException">The program is missing, fails or times out.</exception>
    public static Task RunAsync(Plugin plugin, string program, string[] arguments, CancellationToken cancellationToken)
    {
        var info = new ProcessStartInfo(program.Contains('/', StringComparison.Ordinal) ? Path.GetFullPath(program) : program, arguments)
        {
            WorkingDirectory = plugin.Folder,
            Environment = { ["MGRP_SDK"] = SdkDirectory.Of("dotnet") },
        };
        return RunAsync(plugin, info, onOutput: null, cancellationToken);
    }

    /// <summary>Prints only the warnings, unless the build fails. MSBuild's quiet mode would hide a failed tool's output.</summary>
    /// <exception cref="CommandLineException">The program is missing, fails or times out.</exception>
    public static async Task RunMsBuildAsync(Plugin plugin, ProcessStartInfo info, CancellationToken cancellationToken)
    {
        ConcurrentQueue<string> heldBack = new();
        try
        {
            await RunAsync(plugin, info, Take, cancellationToken);
        }
        catch (CommandLineException)
        {
            heldBack.ToList().ForEach(Console.WriteLine);
            throw;
        }

        void Take(string line)
        {
            if (line.Contains(": warning ", StringComparison.Ordinal))
            {
                Console.WriteLine(line);
                return;
            }

            heldBack.Enqueue(line);
            if (heldBack.Count > MaxHeldLines)
            {
                heldBack.TryDequeue(out _);
            }
        }
    }

    private static async Task RunAsync(Plugin plugin, ProcessStartInfo info, Action<string>? onOutput, CancellationToken cancellationToken)
    {
        info.RedirectStandardOutput = onOutput is not null;
        var program = info.FileName;
        info.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        Console.Error.WriteLine($"{program} {string.Join(' ', info.ArgumentList)}");
        try
        {
            using var process = Process.Start(info)!;
            if (onOutput is not null)
            {
                process.OutputDataReceived += (_, line) => onOutput(line.Data ?? "");
                process.BeginOutputReadLine();
            }

            await process.WaitForExitAsync(cancellationToken).WaitAsync(Timeout, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!process.HasExited || process.ExitCode != 0)
            {
                process.Kill(entireProcessTree: true);
                cancellationToken.ThrowIfCancellationRequested();
                throw new CommandLineException(
                    $"{program} failed or timed out (see its output above); no package was written", ExitCode.Failure);
            }
        }
        catch (Win32Exception)
        {
            throw new CommandLineException(
                $"cannot run {program}, which is needed to pack {plugin.Name}; install it or add it to PATH", ExitCode.Failure);
        }
    }
}
