using System.Net.Sockets;
using System.Security.Cryptography;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Confined;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>
/// Starts a runner with a private directory, a socket and a one-time token. The runner must connect and send its hello within the start
/// timeout.
/// </summary>
internal sealed class ChildRuntime(
    ILaunchPlanner planner, ModuleHostOptions options, RunFolder folders, ModuleCaches caches,
    Func<RunLaunch, CancellationToken, Task<IRunProcess>> place)
    : IRuntime
{
    private static readonly TimeSpan AttachTimeout = TimeSpan.FromMinutes(15);

    public string? FindObstacle(RunnerStart start) => planner.FindObstacle(start);

    public async Task<IRunner> StartAsync(RunnerStart start, CancellationToken cancellationToken)
    {
        var plan = await planner.PlanAsync(start, cancellationToken);
        var launching = LaunchAsync(start, plan, cancellationToken);
        await Task.WhenAll(launching, plan.Build).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (launching.IsCompletedSuccessfully && !plan.Build.IsCompletedSuccessfully)
        {
            var unused = await launching;
            unused.Kill("its build has failed");
            await unused.DisposeAsync();
        }

        // If both have failed, the compiler's error is the one to report.
        await plan.Build;
        return await launching;
    }

    private async Task<IRunner> LaunchAsync(RunnerStart start, LaunchPlan plan, CancellationToken cancellationToken)
    {
        var timeout = start.Attach ? AttachTimeout : start.Plugin.Limits.StartTimeout;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(start.UsesDebugger ? Timeout.InfiniteTimeSpan : timeout);

        var folder = Path.Combine(folders.FullName, $"{start.Plugin.Name}.{start.Run}");
        PrivateFolder.Recreate(folder);
        var (path, token) = (Path.Combine(folder, "s"), Convert.ToHexString(RandomNumberGenerator.GetBytes(16)));
        plan = plan.WriteFiles(folder);
        var environment = OwnProcess.Inherited.SetItems(plan.Environment);
        if (start.Plugin.Capabilities.Rados)
        {
            environment = environment.SetItems(OwnProcess.ClusterAccess);
        }

        if (start.Confinement is { } confinement)
        {
            environment = confinement.Prepare(plan, folder, environment);
            start = start with { Calls = new ConfinedCalls(start.Calls, confinement) };
        }

        var pipes = plan.Engine is "node" or "jint" ? ProfilePipes.TryCreate(folder, options.Connection) : null;
        if (pipes is not null)
        {
            environment = environment.SetItem(ProfilePipes.Variable, pipes.Prefix);
            start.Confinement?.Rules.AllowWriting([pipes.Requests, pipes.Responses], mayExecute: false);
        }

        if (plan.Engine is "python" or "node" or "jint" && caches.Prepare(start) is { } cache)
        {
            environment = environment.SetItem(ModuleCaches.Variable, cache);
            start.Confinement?.Rules.AllowWriting([cache], mayExecute: false);
        }

        var files = new MessageFiles(folder, Path.Combine(folders.OnDisk, $"{Path.GetFileName(folder)}.messages"), options.Connection);
        if (files.RunnerFolder is { } messages)
        {
            start.Confinement?.Rules.AllowWriting([messages], mayExecute: false);
        }

        var launch = new RunLaunch(start, plan, environment
            .SetItem("MGRP_SOCKET", path).SetItem("MGRP_TOKEN", token)
            .SetItem("MGRP_MODULE", start.Plugin.Name).SetItem("MGRP_PATH", start.Folder)
            .SetItem(ChildFamily.Mark, ChildFamily.MarkOf(folders.FullName, Path.GetFileName(folder))));
        var runner = new ChildRunner(launch, folder, files) { ProfilePipes = pipes };
        try
        {
            using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            listener.Bind(new UnixDomainSocketEndPoint(path));
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            listener.Listen(4);

            if (start.Attach)
            {
                start.Log.Write(
                    LogLevel.Information, "host", $"waiting {AttachTimeout.TotalMinutes:0} minutes for a runner that is started by hand");
                var names = plan.Files.Select(static file => file.Variable).OfType<string>();
                var variables = string.Concat(names.Select(name => $"{name}={ShellWords.Quote(plan.Environment[name])} "));
                start.ReportAttachLine?.Invoke(variables + AttachLine(start, plan, path, token));
            }
            else
            {
                runner.Own(await place(launch, deadline.Token));
            }

            await runner.ConnectAsync(listener, token, options.Connection, deadline.Token);
            return runner;
        }
        catch (OperationCanceledException) when (start.Attach && !cancellationToken.IsCancellationRequested)
        {
            await runner.DisposeAsync();
            throw new RunnerStartException($"'module attach' timed out: no runner connected within {timeout.TotalMinutes:0} minutes")
            {
                IsAttachExpired = true,
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            runner.DumpStacks();
            await runner.DisposeAsync();
            throw new RunnerStartException(
                $"it did not connect to the manager within {timeout.TotalSeconds:0} s{launch.LastOutput}");
        }
        catch (Exception error) when (!Posix.IsDiskUnwritable(error)
            && error is RpcException or ModuleCallException or IOException or SocketException or System.ComponentModel.Win32Exception)
        {
            await runner.DisposeAsync();
            throw new RunnerStartException($"{error.Message}{launch.LastOutput}");
        }
        catch
        {
            await runner.DisposeAsync();
            throw;
        }
    }

    private static string AttachLine(RunnerStart start, LaunchPlan plan, string socket, string token) =>
        $"MGRP_SOCKET={ShellWords.Quote(socket)} MGRP_TOKEN={token} MGRP_MODULE={start.Plugin.Name} "
        + $"MGRP_PATH={ShellWords.Quote(start.Folder)} {ShellWords.Join(plan.Arguments.Prepend(plan.Program))}";
}
