using System.Text.Json.Nodes;
using MgrPlatform.Cli.Dev;
using MgrPlatform.DevHost;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Modules.Runs.Runtimes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Plugins;

/// <summary>One plugin alone on a cluster of its own.</summary>
internal static class SinglePlugin
{
    /// <summary>A source plugin may first have to download packages and be built.</summary>
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(10);

    /// <exception cref="CommandLineException">The path is no folder.</exception>
    public static Plugin Read(string path) => Directory.Exists(path)
        ? PluginCatalog.Read(path, PluginOrigin.WorkingCopy)
        : throw new CommandLineException($"directory {path} does not exist; give the directory with the {PluginManifest.FileName}");

    /// <summary>For the tools that show the module's log, which has the rest of the <see cref="LoadResult"/>.</summary>
    /// <exception cref="CommandLineException">The plugin cannot load.</exception>
    public static void Inspect(Plugin plugin)
    {
        var inspected = LoadResult.Inspect(plugin);
        LoadReport.Require(plugin.Name, inspected);
        LoadReport.Print(plugin.Name, inspected);
    }

    public static ModuleHost HostOf(LocalCluster cluster) =>
        cluster.Managers.Active?.Probe?.Host ?? throw new CommandLineException("no manager is active", ExitCode.Failure);

    /// <summary>Starts a cluster and works with it. Unless the options name a directory, it is deleted afterwards.</summary>
    /// <exception cref="CommandLineException">It does not start; the message says why.</exception>
    public static async Task WithClusterAsync(
        Plugin plugin, DevOptions options, Action<LogLevel, string> report, Func<LocalCluster, Task> work,
        CancellationToken cancellationToken)
    {
        using var profile = JitProfile.Start();
        _ = InterpreterLookup.AskAheadAsync(plugin, options.Python, options.Node);
        var adjust = options.AdjustManager;
        options = options with { AdjustManager = manager => WithWorkingCopies(adjust(manager)) };
        var temporary = options.Directory.Length == 0 ? TemporaryDirectory.Create("mgrp-plugin-") : null;
        var folder = temporary?.FullName ?? options.Directory;
        try
        {
            await using var cluster = new LocalCluster(options with { Directory = folder, AlwaysReplays = true }, report);
            await cluster.StartAsync(cancellationToken);
            var working = work(cluster);
            profile?.Keep(); // While the module starts.
            await working;
        }
        catch (Exception error) when (LocalCluster.Explain(error, folder) is { } explained)
        {
            throw explained;
        }
        finally
        {
            temporary?.Delete(recursive: true);
        }
    }

    /// <summary>Sets the options and the store, enables the plugin, and returns its status once it has started or failed.</summary>
    /// <exception cref="CommandLineException">It neither started nor failed before the timeout.</exception>
    public static async Task<ModuleStatus> EnableAsync(
        LocalCluster cluster, Plugin plugin, StartState given, CancellationToken cancellationToken)
    {
        if (!given.IsEmpty)
        {
            await given.ApplyAsync(HostOf(cluster), plugin.Name, cancellationToken);
        }

        var settled = new TaskCompletionSource<ModuleStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
        void OnChanged(string manager, ModuleStatus status)
        {
            if (status.Name == plugin.Name
                && status.State is ModuleState.Running or ModuleState.Failed or ModuleState.Backoff or ModuleState.Unsupported)
            {
                settled.TrySetResult(status);
            }
        }

        var timeout = plugin.Limits.StartTimeout + BuildTimeout;
        cluster.Managers.ModuleChanged += OnChanged;
        try
        {
            var enable = new JsonObject { ["prefix"] = "mgr module enable", ["module"] = plugin.Name, ["force"] = "--force" };
            await cluster.Admin.AskAsync(enable.ToJsonString(), cancellationToken);
            foreach (var status in cluster.Managers.Modules)
            {
                OnChanged("", status); // An always-on module may have settled before the handler was added.
            }

            return await settled.Task.WaitAsync(timeout, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new CommandLineException(
                $"module {plugin.Name} has neither started nor failed within {timeout.TotalMinutes:0} minutes; "
                    + "try again when the machine is less busy",
                ExitCode.Failure);
        }
        finally
        {
            cluster.Managers.ModuleChanged -= OnChanged;
        }
    }

    private static ManagerOptions WithWorkingCopies(ManagerOptions manager) =>
        manager with { AdjustHost = host => manager.AdjustHost(host) with { HasWorkingCopies = true } };
}
