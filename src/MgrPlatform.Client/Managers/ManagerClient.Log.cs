using Microsoft.Extensions.Logging;

namespace MgrPlatform.Client.Managers;

public sealed partial class ManagerClient
{
    private static partial class Log
    {
        [LoggerMessage(EventId = 1601, Level = LogLevel.Information, Message = "Connected to mgr.{Manager}")]
        internal static partial void SessionOpened(ILogger logger, string manager);

        [LoggerMessage(EventId = 1602, Level = LogLevel.Information, Message = "Disconnected from the manager")]
        internal static partial void SessionLost(ILogger logger);

        [LoggerMessage(EventId = 1603, Level = LogLevel.Critical, Message = "Internal error: the manager client has stopped")]
        internal static partial void LoopFailed(ILogger logger, Exception error);
    }
}
