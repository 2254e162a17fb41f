using System.Collections.Concurrent;
using System.Collections.Immutable;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>
/// An interpreter's self-reported real path, version and files. The name in PATH may be a shim that locates it at every start (pyenv, asdf,
/// nvm). It is queried once, and children are then started directly, so there is one process and signals reach it.
/// </summary>
internal sealed record Interpreter(string Path, Version Version, InterpreterFiles Files)
{
    private static readonly ConcurrentDictionary<(string Path, Stamp Stamp), Lazy<InterpreterProbe>> Known = new();

    private readonly Stamp _stamp = Stamp.Of(Path);

    /// <summary>An upgrade has replaced or removed it, which need not change the shim that led to it.</summary>
    private bool IsOutdated => _stamp != Stamp.Of(Path);

    /// <summary>Asks a program for its path and version; null when that fails. Only a success is cached, until the file changes.</summary>
    /// <param name="program">A name, looked up in PATH, or a path.</param>
    /// <param name="question">Arguments that make it print its path, version and <see cref="InterpreterFiles"/>, a line each.</param>
    public static Interpreter? Find(string program, ImmutableArray<string> question) =>
        ProgramPath.Resolve(program) is { } path ? Probe(path, question).Found : null;

    /// <summary>Why the program cannot be used, or null when it is there and not older than <paramref name="oldest"/>.</summary>
    /// <exception cref="RunnerStartException">It was killed, timed out or could not be forked, so a later attempt may succeed.</exception>
    public static string? FindObstacle(string program, ImmutableArray<string> question, Version oldest, string product)
    {
        if (ProgramPath.Resolve(program) is not { } path)
        {
            return $"{program} is not installed; install {product} {oldest} or later";
        }

        return Probe(path, question) switch
        {
            { Found: { } found } when found.Version < oldest => $"{path} is {product} {found.Version}; {oldest} or later is needed",
            { Found: not null } => null,
            { IsTransient: true } failed => throw new RunnerStartException($"{path} did not report its version: {failed.Problem}"),
            var failed => $"{path} did not report its version ({failed.Problem}); is it {product}?",
        };
    }

    /// <summary>The same as <see cref="Find"/>, but null for an untrusted interpreter.</summary>
    public static Interpreter? FindTrusted(RunnerStart start, string program, ImmutableArray<string> question) =>
        Untrusted(start) is null ? Find(program, question) : null;

    /// <summary>The same as the other overload, but only checks that an untrusted interpreter exists.</summary>
    public static string? FindObstacle(
        RunnerStart start, string program, ImmutableArray<string> question, Version oldest, string product) =>
        Untrusted(start) is not null && ProgramPath.Resolve(program) is not null ? null : FindObstacle(program, question, oldest, product);

    /// <summary>A sandboxed module's own interpreter. It must not be probed, because that would run it outside the sandbox.</summary>
    private static string? Untrusted(RunnerStart start) => start.Confinement is null ? null : start.Plugin.Manifest?.Interpreter;

    /// <summary>Concurrent callers share one process.</summary>
    private static InterpreterProbe Probe(string path, ImmutableArray<string> question)
    {
        var key = (path, Stamp.Of(path));
        if (Known.TryGetValue(key, out var earlier) && earlier is { IsValueCreated: true, Value.Found.IsOutdated: true })
        {
            Known.TryRemove(new(key, earlier));
        }

        var probe = Known.GetOrAdd(key, _ => new Lazy<InterpreterProbe>(() => InterpreterProbe.Run(path, question)));
        try
        {
            return probe.Value;
        }
        finally
        {
            if (!probe.IsValueCreated || probe.Value.Found is null)
            {
                Known.TryRemove(new(key, probe));
            }
        }
    }

    /// <summary>Describes the file behind all links, because an upgrade may leave the first link as it is.</summary>
    private readonly record struct Stamp(Posix.FileIdentity Identity, DateTime Changed)
    {
        public static Stamp Of(string path)
        {
            var target = Posix.RealPath(path) ?? path;
            return new Stamp(Posix.IdentityOf(target), File.GetLastWriteTimeUtc(target));
        }
    }
}
