using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>Balances OSDs by bytes, with upmaps.</summary>
public sealed partial class RebalanceModule : MgrModule
{
    [ModuleCommand("rebalance plan", Permission = "r", Description = "Show how much usable space balancing would gain")]
    public async Task<object> PlanAsync(
        CommandContext context,
        [Argument(Name = "class")] string? deviceClass = null,
        string? pool = null,
        string? maxBytes = null,
        bool commands = false,
        CancellationToken cancellationToken = default)
    {
        var options = await PlanInput.ReadOptionsAsync(Host, cancellationToken);
        options = options with { DeviceClass = deviceClass, Pool = pool, MaxBytes = ByteSize.Parse(maxBytes) };
        var report = await PlanReport.CreateAsync(Host, options, cancellationToken);
        if (commands)
        {
            var advice = report.Commands.Count > 0 ? "\n\nRun 'ceph balancer off' first, or Ceph's balancer moves the data back." : "";
            var lines = string.Concat(report.Commands.Select(static line => line + "\n"));
            return CommandReply.Success(lines, PlanText.Format(report) + advice);
        }

        return context.WantsData ? report : PlanText.Format(report) + "\n";
    }
}
