using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using MgrPlatform.Commands;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Dev;

/// <summary>
/// Runs one dev cluster until it is stopped. Its daemons run in this process and log to files, and their events are printed.
/// </summary>
internal sealed class DevSession(DevOptions options, DevTerminal terminal, DemoCluster? demo = null)
{
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    /// <exception cref="CommandLineException">The cluster fails to start.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var files = new ClusterDirectory(options.Directory);
        var isUp = false;
        using var profile = JitProfile.Start();
        try
        {
            await using var cluster = new LocalCluster(options, terminal.Print);
            var isKept = cluster.Prepare();
            using var stopping = cancellationToken.Register(() => terminal.Print("Stopping. Press Ctrl-C again to exit without waiting."));
            terminal.Print(
                $"{(isKept ? "Resuming the cluster in" : "Creating a cluster in")} {files.Shown(Environment.CurrentDirectory)}");
            DevConsole.Introduce(cluster, terminal);
            demo?.Prepare();
            await cluster.StartMonitorsAsync(cancellationToken);
            terminal.Print($"{cluster.Monitors.Summary}: in quorum after {Seconds}{(isKept ? ", with the existing stores" : "")}");
            await cluster.StartStorageAsync(cancellationToken);
            await (demo?.EnableModulesAsync(cluster.Admin, cancellationToken) ?? Task.CompletedTask);
            await StartManagersAsync(cluster, cancellationToken);
            await ReportStorageAsync(cluster, cancellationToken);
            RouteReporter.Follow(cluster, await DevRest.ReportAsync(cluster, terminal, cancellationToken), terminal, IsUsers);
            await cluster.WhenOptionsAreKnownAsync(cancellationToken);
            await cluster.WhenCommandsAreKnownAsync(cancellationToken);
            await (demo?.AddCSharpModuleAsync(cluster, cancellationToken) ?? Task.CompletedTask);
            profile?.Keep();
            isUp = true;
            ReportReady(files, cluster);
            await new DevConsole(cluster, terminal).RunAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Ctrl-C has the same result as 'exit'.
        }
        catch (Exception error) when (LocalCluster.Explain(error, options.Directory) is { } explained)
        {
            throw explained;
        }

        terminal.Print(isUp ? "Stopped. Run the same command to resume this cluster." : "Stopped during startup.");
        return ExitCode.Success;
    }

    private string Seconds => _watch.Elapsed.TotalSeconds.ToString("0.0 's'", CultureInfo.InvariantCulture);

    private async Task ReportStorageAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        if (cluster.Storage is ReplicaStorage replica)
        {
            var reported = await cluster.WhenCleanAsync(cancellationToken) ? "all" : "not all";
            var speed = ByteAmount.DescribeSpeed(await replica.Fleet.GetBackfillSpeedAsync());
            terminal.Print($"{replica.Summary}: {reported} PGs reported after {Seconds}; {speed}");
        }
        else if (cluster.Storage is { Names.Count: > 0 } storage)
        {
            var isClean = await cluster.WhenCleanAsync(cancellationToken);
            terminal.Print(isClean
                ? $"{storage.Summary}: up after {Seconds}, all PGs active+clean"
                : $"{storage.Summary}: not all up and clean after {Seconds}; see 'mgrp ceph health detail'");
        }
    }

    private async Task StartManagersAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        var (managers, news) = (cluster.Managers, new ModuleStartReporter(terminal.CreateProgress()));
        managers.ModuleChanged += news.Show;
        var active = "";
        await news.RunAsync(async () =>
        {
            active = await cluster.StartManagersAsync(cancellationToken);
            foreach (var status in managers.Modules)
            {
                news.Show(active, status); // A module has its state before it raises the event. No line is shown twice.
            }
        });
        terminal.Print($"{active}: active after {Seconds}{(managers.Names.Contains(active) ? "" : ", in another process")}");
        foreach (var standby in managers.Names.Where(name => name != active))
        {
            terminal.Print($"{standby}: standby");
        }
    }

    private bool IsUsers(ModuleStatus module) =>
        demo?.Owns(module.Name) != true && options.PluginPaths.Any(path => module.Folder.StartsWith(path, StringComparison.Ordinal));

    private void ReportReady(ClusterDirectory files, LocalCluster cluster)
    {
        var modules = cluster.Managers.Modules;
        var shown = files.Shown(Environment.CurrentDirectory);
        var where = shown == ClusterDirectory.DefaultName ? "" : $"--dir {ShellWords.Quote(shown)} ";
        terminal.Print("");
        terminal.Print($"The configuration, the admin key, the stores and the logs are in {shown}. In another terminal:");
        terminal.Print($"  mgrp ceph {where}-s");
        if (demo is null)
        {
            SuggestCommands(cluster, shown, where);
        }

        foreach (var module in modules.Where(module => module.State == ModuleState.Disabled && IsUsers(module)))
        {
            terminal.Print($"  mgrp ceph {where}mgr module enable {module.Name}        (found, but not enabled yet)");
        }

        if (demo is null)
        {
            terminal.Print(DevPrompt.HelpFor(cluster));
        }
        else
        {
            terminal.Print("");
            demo.PrintTour(shown);
        }

        terminal.Print("");

        // For a module that has failed outright, scripts rely on the absence of the plain line.
        var endsPlain = !modules.Any(static module => module.State is ModuleState.Failed or ModuleState.Backoff);
        terminal.Print(ReadyLine.Of(modules, $"mgrp ceph {where}", endsPlain));
    }

    private void SuggestCommands(LocalCluster cluster, string shown, string where)
    {
        if (cluster.Storage.Names.Count > 0)
        {
            terminal.Print($"  mgrp ceph {where}fs status");
            terminal.Print($"  mgrp ceph {where}osd tree");
        }

        terminal.Print($"  mgrp ceph {where}module ls");
        terminal.Print($"  mgrp ceph {where}mgr fail             (fail over to a standby)");
        var conf = ShellWords.Quote(Path.Combine(shown, Path.GetFileName(cluster.Directory.Conf)));
        terminal.Print($"  ceph -c {conf} -s        (Ceph's CLI, if installed)");
    }
}
