using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Targets;

/// <summary>A connection to a cluster, through which commands are sent.</summary>
internal interface ICluster : IAsyncDisposable
{
    /// <summary>Whether all monitors run 18.2 or later, where Ceph's CLI formats usage text differently.</summary>
    bool IsReefOrNewer { get; }

    /// <summary>False for Ceph's monitors before 17, in whose descriptions every argument is positional.</summary>
    bool DescribesNamedArguments { get; }

    string Fsid { get; }

    /// <param name="target">A target as described in <see cref="TargetedCommand"/>.</param>
    /// <param name="input">The content of the <c>-i</c> file.</param>
    /// <returns>The daemon's reply, or a failure that explains why there is none.</returns>
    Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken);

    /// <summary>Pings a monitor, which responds whether or not it is in quorum.</summary>
    /// <returns>A result whose output is the monitor's JSON status.</returns>
    Task<CommandResult> PingAsync(string monitor, CancellationToken cancellationToken);

    /// <summary>Follows the cluster log until cancelled. Each line is formatted as in Ceph's CLI.</summary>
    /// <param name="level">The lowest level to show; see <see cref="Words.WatchArguments.Level"/>.</param>
    /// <param name="print">Called with the channel and the line of each entry.</param>
    Task WatchAsync(string level, Action<string, string> print, CancellationToken cancellationToken);
}
