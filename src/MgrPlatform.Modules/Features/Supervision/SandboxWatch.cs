using System.Runtime.CompilerServices;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.Modules.Runs.Secrets;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Supervision;

/// <summary>Reloads a module when its sandbox no longer matches its options or files. Thread-safe.</summary>
internal sealed class SandboxWatch(HostEnvironment env, ModuleDirectory modules, ModuleSecrets secrets, DocumentLinks links) : IHostFeature
{
    private static readonly TimeSpan FileCheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ConditionalWeakTable<ModuleRun, Watched> _watched = [];
    private TimeSpan _nextFileCheck;

    public void Register(FeatureRegistry registry)
    {
        registry.OptionsChanged += FollowOptions;
        registry.AddStep("sandboxes", () => Follow(env.Clock()));
    }

    /// <summary>Called before a module is notified of changed options, and regularly for runs that were starting at that time.</summary>
    private void FollowOptions()
    {
        lock (_lock)
        {
            var current = secrets.GetOptions();
            foreach (var (agent, run, watched) in Runs().Where(entry => !ReferenceEquals(entry.Watched.Options, current)))
            {
                watched.Options = current;
                var policy = SandboxPolicy.Of(run.Plugin, env.Backend.Identity.ManagerId, agent.OptionsFor(run.Plugin));
                if (policy.Signature is var signature && signature != watched.Signature)
                {
                    watched.Signature = signature;
                    Reload(agent, run, "its sandbox has changed");
                }
            }
        }
    }

    /// <summary>The host's loop calls this on each turn.</summary>
    private void Follow(TimeSpan now)
    {
        FollowOptions();
        if (now >= _nextFileCheck)
        {
            _nextFileCheck = now + FileCheckInterval;
            FollowFiles();
            links.RemoveOld();
        }
    }

    /// <summary>Reloads a module when its granted files have changed, and have then stayed the same for one interval.</summary>
    private void FollowFiles()
    {
        foreach (var (agent, run, watched) in Runs())
        {
            if (run.Runner.Confinement is not { Kernel.ConfinesFiles: true } confinement)
            {
                continue;
            }

            var (files, before) = (watched.Granted.Refresh(), watched.LastSeen);
            watched.LastSeen = files;
            if (files.IsSameAs(before) && FindChange(confinement, watched.Granted, files) is { } reason)
            {
                watched.Granted = files;
                Reload(agent, run, reason);
            }
        }
    }

    private static string? FindChange(Confinement confinement, GrantedFiles granted, GrantedFiles files)
    {
        if (files.NewSince(granted).FirstOrDefault(confinement.LacksRuleFor) is { } added)
        {
            return $"{added} was created or replaced, and its sandbox must include the new file";
        }

        bool HasOwnRule(string path) => !confinement.Rules.AllowsReading(Path.GetDirectoryName(path) ?? "/");
        return files.WithdrawnSince(granted).FirstOrDefault(HasOwnRule) is { } withdrawn
            ? $"{withdrawn} is no longer a CA file without a private key, and its sandbox must exclude it"
            : null;
    }

    private static void Reload(ModuleAgent agent, ModuleRun run, string reason)
    {
        run.Runner.Confinement?.IsOutdated = true;
        agent.Log.Write(LogLevel.Information, "host", $"reloading the module, because {reason}");
        agent.Post(new ModuleInput.Reload());
    }

    private IEnumerable<(ModuleAgent Agent, ModuleRun Run, Watched Watched)> Runs()
    {
        foreach (var agent in modules.All)
        {
            if (agent.Loaded is { IsDebugged: false } run)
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

        public GrantedFiles Granted { get; set; } = confinement?.Files ?? GrantedFiles.None;

        public GrantedFiles LastSeen { get; set; } = GrantedFiles.None;
    }
}
