using System.IO.Pipes;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Modules.Runs.Runtimes.Confined;
using MgrPlatform.Threading;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Runtimes.Python;

/// <summary>
/// For each interpreter one <c>mgrp_parent.py</c>, which forks the runners, and a second one for Ceph's modules. Its children outlive it.
/// </summary>
internal sealed class PythonParents(HostEnvironment env, string runDirectory) : IAsyncDisposable
{
    private const int Refused = 0;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Kind, (Launcher Launcher, DateTime Installed, TimeSpan Started)> _parents = [];

    /// <returns>Null if no parent process can fork the runner.</returns>
    public async Task<IRunProcess?> TryForkAsync(RunLaunch launch)
    {
        if (ParentOf(launch) is not { HasExited: false } parent)
        {
            return null;
        }

        AnonymousPipeServerStream output = new(PipeDirection.In), errors = new(PipeDirection.In);
        TaskCompletionSource<int> forked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<string> exited = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var order = new JsonObject
        {
            ["environment"] = launch.EnvironmentAsJson(),
            ["stdout"] = PathOf(output),
            ["stderr"] = PathOf(errors),
            ["sandbox"] = launch.Start.Confinement is { } confinement ? ForkedSandbox.Describe(confinement) : null,
        };
        parent.Order(Launcher.NextId(), order, news =>
        {
            if (news.TryGetProperty("exit", out _))
            {
                exited.TrySetResult(IRunProcess.Describe(news));
            }
            else
            {
                forked.TrySetResult(news.TryGetProperty("pid", out var id) ? id.GetInt32() : Refused);
            }
        });

        // Must not be cancelled: the pipes' descriptor numbers must stay valid until the parent has opened them.
        await Task.WhenAny(forked.Task, parent.Ended).CompletesWithinAsync(WaitTimeout);
        if (!forked.Task.IsCompleted)
        {
            await parent.DisposeAsync();
        }

        output.DisposeLocalCopyOfClientHandle();
        errors.DisposeLocalCopyOfClientHandle();
        if (forked.Task.IsCompleted && await forked.Task != Refused)
        {
            return new OwnProcess(launch, await forked.Task, ExitAsync(await forked.Task, exited.Task, parent), output, errors);
        }

        var reason = forked.Task.IsCompleted ? "cannot set up a sandbox" : $"exited: {await parent.Ended}";
        launch.Start.Log.Write(LogLevel.Information, "host", $"starting a new interpreter, because the fork server {reason}");
        await output.DisposeAsync();
        await errors.DisposeAsync();
        return null;
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_parents.Values.Select(static parent => parent.Launcher.DisposeAsync().AsTask()));

    private static string PathOf(AnonymousPipeServerStream pipe) => $"/proc/{Environment.ProcessId}/fd/{pipe.GetClientHandleAsString()}";

    private static async Task<string> ExitAsync(int id, Task<string> exitStatus, Launcher parent)
    {
        await Task.WhenAny(exitStatus, parent.Ended);
        while (!exitStatus.IsCompleted && ChildFamily.IsInSession(id, id))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(250)); // Poll, because no parent reports an orphan's exit.
        }

        return exitStatus.IsCompleted ? await exitStatus : "it exited";
    }

    /// <summary>Null unless the plugin is a package among Ceph's modules. A sandboxed one must import its libraries itself.</summary>
    private static string? CephModulesOf(RunLaunch launch)
    {
        var directory = launch.Plan.Environment.GetValueOrDefault(PythonPlanner.CephModulesVariable);
        var folder = launch.Start.Plugin.Folder;
        var isCephPackage = Path.GetDirectoryName(folder) == directory && File.Exists(Path.Combine(folder, "__init__.py"));
        return isCephPackage && launch.Start is { Confinement: null, Plugin.Manifest: null } ? directory : null;
    }

    private Launcher ParentOf(RunLaunch launch)
    {
        var plan = launch.Plan;
        var kind = new Kind(plan.Program, CephModulesOf(launch));

        // A parent that was started before an interpreter upgrade must not import the new standard library.
        var installed = (File.ResolveLinkTarget(plan.Program, returnFinalTarget: true) ?? new FileInfo(plan.Program)).LastWriteTimeUtc;
        lock (_parents)
        {
            if (!_parents.TryGetValue(kind, out var known) || known.Installed != installed
                || (known.Launcher.HasExited && (!known.Launcher.HasFailed || env.Clock() - known.Started > RetryAfter)))
            {
                known.Launcher?.Kill();
                var script = Path.Combine(env.Options.SdkDirectory, "python", "mgrp_parent.py");
                var parent = plan with
                {
                    Arguments = kind.CephModules is { } directory ? [script, directory] : [script],
                    Environment = plan.Environment
                        .Remove(PythonPlanner.NoBytecodeVariable) // It runs no code of a module, so it may save the SDK's bytecode.
                        .Add("MGRP_ROOM", new string(' ', 8192)), // A child writes its own variables over it.
                };
                _parents[kind] = known = (new Launcher(parent, runDirectory, new(static _ => { })), installed, env.Clock());
            }

            return known.Launcher;
        }
    }

    private sealed record Kind(string Program, string? CephModules);
}
