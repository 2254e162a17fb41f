using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Hosting;

/// <summary>Loads the modules that are not enabled briefly, so that the cluster knows their options and commands.</summary>
internal sealed class DisabledModules(HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands, HostSignals signals)
{
    private Task _describing = Task.CompletedTask;
    private Task _verifying = Task.CompletedTask; // No command waits for it, because the stored declarations are in use meanwhile.

    public bool AreDescribed =>
        !env.Options.DescribesDisabled || (_describing.IsCompleted && !modules.All.Any(static agent => agent.IsUnknown));

    public Task WhenIdle => Task.WhenAll(_describing, _verifying);

    /// <summary>Starts only when no enabled module is starting, because those have priority.</summary>
    public void Step()
    {
        if (env.Options.DescribesDisabled && _describing.IsCompleted
            && !modules.All.Any(static agent => agent is { State: ModuleState.Starting, MayTakeLong: false }))
        {
            ModuleAgent[] unknown = [.. modules.All.Where(static agent => agent.IsUnknown)];
            if (unknown.Length > 0)
            {
                _describing = DescribeAsync(unknown);
                _ = _describing.ContinueWith(_ => signals.SignalChange(), TaskScheduler.Default);
            }
            else if (_verifying.IsCompleted && modules.All.Any(static agent => agent.IsUnverified))
            {
                _verifying = DescribeAsync([.. modules.All.Where(static agent => agent.IsUnverified)]);
            }
        }
    }

    /// <summary>Describes the modules sequentially and reports one change, so that the monitors get only one new list.</summary>
    private async Task DescribeAsync(ModuleAgent[] agents)
    {
        try
        {
            foreach (var agent in agents.Where(static agent => agent.IsUnknown || agent.IsUnverified))
            {
                await agent.Describer.DescribeAsync(isUrgent: false, signals.Stopping);
            }

            commands.OfferCommands(agents);
            signals.RequestReport();
        }
        catch (OperationCanceledException)
        {
            // The host stops.
        }
    }
}
