using MgrPlatform.Client;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>The places in which a live cluster has values for a module's options: its monitors, and its sidecars on this host.</summary>
/// <param name="client">It has subscribed to the manager map.</param>
/// <param name="given">These options replace the values of all places.</param>
internal sealed class OptionSources(ClusterClient client, ClusterOptions cluster, LocalSidecar[] sidecars, GivenOption[] given)
{
    public LocalSidecar[] Sidecars => sidecars;

    /// <inheritdoc cref="ClusterOptions.ReadAsync"/>
    public static async Task<OptionSources> ReadAsync(
        ClusterClient client, GivenOption[] given, bool isRequired, CancellationToken cancellationToken)
    {
        var cluster = await ClusterOptions.ReadAsync(client, isRequired, cancellationToken);
        return new OptionSources(client, cluster, await LocalSidecar.FindAsync(client, cancellationToken), given);
    }

    /// <summary>A sidecar's values replace those of the cluster. <see cref="FindProblem"/> reports whether that is a guess.</summary>
    public async Task ApplyAsync(SidecarHost host, string module, CancellationToken cancellationToken)
    {
        await cluster.ApplyAsync(host, module, given, cancellationToken);
        var own = sidecars.Where(sidecar => sidecar.MayRun(module)).Select(static sidecar => sidecar.Options).OfType<ClusterOptions>();
        await (own.FirstOrDefault()?.ApplyAsync(host, module, given, cancellationToken) ?? Task.CompletedTask);
    }

    /// <summary>Only the module's own options count, because those of the host, such as <c>log_level</c>, do not change a result.</summary>
    /// <returns>Why the values that the user means are unknown, or null. It has no value, because one may be secret.</returns>
    public string? FindProblem(string module, ModuleDeclarations declarations)
    {
        string[] open = [.. declarations.Options.Select(static option => option.Name).Except(given.Select(static option => option.Name))];
        var hosts = Array.FindAll(sidecars, sidecar => sidecar.MayRun(module));
        if (open.Length > 0 && Array.Find(hosts, static sidecar => sidecar.Options is null) is { } silent)
        {
            return $"cannot read the options of module {module} from {silent.Endpoint.Host}, which does not respond; "
                + "try again, or stop that sidecar";
        }

        var places = hosts.Where(static sidecar => sidecar.Options is not null)
            .Select(sidecar => (sidecar.Endpoint.Host, Values: sidecar.Options!.ValuesOf(module, given)))
            .ToList();
        var central = cluster.ValuesOf(module, given);
        if (RunningModuleFinder.MayRunInManager(client, module) || open.Any(name => Find(central, name) is not (null, null)))
        {
            places.Add(("the cluster", central));
        }

        var differing = Array.FindAll(open, name => places.DistinctBy(place => Find(place.Values, name)).Count() > 1);
        return differing.Length == 0 ? null
            : $"the options of module {module} differ between {string.Join(" and ", places.Select(static place => place.Host))}; "
                + $"choose with {string.Join(' ', differing.Select(static name => $"--option {name}=VALUE"))}";
    }

    private static (string? Shared, string? Localized) Find(Dictionary<string, string> values, string option) =>
        (values.GetValueOrDefault(option), values.GetValueOrDefault($"{SidecarOptions.ManagerId}/{option}"));
}
