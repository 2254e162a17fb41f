using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Server;

public sealed partial class DaemonServer
{
    private static partial class Log
    {
        [LoggerMessage(EventId = 3201, Level = LogLevel.Information, Message = "{Daemon} opened a session")]
        internal static partial void Opened(ILogger logger, string daemon);

        [LoggerMessage(
            EventId = 3202,
            Level = LogLevel.Warning,
            Message = "Rejected a report and closed its connection: {Reason}")]
        internal static partial void Refused(ILogger logger, string reason);

        [LoggerMessage(
            EventId = 3203,
            Level = LogLevel.Warning,
            Message = "Protocol error from {Peer}; closing the connection: {Reason}")]
        internal static partial void WireError(ILogger logger, string peer, string reason);

        [LoggerMessage(
            EventId = 3204,
            Level = LogLevel.Warning,
            Message = "{Peer} sent too many concurrent commands; replying with EAGAIN")]
        internal static partial void TooManyCommands(ILogger logger, string peer);

        [LoggerMessage(EventId = 3205, Level = LogLevel.Error, Message = "Internal error in command '{Prefix}' from {Peer}")]
        internal static partial void CommandFailed(ILogger logger, string prefix, string peer, Exception error);

        [LoggerMessage(EventId = 3206, Level = LogLevel.Debug, Message = "{Peer}: {Prefix} = {Code} in {Milliseconds} ms")]
        internal static partial void Replied(ILogger logger, string peer, string prefix, int code, double milliseconds);

        [LoggerMessage(EventId = 3207, Level = LogLevel.Trace, Message = "Received {Message} from {Peer}")]
        internal static partial void Received(ILogger logger, string peer, string message);
    }
}
