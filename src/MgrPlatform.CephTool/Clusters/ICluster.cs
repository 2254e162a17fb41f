using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>A cluster that takes commands.</summary>
internal interface ICluster : IAsyncDisposable
{
    /// <summary>Whether all monitors run 18.2 or later, where Ceph's CLI formats usage text differently.</summary>
    bool IsReefOrNewer { get; }

    /// <param name="target">Of the kinds in <see cref="TargetedCommand"/>.</param>
    /// <param name="input">What <c>-i</c> gives.</param>
    /// <returns>The daemon's answer, or a failure that says why there is none.</returns>
    Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken);

    /// <summary>Whether a monitor lives, in quorum or not.</summary>
    /// <returns>Its JSON as output.</returns>
    Task<CommandResult> PingAsync(string monitor, CancellationToken cancellationToken);

    /// <summary>Hands over each line of the cluster log, as Ceph's CLI prints it, until it is cancelled.</summary>
    /// <param name="level"><c>info</c> and the other levels of <see cref="Words.WatchArguments.Level"/>.</param>
    /// <param name="print">The channel and the line.</param>
    Task WatchAsync(string level, Action<string, string> print, CancellationToken cancellationToken);
}
