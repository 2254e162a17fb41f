using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Threading.Channels;
using MgrPlatform.Modules.Accounts;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Services;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Holds the processes of modules to their limits.</summary>
internal sealed class ModuleWatchdog(HostContext context)
{
    /// <summary>Reads what every child uses, and ends those that are over a limit or silent.</summary>
    public void Watch(IEnumerable<ModuleAgent> agents, TimeSpan now, TimeSpan elapsed)
    {
        foreach (var agent in agents)
        {
            var run = agent.Loaded;
            var usage = run?.Runner.Usage;
            agent.Account.Update(usage, elapsed, now);
            EndGreedyCandidates(agent);
            if (run is null)
            {
                continue;
            }

            var mib = run.Limits.MemoryMib;
            var limit = (long)mib << 20;
            if (usage is { } used && used.ResidentBytes > limit && !run.Runner.IsShared)
            {
                agent.Fault(
                    run.Number,
                    $"it used {used.ResidentBytes >> 20} MiB of memory; "
                        + $"its limit is {mib} MiB (limits.memory_mib; 'ceph config set mgr mgr/{agent.Name}/memory_mib N' raises it)");
            }
            else if (run.FindFault(context.Options) is { } fault)
            {
                agent.Fault(run.Number, fault);
            }
        }
    }

    /// <summary>A run that is still coming up has no place in the machine yet: its end is the failure of its start.</summary>
    private void EndGreedyCandidates(ModuleAgent agent)
    {
        var limit = (long)(agent.Plugin is { } plugin ? agent.LimitsOf(plugin, agent.Declarations).MemoryMib : int.MaxValue) << 20;
        foreach (var runner in context.Candidates(agent.Name))
        {
            if (runner is { IsShared: false, Usage: { } usage } && usage.ResidentBytes > limit)
            {
                runner.Kill(
                    $"it used {usage.ResidentBytes >> 20} MiB of memory while it was loading; "
                        + $"its limit is {limit >> 20} MiB (limits.memory_mib)");
            }
        }
    }
}
