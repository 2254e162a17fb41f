using MgrPlatform.CephTool.Targets;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>Fetches the descriptions of arguments from the manager, because the monitors' command table has no field for them.</summary>
internal static class ManagerHelp
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the monitors' table unchanged if the filter selects no manager command, or if no manager replies.</summary>
    public static async Task<CommandTable> AddAsync(
        ICluster cluster, CommandTable table, IReadOnlyList<string> filter, CancellationToken cancellationToken)
    {
        if (filter.Count == 0 || !CommandHelp.Choose(table, filter).Any(static entry => entry.Flags.HasFlag(CommandFlags.Manager)))
        {
            return table;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        try
        {
            var described = await TargetDescriptions.GetTableAsync(cluster, TargetedCommand.Manager, limit.Token);
            return new CommandTable(described.Entries.Where(KnowsMore)).Or(table);
        }
        catch (Exception error) when (error is CommandLineException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return table;
        }
    }

    /// <summary>The monitors of Ceph 16.2 also cannot mark an argument as named.</summary>
    private static bool KnowsMore(CommandEntry entry) =>
        !entry.Declaration.ArgumentHelp.IsEmpty || entry.Signature.Arguments.Any(static argument => !argument.IsPositional);
}
