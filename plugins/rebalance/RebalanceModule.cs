using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>Balances OSDs by bytes, with upmaps.</summary>
public sealed partial class RebalanceModule : MgrModule
{
    [ModuleCommand("rebalance plan", Permission = "r", Description = "Show how much usable space balancing would gain")]
    public async Task<object> PlanAsync(
        CommandContext context,
        [Argument(Name = "class", Description = ArgumentTexts.Class, Example = "hdd")] string? deviceClass = null,
        [Argument(Description = ArgumentTexts.Pool, Example = "rbd")] string? pool = null,
        [Argument(Description = ArgumentTexts.MaxBytes, Example = "500G")] string? maxBytes = null,
        [Argument(Description = ArgumentTexts.Commands)] bool commands = false,
        [Argument(Description = ArgumentTexts.Reverse)] bool reverse = false,
        [Argument(Description = ArgumentTexts.AllowEstimates)] bool allowEstimates = false,
        [Argument(Description = ArgumentTexts.IgnoreWeights)] bool ignoreWeights = false,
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
