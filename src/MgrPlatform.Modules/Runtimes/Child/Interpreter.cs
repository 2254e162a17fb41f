using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using MgrPlatform.Modules.Processes;

namespace MgrPlatform.Modules.Runtimes.Child;

/// <summary>
/// An interpreter's self-reported real path and version. The name in PATH may be a shim that locates it at every start (pyenv, asdf, nvm).
/// It is queried once, and children are then started directly, so there is one process and signals reach it.
/// </summary>
internal sealed record Interpreter(string Path, Version Version)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(30);
    private static readonly ConcurrentDictionary<(string Path, DateTime Changed), Lazy<Interpreter?>> Known = new();

    /// <summary>Asks a program for its path and version, once per file and change of it; null when it does not answer.</summary>
    /// <param name="program">A name, looked up in PATH, or a path.</param>
    /// <param name="question">Arguments that make it print its path and its version, a line each.</param>
    public static Interpreter? Find(string program, ImmutableArray<string> question) =>
        ProgramPath.Resolve(program) is { } path
            ? Known.GetOrAdd((path, File.GetLastWriteTimeUtc(path)), key => new Lazy<Interpreter?>(() => Ask(key.Path, question))).Value
            : null;

    /// <summary>Why the program cannot be used, or null when it is there and not older than <paramref name="oldest"/>.</summary>
    public static string? FindObstacle(string program, ImmutableArray<string> question, Version oldest, string product)
    {
        if (ProgramPath.Resolve(program) is not { } path)
        {
            return $"{program} is not installed; install {product} {oldest} or later";
        }

        return Find(program, question) is not { } found ? $"{path} did not report its version; is it {product}?"
            : found.Version < oldest ? $"{path} is {product} {found.Version}; {oldest} or later is needed"
            : null;
    }

    /// <summary>A sandboxed module's own interpreter, which must not be asked anything: that would run it outside the sandbox.</summary>
    public static string? Untrusted(RunnerStart start) => start.Confinement is null ? null : start.Plugin.Manifest?.Interpreter;

    /// <summary>The same as the other overload, but only checks that an untrusted interpreter exists.</summary>
    public static string? FindObstacle(
        RunnerStart start, string program, ImmutableArray<string> question, Version oldest, string product) =>
        Untrusted(start) is not null && ProgramPath.Resolve(program) is not null ? null : FindObstacle(program, question, oldest, product);

    private static Interpreter? Ask(string path, ImmutableArray<string> question)
    {
        try
        {
            var start = new ProcessStartInfo(path, question) { RedirectStandardOutput = true };
            start.Environment.Remove("NODE_EXTRA_CA_CERTS"); // Parsing the certificates triples Node's start-up time.
            using var process = Process.Start(start);
            if (process is null || !process.WaitForExit(ProbeTimeout))
            {
                process?.Kill(entireProcessTree: true);
                return null;
            }

            var lines = process.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
            return lines.Length >= 2 && File.Exists(lines[0]) && Version.TryParse(lines[1], out var version)
                ? new Interpreter(lines[0], version)
                : null;
        }
        catch (Win32Exception)
        {
            return null; // Not a program.
        }
    }
}
