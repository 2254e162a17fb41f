using System.Net;
using System.Net.Sockets;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Modules.Runs.Runtimes.DotNet;
using MgrPlatform.Modules.Runs.Runtimes.JavaScript;

namespace MgrPlatform.Modules.Runs.Runtimes.Debugging;

/// <summary>
/// Starts the runs of the module that is debugged, one at a time. What the debugger attaches to outlives them, so that breakpoints
/// survive a reload: a parent process for Python, a port for Node.js, and one process that loads every build for .NET.
/// </summary>
internal sealed class ModuleDebugger(ModuleHostOptions options, DebugOptions debug, string runDirectory) : IAsyncDisposable
{
    private const int DebugpyPort = 5678;
    private const int InspectorPort = 9229;

    private Launcher? _launcher;
    private InspectorProxy? _inspector;
    private string? _dotNetNeeds;

    public async Task<IRunProcess> StartAsync(RunLaunch launch, CancellationToken cancellationToken)
    {
        launch = launch with { Environment = launch.Environment.SetItem("MGRP_DEBUG", "1") };
        if (launch.Start.Plugin.Language == PluginLanguage.JavaScript)
        {
            return StartNode(launch);
        }

        if (_launcher is not { HasExited: false })
        {
            await (_launcher?.Ended ?? Task.CompletedTask);
            _launcher = launch.Start.Plugin.Language switch
            {
                PluginLanguage.Python => await StartDebugpyAsync(launch, cancellationToken),
                PluginLanguage.DotNet => StartDotNet(launch),
                _ => throw new RunnerStartException(
                    "--debug supports Python, JavaScript and .NET modules; use 'ceph module attach' instead", isPermanent: true),
            };
        }

        if (launch.Plan.Engine == "dotnet" && DotNetNeedsOf(launch) != _dotNetNeeds)
        {
            throw new RunnerStartException(
                "the project now needs other runtime settings or framework assemblies than the debugged process has; restart mgrp",
                isPermanent: true);
        }

        return await DebuggedRun.StartAsync(_launcher, launch, debug.Waits, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await (_launcher?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_inspector?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>What a .NET process cannot change once it has started.</summary>
    private static string DotNetNeedsOf(RunLaunch launch) => FrameworkUpgrades.Of(launch.Plan.Entry!).Identity
        + (RuntimeSettings.ApplyTo(launch.Start.Plugin) ? new RuntimeSettings(launch.Plan.Entry!).Identity : "");

    private static TcpListener Listen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException error)
        {
            listener.Dispose();
            throw new RunnerStartException(
                $"the debugger cannot listen on 127.0.0.1:{port}: {error.Message}; choose another port with --debug-port");
        }
    }

    /// <param name="wanted">0 for any port.</param>
    private static int FindFreePort(int wanted)
    {
        using var listener = Listen(wanted);
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private OwnProcess StartNode(RunLaunch launch)
    {
        var isFirst = _inspector is null;
        _inspector ??= new InspectorProxy(Listen(debug.Port ?? InspectorPort));
        var (port, wasAttached) = (FindFreePort(0), _inspector.IsAttached);
        var script = Path.Combine(options.SdkDirectory, "javascript", "debug.mjs");
        var mode = debug.Waits || wasAttached ? "wait" : "run";

        // The flag keeps Node.js from printing the run's private port.
        var loader = NodePlanner.LoaderOption(options);
        var plan = launch.Plan with { Arguments = ["--inspect-publish-uid=http", loader, script, $"{port}", mode] };
        var process = OwnProcess.Start(launch with { Plan = plan });
        _inspector.SwitchTo(port, process.Exited);
        if (isFirst)
        {
            Announce(launch, $"a Node.js debugger to {_inspector.Address}");
        }
        else if (wasAttached)
        {
            debug.Report($"module {launch.Start.Plugin.Name}: the new code is waiting for the debugger to reconnect");
        }

        return process;
    }

    private async Task<Launcher> StartDebugpyAsync(RunLaunch launch, CancellationToken cancellationToken)
    {
        var port = FindFreePort(debug.Port ?? DebugpyPort);
        var script = Path.Combine(options.SdkDirectory, "python", "mgrp_debug.py");
        var launcher = new Launcher(launch.Plan with { Arguments = ["-Xfrozen_modules=off", script] }, runDirectory, new(debug.Report));
        try
        {
            TaskCompletionSource<string?> refusal = new(TaskCreationOptions.RunContinuationsAsynchronously);
            launcher.Order(Launcher.NextId(), new() { ["listen"] = port }, reply =>
                refusal.TrySetResult(reply.TryGetProperty("refused", out var reason) ? reason.GetString() : null));
            await Task.WhenAny((Task)refusal.Task, launcher.Ended).WaitAsync(cancellationToken);
            if ((refusal.Task.IsCompleted ? await refusal.Task : $"debugpy failed: {await launcher.Ended}") is { } problem)
            {
                throw new RunnerStartException(problem, isPermanent: true);
            }
        }
        catch
        {
            await launcher.DisposeAsync();
            throw;
        }

        Announce(launch, $"a debugpy client to 127.0.0.1:{port}");
        return launcher;
    }

    private Launcher StartDotNet(RunLaunch launch)
    {
        var plan = LaunchPlan.OfOwn(options, "shared/mgrp-shared");
        var shared = Path.Combine(options.SdkDirectory, "shared");
        var folder = Directory.CreateDirectory(Path.Combine(runDirectory, "debugged.assemblies")).FullName;
        _dotNetNeeds = DotNetNeedsOf(launch);
        if (FrameworkUpgrades.Of(launch.Plan.Entry!) is { IsEmpty: false } upgrades)
        {
            // The process outlives the copy of its first run.
            foreach (var file in Directory.GetFiles(Path.GetDirectoryName(launch.Plan.Entry)!, "*.dll").Except([launch.Plan.Entry!]))
            {
                File.Copy(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);
            }

            plan = plan with { Files = [upgrades.ToLaunchFile(shared, folder)] };
        }

        if (RuntimeSettings.ApplyTo(launch.Start.Plugin))
        {
            plan = new RuntimeSettings(launch.Plan.Entry!).Apply(plan, Path.Combine(shared, "mgrp-shared.dll"), heapLimit: null);
        }

        var launcher = new Launcher(plan.WriteFiles(folder), runDirectory, new(debug.Report));
        Announce(launch, $"a .NET debugger to process {launcher.Id}");
        return launcher;
    }

    private void Announce(RunLaunch launch, string target) => debug.Report(
        $"module {launch.Start.Plugin.Name}: {(debug.Waits ? "waiting for you to " : "")}attach {target}; "
            + "the sandbox and timeouts are off");
}
