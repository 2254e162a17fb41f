using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Sandbox.Kernel;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>Decides each run's sandbox. Thread-safe.</summary>
/// <param name="storedOptions">With the secrets, because a grant can name a secret option, such as a webhook's URL.</param>
internal sealed class SandboxPlanner(HostEnvironment env, Func<KeySnapshot> storedOptions, DocumentLinks links)
{
    public KernelSupport Kernel => KernelSupport.OfThisHost(env.Options.HighestLandlockAbi);

    public SandboxPolicy PolicyOf(Plugin plugin) => SandboxPolicy.Of(plugin, env.Backend.Identity.ManagerId, storedOptions());

    /// <summary>The sandbox of a new run; null when it is unconfined.</summary>
    /// <exception cref="RunnerStartException">The module must not start.</exception>
    public Confinement? Plan(Plugin plugin, KeySnapshot options, ModuleLog log, ModuleAccount account)
    {
        var policy = SandboxPolicy.Of(plugin, env.Backend.Identity.ManagerId, options);
        if (FindRefusal(plugin, policy) is { } refusal)
        {
            throw new RunnerStartException(refusal, isPermanent: true);
        }

        if (policy.Sandbox is not null && Kernel.Warning is { } warning)
        {
            log.Write(LogLevel.Warning, "host", warning);
        }

        policy = env.Options.Offline is { IsOn: true } ? policy.WithoutNetwork(plugin) : policy;
        return policy.Sandbox is null ? null : new Confinement(log, account, plugin, policy, Kernel, env.Options, links);
    }

    public string? FindRefusal(Plugin plugin, SandboxPolicy policy)
    {
        const string Required = "'module trust require-sandbox' is on";
        if (policy.Refusal is not null || !new PackageRecords(env.Backend.Store).RequiresSandbox)
        {
            return policy.Refusal;
        }

        if (policy.Sandbox is not null)
        {
            return Kernel.MissingSupport is { } missing ? $"{Required}, and this host cannot confine the module: it lacks {missing}" : null;
        }

        // Ceph's modules, and other directories that declare no sandbox, were put on this host by its administrator.
        return plugin.Origin == PluginOrigin.Package || plugin.Manifest is { Sandbox: not null, IsConfinedByDefault: false }
            ? $"{Required}, and the module would run unconfined, because {policy.Reason}; "
                + $"'ceph config set mgr {OperatorSandbox.KeyOf(plugin.Name)} on' confines it"
            : null;
    }

    /// <summary>
    /// The options whose new values need another sandbox. The run keeps their old values, and so keeps serving until it is replaced.
    /// </summary>
    public string[] FindUngrantedOptions(Confinement? confinement)
    {
        if (confinement is null || PolicyOf(confinement.Plugin).Signature == confinement.Policy.Signature)
        {
            return [];
        }

        var names = confinement.Policy.Options;
        return [.. names, .. names.Select(name => $"{env.Backend.Identity.ManagerId}/{name}")];
    }
}
