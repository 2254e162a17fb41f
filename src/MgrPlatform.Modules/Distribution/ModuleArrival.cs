using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Distribution;

/// <summary>Waits until a new module can be used, so that the next line of a script may be one of its commands.</summary>
internal sealed class ModuleArrival(HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <returns>The module's status at that point, or when the wait times out.</returns>
    public async Task<ModuleStatus?> WaitAsync(string module, CancellationToken cancellationToken)
    {
        for (var end = env.Clock() + WaitTimeout; ; await Task.Delay(PollInterval, env.Time, cancellationToken))
        {
            var status = modules.Find(module)?.Status();
            if (env.Clock() > end
                || status?.State is ModuleState.Failed or ModuleState.Backoff or ModuleState.Unsupported
                || (status?.State == ModuleState.Running && !IsMigrating(module) && await IsAnnouncedAsync(module, cancellationToken)))
            {
                return status;
            }
        }
    }

    /// <summary>This includes the load that follows the migration step, because that load can still fail.</summary>
    public bool IsMigrating(string module) => modules.Find(module) is { Plugin: { Manifest.StoreVersion: > 1 } plugin } agent
        && (StoreChange.Of(env.Backend.Store, plugin).IsPending || agent.Current?.Phase is RunPhase.Migrating or RunPhase.Superseded);

    /// <summary>Tools look commands up with the monitors, which learn them a moment later.</summary>
    private async Task<bool> IsAnnouncedAsync(string module, CancellationToken cancellationToken)
    {
        var reply = await env.Backend.SendCommandAsync(
            new CommandTarget("mon", ""), new JsonObject { ["prefix"] = CommandDescriptions.Prefix }, default, cancellationToken);
        if (!reply.IsSuccess)
        {
            return false;
        }

        using var described = JsonDocument.Parse(reply.Output);
        var known = CommandDescriptions.FromJson(described.RootElement).Table;
        return commands.Table.Entries.All(entry => entry.Owner != module || known.Find(entry.Prefix) is not null);
    }
}
