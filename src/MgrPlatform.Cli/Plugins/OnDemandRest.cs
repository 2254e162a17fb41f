using System.Threading.Channels;
using MgrPlatform.Cli.Dev;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Routes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Plugins;

/// <summary>
/// Enables <c>rest</c> once the module under development has a route or a page, because its start costs more than the cluster's. Prints
/// the URLs when it runs, also if the author has enabled it.
/// </summary>
internal sealed class OnDemandRest(LocalCluster cluster, Plugin plugin, DevTerminal terminal)
{
    private const string Rest = RouteUrls.Server;

    private readonly Channel<bool> _changes =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private bool _wasEnabled;
    private bool _isReported;

    /// <summary>Returns when <c>rest</c> listens or has failed, or at once if it is not needed yet.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        cluster.Managers.ModuleChanged += (_, _) => _changes.Writer.TryWrite(true);
        await UpdateAsync(cancellationToken);
        if (!_isReported && !_wasEnabled)
        {
            terminal.Print($"console: type 'mgr module enable {Rest}' to start it");
        }
    }

    /// <summary>Follows the reloads until <c>rest</c> runs, or until it is cancelled.</summary>
    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        while (!_isReported)
        {
            await _changes.Reader.ReadAsync(cancellationToken);
            try
            {
                await UpdateAsync(cancellationToken);
            }
            catch (CommandLineException error)
            {
                terminal.Print(LogLevel.Warning, $"cannot start the module {Rest}: {error.Message}");
            }
        }
    }

    private bool HasPages()
    {
        try
        {
            return ManifestReader.ReadFile(Path.Combine(plugin.Folder, PluginManifest.FileName)).Manifest is { Pages.IsEmpty: false };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false; // A module for ceph-mgr has no manifest, and any other reports the error.
        }
    }

    private async Task UpdateAsync(CancellationToken cancellationToken)
    {
        var modules = cluster.Managers.Modules;
        if (modules.FirstOrDefault(static module => module.Name == Rest) is not { } server)
        {
            return;
        }

        var hasRoutes = modules.Any(module => module.Name == plugin.Name && RouteUrls.List(module.Declarations).Any());
        if (!_wasEnabled && server.State != ModuleState.Running && (hasRoutes || HasPages()))
        {
            _wasEnabled = true;
            server = await SinglePlugin.EnableAsync(cluster, PluginCatalog.Read(server.Folder), StartState.None, cancellationToken);
        }

        if (server.State == ModuleState.Running)
        {
            var rest = await DevRest.ReportAsync(cluster, terminal, cancellationToken);
            _isReported = true;
            if (rest is not null && HasPages())
            {
                terminal.Print($"page: {rest.Address}console/#pages/{plugin.Name}");
            }

            RouteReporter.Follow(cluster, rest, terminal, status => status.Name == plugin.Name);
        }
    }
}
