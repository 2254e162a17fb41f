using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Features.Routes;

namespace MgrPlatform.Cli.Dev;

/// <summary>Prints a command line for each route of a module under development, and for those that a reload adds. Thread-safe.</summary>
/// <param name="findServices">Returns the addresses at which modules listen now.</param>
/// <param name="key"><c>NAME:KEY</c>, or null if none is known.</param>
internal sealed class RouteReporter(DevTerminal terminal, Func<IReadOnlyDictionary<string, string>?> findServices, string? key)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _printed = [];
    private string? _address;

    /// <summary>Reports the routes of the selected modules of a dev cluster, now and after each of their changes.</summary>
    public static void Follow(LocalCluster cluster, DevRest? rest, DevTerminal terminal, Func<ModuleStatus, bool> isSelected)
    {
        var routes = new RouteReporter(terminal, () => cluster.Admin.MgrMap?.Services, rest?.Key);
        cluster.Managers.ModuleChanged += (_, status) => ShowIfSelected(status);
        foreach (var status in cluster.Managers.Modules)
        {
            ShowIfSelected(status);
        }

        void ShowIfSelected(ModuleStatus status)
        {
            if (isSelected(status))
            {
                routes.Show(status);
            }
        }
    }

    public void Show(ModuleStatus status)
    {
        if (status.State != ModuleState.Running)
        {
            return;
        }

        var current = findServices()?.GetValueOrDefault(RouteUrls.Server);
        lock (_lock)
        {
            // After a failover, a module can run before 'rest' listens again.
            var address = _address = current ?? _address;
            foreach (var (method, path) in RouteUrls.List(status.Declarations))
            {
                var line = address is null
                    ? $"module {status.Name}: its routes need the module 'rest'; if that is disabled, type 'mgr module enable rest'"
                    : $"route: curl -k -u {key ?? "NAME:KEY"} -X {method} {RouteUrls.BaseOf(address, status.Name)}{path}";
                if (_printed.Add(line))
                {
                    terminal.Print(line);
                }
            }
        }
    }
}
