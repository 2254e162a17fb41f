using MgrPlatform.Messenger;

namespace MgrPlatform.Client.Daemons;

/// <summary>The connection to a daemon failed before its reply arrived.</summary>
internal sealed class DaemonGoneException(CloseReason reason) : Exception(reason.Text)
{
    public CloseReason Reason => reason;
}
