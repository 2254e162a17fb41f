using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Messages.Commands;

namespace MgrPlatform.Monitor.Daemon;

public sealed partial class MonitorDaemon
{
    /// <summary>
    /// Asks this monitor itself, as <c>ceph tell mon.a …</c> does, but past the login, which needs a quorum. Null when it ends instead.
    /// </summary>
    /// <param name="command">As JSON: <c>{"prefix": "mon_status"}</c>.</param>
    public async Task<MCommandReply?> AskAsync(string command, CancellationToken cancellationToken)
    {
        var reply = new TaskCompletionSource<MCommandReply>(TaskCreationOptions.RunContinuationsAsynchronously);
        await _connections.PostAsync(new MonitorInput.Asked(command, reply.SetResult));
        await Task.WhenAny(reply.Task, _loop).WaitAsync(cancellationToken);
        return reply.Task.IsCompletedSuccessfully ? await reply.Task : null;
    }
}
