using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary>Inspects a disabled module for a command that needs its declarations before the host's loop has reached it.</summary>
internal sealed class EarlyInspection(ModuleCommandTable commands, HostSignals signals)
{
    /// <inheritdoc cref="ModuleDescriber.DescribeAsync"/>
    public async Task<string?> DescribeAsync(ModuleAgent agent, bool isUrgent, CancellationToken cancellationToken)
    {
        var problem = await agent.Describer.DescribeAsync(isUrgent, cancellationToken);

        // The loop now skips the module, so nothing else would publish its commands and options.
        commands.OfferCommands([agent]);
        signals.RequestReport();
        return problem;
    }
}
