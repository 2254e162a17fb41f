using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>The command line of a runner, and what its language needs in the environment.</summary>
/// <param name="Program">An interpreter's name or path.</param>
/// <param name="Entry">What <c>initialize</c> names as the file to load; null: the runner knows.</param>
/// <param name="CanDumpStacks">SIGUSR1 makes the runner write its stacks to stderr.</param>
public sealed record LaunchPlan(
    string Program,
    ImmutableArray<string> Arguments,
    ImmutableDictionary<string, string> Environment,
    string? Entry,
    bool CanDumpStacks)
{
    /// <summary>The engine's name, as <c>module ls</c> shows it.</summary>
    public string Engine { get; init; } = "";

    /// <summary>A runner that has any cannot join a process that is already running.</summary>
    internal ImmutableArray<LaunchFile> Files { get; init; } = [];

    /// <summary>Null if the runtime has no limit of its own, or one that does not depend on <c>memory_mib</c>.</summary>
    internal HeapLimit? Heap { get; init; }

    /// <summary>What a sandbox must not hide from the interpreter.</summary>
    internal InterpreterFiles InterpreterFiles { get; init; } = InterpreterFiles.Unknown;

    /// <summary>The process may start before this has completed, but must not load the module yet.</summary>
    internal Task Build { get; init; } = Task.CompletedTask;

    /// <summary>Launches an mgrp program installed next to the SDKs, directly if its executable needs no <c>dotnet</c>.</summary>
    /// <param name="program">Its path below the SDKs' folder, without <c>.dll</c>.</param>
    internal static LaunchPlan OfOwn(ModuleHostOptions options, string program, params string[] arguments)
    {
        var path = Path.Combine(options.SdkDirectory, program);
        return !File.Exists(path + ".dll") || Directory.Exists(Path.Combine(options.SdkDirectory, "..", "runtime"))
            ? new LaunchPlan(path, [.. arguments], [], null, CanDumpStacks: false)
            : new LaunchPlan(options.DotNet, ["exec", path + ".dll", .. arguments], [], null, CanDumpStacks: false);
    }

    /// <summary>Adds an option of <c>dotnet exec</c>. A .NET program's own executable takes the same options.</summary>
    internal LaunchPlan WithDotNetOption(string name, string value) =>
        this with { Arguments = Arguments.InsertRange(Arguments is ["exec", ..] ? 1 : 0, name, value) };

    /// <summary>Writes the <see cref="Files"/>, and returns the plan with their paths.</summary>
    internal LaunchPlan WriteFiles(string directory)
    {
        var plan = this;
        foreach (var file in Files)
        {
            var path = Path.Combine(directory, file.Name);
            File.WriteAllText(path, file.Text);
            plan = file.Variable is null
                ? plan with { Arguments = plan.Arguments.Replace(file.Name, path) }
                : plan with { Environment = plan.Environment.SetItem(file.Variable, path) };
        }

        return plan;
    }
}
