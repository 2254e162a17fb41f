using System.Collections.ObjectModel;
using System.Net;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Modules.Data.Backend;
using Microsoft.Extensions.Hosting;

namespace MgrPlatform.Manager.Hosting;

/// <summary>Connects to the monitors before the host creates the daemon. Unlike the default lifetime, it handles no signals.</summary>
internal sealed class MonitorConnector(ManagerOptions options, MonitorClient monitors) : IHostLifetime
{
    public ListenRange Place { get; private set; } = new(IPAddress.Loopback, 0, 0);

    public ClusterFacts Facts { get; private set; } = ClusterFacts.Unknown;

    public ClusterIdentity Identity => new(options.Configuration.Name.Id, monitors.Maps.MonMap!.Fsid, Facts.Version, Facts.Release);

    public async Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        await monitors.ConnectAsync(Timeout.InfiniteTimeSpan, cancellationToken);
        var configured = monitors.Maps.Config ?? ReadOnlyDictionary<string, string>.Empty;
        Place = options.ChooseAddress?.Invoke(options.Configuration.Snapshot.With(ConfigLevel.Monitor, configured).FindSet) ?? Place;

        // A manager that cannot listen must not become active, because the cluster would have no manager while it tries.
        await Place.CheckAsync(options.Transport, cancellationToken);
        var facts = await MonitorQueries.ReadFactsAsync(monitors, cancellationToken);
        Facts = facts.With(InstalledCeph.FindForModules(options.PluginPaths)?.Text);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
