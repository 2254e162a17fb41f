using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Messenger;

public sealed partial class PeerConnection
{
    private static partial class Log
    {
        [LoggerMessage(
            EventId = 1007,
            Level = LogLevel.Error,
            Message = "Internal error while closing the connection with {Target}")]
        internal static partial void HandlerFailed(ILogger logger, EntityAddressVector target, Exception error);
    }
}
