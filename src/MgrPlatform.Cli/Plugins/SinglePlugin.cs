using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.DevCluster;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;

namespace MgrPlatform.Cli.Plugins;

/// <summary>One plugin alone on a recorded cluster of its own.</summary>
internal static class SinglePlugin
{
    private static readonly string[] Bundled = ["fsstatus", "rest", "webhook"];

    /// <summary>Source may have to be built first, and packages to be fetched for that.</summary>
    private static readonly TimeSpan BuildPatience = TimeSpan.FromMinutes(10);

    /// <exception cref="CommandLineException">The path is no folder.</exception>
    public static Plugin Read(string path) => Directory.Exists(path)
        ? PluginCatalog.Read(path)
        : throw new CommandLineException($"there is no folder {path}; name the folder that has the plugin's {PluginManifest.FileName}");

    public static RecordedHostOptions Alone(this RecordedHostOptions options, Plugin plugin, string directory) =>
        options with { Directory = directory, PluginPaths = [plugin.Folder], BundledPlugins = "/dev/null" };

    /// <summary>Enables the plugin and nothing else; returns what became of its start.</summary>
    /// <exception cref="CommandLineException">Nothing became of it in time.</exception>
    public static async Task<ModuleStatus> EnableAsync(RecordedHost cluster, Plugin plugin, CancellationToken cancellationToken)
    {
        var settled = new TaskCompletionSource<ModuleStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
        void OnChanged(ModuleStatus status)
        {
            if (status.Name == plugin.Name
                && status.State is ModuleState.Running or ModuleState.Failed or ModuleState.Backoff or ModuleState.Unsupported)
            {
                settled.TrySetResult(status);
            }
        }

        var patience = plugin.Limits.StartTimeout + BuildPatience;
        cluster.Host.ModuleChanged += OnChanged;
        try
        {
            foreach (var bundled in Bundled.Where(name => name != plugin.Name))
            {
                await SendAsync(cluster, new JsonObject { ["prefix"] = "mgr module disable", ["module"] = bundled }, cancellationToken);
            }

            await SendAsync(
                cluster,
                new JsonObject { ["prefix"] = "mgr module enable", ["module"] = plugin.Name, ["force"] = "--force" },
                cancellationToken);
            foreach (var status in cluster.Host.Modules)
            {
                OnChanged(status); // It may have been enabled by default, and have settled before we listened.
            }

            return await settled.Task.WaitAsync(patience, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new CommandLineException(
                $"module {plugin.Name} has neither started nor failed within {patience.TotalMinutes:0} minutes; "
                    + "try again when the machine is less busy",
                ExitCode.Failure);
        }
        finally
        {
            cluster.Host.ModuleChanged -= OnChanged;
        }
    }

    private static async Task SendAsync(RecordedHost cluster, JsonObject command, CancellationToken cancellationToken)
    {
        var result = await cluster.ExecuteAsync(
            new CommandRequest(command, ReadOnlyMemory<byte>.Empty, CommandCaller.Local), cancellationToken);
        if (!result.IsSuccess)
        {
            throw new CommandLineException($"the recorded cluster refused '{command["prefix"]}': {result.Status}", ExitCode.Failure);
        }
    }
}
