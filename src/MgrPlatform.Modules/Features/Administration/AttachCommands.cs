using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary><c>module attach</c> and <c>module detach</c>: a run that its author starts by hand, for example under a debugger.</summary>
internal sealed class AttachCommands(HostEnvironment env, ModuleDirectory modules) : IHostFeature
{
    private static readonly TimeSpan PrepareTimeout = TimeSpan.FromSeconds(30);

    public void Register(FeatureRegistry registry)
    {
        registry.AddCommands("module attach", (request, token) => AttachAsync(modules.NamedBy(request), token));
        registry.AddCommands("module detach", (request, token) => DetachAsync(modules.NamedBy(request), token));
    }

    private async Task<CommandResult> AttachAsync(ModuleAgent agent, CancellationToken cancellationToken)
    {
        var name = agent.Name;
        if (!env.Backend.EnabledModules.Contains(name))
        {
            return CommandResult.Failure(Errno.TryAgain, $"module '{name}' is not enabled; run '{env.EnableCommand(name)}' first");
        }

        if (agent.Plugin is { IsInHost: true, Language: PluginLanguage.DotNet })
        {
            return CommandResult.Failure(
                Errno.NotSupported, $"module '{name}' runs inside the manager; set \"isolation\": \"child\" in plugin.json to debug it");
        }

        string? problem;
        try
        {
            problem = await agent.RequestAsync(new ModuleInput.Attach(), cancellationToken)
                .WaitAsync(PrepareTimeout, env.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return CommandResult.Failure(
                Errno.TryAgain,
                $"module '{name}' is not ready to be attached yet; repeat this command, or cancel it with 'ceph module detach {name}'");
        }

        if (problem is not null || agent.AttachLine is not { } line)
        {
            return CommandResult.Failure(Errno.TryAgain, $"cannot attach module '{name}': {problem ?? "it was cancelled"}");
        }

        return CommandResult.Success($"{line}\n", $"run this command line within 15 minutes, or cancel with 'ceph module detach {name}'");
    }

    private static async Task<CommandResult> DetachAsync(ModuleAgent agent, CancellationToken cancellationToken)
    {
        var wasWaiting = agent.IsAttaching;
        await agent.RequestAsync(new ModuleInput.Detach(), cancellationToken);
        if (agent.Current is not { IsAttached: true })
        {
            return CommandResult.Success(
                wasWaiting ? $"module '{agent.Name}' is no longer waiting for a runner\n" : $"module '{agent.Name}' is not attached\n");
        }

        return await agent.ReloadAsync(cancellationToken) is { } problem
            ? CommandResult.Failure(Errno.Invalid, $"module '{agent.Name}' stays attached, because it failed to load: {problem}")
            : CommandResult.Success($"module '{agent.Name}' is detached and runs normally again\n");
    }
}
