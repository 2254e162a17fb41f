using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Messages.Commands;

namespace MgrPlatform.Monitor.Daemon;

public sealed partial class MonitorDaemon
{
    /// <summary>
    /// Runs a <c>ceph tell mon.a …</c> command without authentication, which would need a quorum. Returns null if the monitor exits
    /// first.
    /// </summary>
    /// <param name="command">The command as JSON, such as <c>{"prefix": "mon_status"}</c>.</param>
    public async Task<MCommandReply?> AskAsync(string command, CancellationToken cancellationToken)
    {
        var reply = new TaskCompletionSource<MCommandReply>(TaskCreationOptions.RunContinuationsAsynchronously);
        await _connections.PostAsync(new MonitorInput.Asked(command, reply.SetResult));
        await Task.WhenAny(reply.Task, _loop).WaitAsync(cancellationToken);
        return reply.Task.IsCompletedSuccessfully ? await reply.Task : null;
    }
}
