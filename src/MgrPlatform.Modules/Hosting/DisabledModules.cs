using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Hosting;

/// <summary>Loads the modules that are not enabled briefly, so that the cluster knows their options and commands.</summary>
internal sealed class DisabledModules(HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands, HostSignals signals)
{
    private Task _describing = Task.CompletedTask;
    private Task _describingCeph = Task.CompletedTask;
    private Task _verifying = Task.CompletedTask; // No command waits for it, because the stored declarations are in use meanwhile.

    public bool AreDescribed =>
        !env.Options.DescribesDisabled || (_describing.IsCompleted && !Candidates.Any(static agent => agent.IsUnknown));

    /// <summary>The commands of all modules that were written for ceph-mgr are listed, at least those of an earlier version.</summary>
    public bool AreCephCommandsKnown =>
        !env.Options.DescribesDisabled || (!Candidates.Any(IsNewCephModule) && _describingCeph.IsCompleted);

    public Task WhenIdle => Task.WhenAll(_describing, _verifying);

    /// <summary>A tool that names a working copy is about to load it.</summary>
    private IEnumerable<ModuleAgent> Candidates => modules.All.Where(static agent => agent.Plugin?.Origin != PluginOrigin.WorkingCopy);

    /// <summary>Starts only when no enabled module is starting, because those have priority.</summary>
    public void Step()
    {
        if (env.Options.DescribesDisabled && _describing.IsCompleted
            && !modules.All.Any(static agent => agent is { State: ModuleState.Starting, MayTakeLong: false }))
        {
            ModuleAgent[] unknown = [.. Candidates.Where(static agent => agent.IsUnknown)];
            if (unknown.Length > 0)
            {
                // The manager's start waits for Ceph's modules, so no other module may delay them.
                var cephModules = Array.FindAll(unknown, IsNewCephModule);
                _describing = cephModules.Length > 0 ? _describingCeph = DescribeAsync(cephModules) : DescribeAsync(unknown);
                _ = _describing.ContinueWith(_ => signals.SignalChange(), TaskScheduler.Default);
            }
            else if (_verifying.IsCompleted && Candidates.Any(static agent => agent.IsUnverified))
            {
                _verifying = DescribeAsync([.. Candidates.Where(static agent => agent.IsUnverified)]);
            }
        }
    }

    /// <summary>Directly after the first scan, a module that is not enabled has not reached the state Disabled yet.</summary>
    private bool IsNewCephModule(ModuleAgent agent) =>
        agent is { State: ModuleState.Discovered or ModuleState.Disabled, Description: null, Plugin.IsCephPlugin: true }
        && !env.Backend.EnabledModules.Contains(agent.Name);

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
