using Microsoft.Extensions.Logging;

namespace MgrPlatform.Messenger;

public sealed partial class MessengerEndpoint
{
    private static partial class Log
    {
        [LoggerMessage(
            EventId = 1201,
            Level = LogLevel.Warning,
            Message = "Timed out closing {Count} connections at shutdown: their handlers are still running")]
        internal static partial void StoppedLate(ILogger logger, int count);

        [LoggerMessage(EventId = 1004, Level = LogLevel.Critical, Message = "Internal error: a background task of the messenger failed")]
        internal static partial void TaskFailed(ILogger logger, Exception error);
    }
}
