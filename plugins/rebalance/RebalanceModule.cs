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
        bool reverse = false,
        bool allowEstimates = false,
        bool ignoreWeights = false,
        CancellationToken cancellationToken = default)
    {
        var model = await Host.GetPlacementModelAsync(cancellationToken);
        var options = await PlanInput.ReadOptionsAsync(Host, model, cancellationToken);
        options = options with
        {
            DeviceClass = deviceClass,
            Pool = pool,
            MaxBytes = ByteSize.Parse(maxBytes),
            IgnoresWeights = ignoreWeights,
        };
        var printing = new PrintedCommands(commands, reverse, allowEstimates);
        var report = await PlanReport.CreateAsync(Host, model, options, printing, cancellationToken);
        if (printing.IsWanted)
        {
            return PrintedCommands.Reply(report.Commands, PlanText.Format(report));
        }

        return context.WantsData ? report : PlanText.Format(report) + "\n";
    }
}
