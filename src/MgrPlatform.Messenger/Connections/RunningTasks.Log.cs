using Microsoft.Extensions.Logging;

namespace MgrPlatform.Messenger.Connections;

internal sealed partial class RunningTasks
{
    private static partial class Log
    {
        [LoggerMessage(EventId = 1004, Level = LogLevel.Critical, Message = "Internal error: a messenger task failed")]
        internal static partial void Failed(ILogger logger, Exception error);
    }
}
