using System.Runtime.CompilerServices;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Distribution;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Sandbox.Kernel;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Sandbox;

/// <summary>Decides each run's sandbox, and reloads a module when that no longer matches its options or files. Thread-safe.</summary>
internal sealed class ModuleSandboxes(ModuleHostOptions options, IModuleBackend backend, DocumentLinks links)
{
    private static readonly TimeSpan FileCheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Secrets.ModuleSecrets _secrets = new(backend); // A grant can name a secret option, such as a webhook's URL.
    private readonly ConditionalWeakTable<ModuleRun, Watched> _watched = [];
    private TimeSpan _nextFileCheck;

    public KernelSupport Kernel => KernelSupport.OfThisHost(options.HighestLandlockAbi);

    public SandboxPolicy PolicyOf(Plugin plugin) => SandboxPolicy.Of(plugin, backend.Identity.ManagerId, _secrets.Options);

    /// <summary>The sandbox of a new run; null when it is unconfined.</summary>
    /// <exception cref="RunnerStartException">The module must not start.</exception>
    public Confinement? Plan(ModuleAgent agent, Plugin plugin)
    {
        var policy = PolicyOf(plugin);
        if (FindRefusal(plugin, policy) is { } refusal)
        {
            throw new RunnerStartException(refusal, isPermanent: true);
        }

        return policy.Sandbox is null ? null : new Confinement(agent, plugin, policy, Kernel, options, links);
    }

    public string? FindRefusal(Plugin plugin, SandboxPolicy policy)
    {
        const string Required = "'module trust require-sandbox' is on";
        if (policy.Refusal is not null || !new PackageRecords(backend.Store).RequiresSandbox)
        {
            return policy.Refusal;
        }

        if (policy.Sandbox is not null)
        {
            return Kernel.Shortcoming is { } missing ? $"{Required}, and this host cannot confine the module: it lacks {missing}" : null;
        }

        // Ceph's modules, and other directories without a sandbox, were put on this host by its administrator.
        var isPackage = SandboxPaths.IsWithin(plugin.Folder, PackageCache.RootOf(options));
        return isPackage || plugin.Manifest?.Sandbox is not null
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
        return [.. names, .. names.Select(name => $"{backend.Identity.ManagerId}/{name}")];
    }

    /// <summary>Called before a module hears of changed options, and regularly for runs that were starting at that time.</summary>
    public void FollowOptions(IEnumerable<ModuleAgent> agents)
    {
        lock (_lock)
        {
            var current = _secrets.Options;
            foreach (var (agent, run, watched) in Runs(agents).Where(entry => !ReferenceEquals(entry.Watched.Options, current)))
            {
                watched.Options = current;
                var policy = SandboxPolicy.Of(run.Plugin, backend.Identity.ManagerId, current);
                WarnIfIgnored(agent, run, watched, policy.Operator);
                if (policy.Signature is var signature && signature != watched.Signature)
                {
                    watched.Signature = signature;
                    Reload(agent, run, "its sandbox has changed");
                }
            }
        }
    }

    /// <summary>The host's loop calls this on each turn.</summary>
    public void Follow(ICollection<ModuleAgent> agents, TimeSpan now)
    {
        FollowOptions(agents);
        if (now >= _nextFileCheck)
        {
            _nextFileCheck = now + FileCheckInterval;
            FollowFiles(agents);
            links.RemoveOld();
        }
    }

    /// <summary>Reloads a module when a granted file was created or replaced, and has stayed the same for one interval.</summary>
    private void FollowFiles(IEnumerable<ModuleAgent> agents)
    {
        foreach (var (agent, run, watched) in Runs(agents))
        {
            if (run.Runner.Confinement is not { Kernel.ConfinesFiles: true } confinement)
            {
                continue;
            }

            var (files, before) = (watched.Granted.Refresh(), watched.LastSeen);
            watched.LastSeen = files;
            if (files.IsSameAs(before) && files.NewSince(watched.Granted).FirstOrDefault(confinement.LacksRuleFor) is { } path)
            {
                watched.Granted = files;
                Reload(agent, run, $"{path} was created or replaced, and its sandbox must include the new file");
            }
        }
    }

    private static void Reload(ModuleAgent agent, ModuleRun run, string reason)
    {
        run.Runner.Confinement?.IsOutdated = true;
        agent.Log.Write(LogLevel.Information, "host", $"reloading the module, because {reason}");
        agent.Post(new ModuleInput.Reload());
    }

    private static void WarnIfIgnored(ModuleAgent agent, ModuleRun run, Watched watched, OperatorSandbox setting)
    {
        if (setting.IsIgnored && setting.Text != watched.IgnoredText && run.Options.Find(OperatorSandbox.OptionName) is null)
        {
            var key = OperatorSandbox.KeyOf(agent.Name);
            agent.Log.Write(LogLevel.Warning, "host", $"the option {key} is ignored; its value must be 'on', 'off' or a JSON object");
        }

        watched.IgnoredText = setting.Text;
    }

    private IEnumerable<(ModuleAgent Agent, ModuleRun Run, Watched Watched)> Runs(IEnumerable<ModuleAgent> agents)
    {
        foreach (var agent in agents)
        {
            if (agent.Loaded is { IsAttached: false } run)
            {
                yield return (agent, run, _watched.GetValue(run, static started => new Watched(started.Runner.Confinement)));
            }
        }
    }

    /// <summary>What a run was started with, or what the last reload was requested for: one that fails is not repeated.</summary>
    private sealed class Watched(Confinement? confinement)
    {
        public object? Options { get; set; }

        public string Signature { get; set; } = confinement?.Policy.Signature ?? "";

        public string? IgnoredText { get; set; }

        public GrantedFiles Granted { get; set; } = confinement?.Files ?? GrantedFiles.None;

        public GrantedFiles LastSeen { get; set; } = GrantedFiles.None;
    }
}
