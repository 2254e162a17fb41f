using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Reports;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>Finds where this host serves a module's routes, or why it does not.</summary>
internal sealed class RouteLocator(HostEnvironment env, ModuleDirectory modules, RunReports reports)
{
    private const string Server = RouteUrls.Server;

    /// <returns>One of the two, or neither if the module has no routes.</returns>
    public (string? Url, string? Problem) Find(string module)
    {
        if (modules.Find(module) is not { } agent || !RouteUrls.List(agent.Declarations).Any())
        {
            return (null, null);
        }

        if (modules.Find(Server) is not { } server)
        {
            return (null, $"this host does not have the module '{Server}'; add the bundled modules to its plugin path");
        }

        if (!env.Backend.EnabledModules.Contains(Server))
        {
            return (null, env.Options.Hints.Adapt($"the module '{Server}' is disabled; run '{env.EnableCommand(Server)}'"));
        }

        return reports.FindUri(server.Name) is { Length: > 0 } address
            ? (RouteUrls.BaseOf(address, module), null)
            : (null, env.Options.Hints.Adapt($"the module '{Server}' is not listening; see 'ceph module logs {Server}'"));
    }

    /// <summary>A line for the reply to an installation; empty if the module has no routes.</summary>
    public string NoteOn(string module) => Find(module) switch
    {
        ({ } url, _) => $"note: the URL of its routes is {url}",
        (_, { } problem) => $"warning: its routes are not served, because {problem}",
        _ => "",
    };
}
