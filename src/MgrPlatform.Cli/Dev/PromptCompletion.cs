using MgrPlatform.CephTool.Clusters;
using MgrPlatform.DevHost;

namespace MgrPlatform.Cli.Dev;

/// <summary>What Tab offers at the prompt of a dev cluster: the cluster's commands, the prompt's own, daemons and hosts.</summary>
internal sealed class PromptCompletion(LocalCluster cluster)
{
    private static readonly TimeSpan MonitorTimeout = TimeSpan.FromSeconds(5);

    private IEnumerable<string> Daemons => [.. cluster.Monitors.Names, .. cluster.Managers.Names, .. cluster.Storage.Names];

    public async Task<IEnumerable<string>> CandidatesAsync(string[] words, CancellationToken cancellationToken)
    {
        IEnumerable<string> own = words switch
        {
            [_] => DevConsole.BuiltIn,
            ["start" or "stop", _] => ["host", .. Daemons],
            ["latency" or "counter", _] => cluster.Storage.Names,
            _ => [],
        };
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(MonitorTimeout);
        try
        {
            return words is ["start" or "stop", var type, _]
                ? await ReadBucketsAsync(type, timeout.Token)
                : own.Concat(CephCompletion.Candidates(await cluster.Admin.ReadCommandsAsync(timeout.Token), [.. words]));
        }
        catch (Exception error) when (error is OperationCanceledException or CommandLineException or Client.ClientException)
        {
            return own; // The user may have stopped the monitors.
        }
    }

    private async Task<IEnumerable<string>> ReadBucketsAsync(string type, CancellationToken cancellationToken)
    {
        using var tree = await cluster.Admin.ReadAsync("osd tree", cancellationToken);
        var buckets = tree.RootElement.GetProperty("nodes").EnumerateArray().Where(node => node.GetProperty("type").ValueEquals(type));
        return [.. buckets.Select(static node => node.GetProperty("name").GetString()!)];
    }
}
