using Microsoft.Extensions.Logging;

namespace MgrPlatform.Messenger.Connections;

internal sealed partial class LinkWriter
{
    private static partial class Log
    {
        [LoggerMessage(EventId = 1008, Level = LogLevel.Error, Message = "Internal error while writing to {Remote}")]
        internal static partial void Failed(ILogger logger, string remote, Exception error);
    }
}
