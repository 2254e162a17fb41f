using System.Net;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Messenger.Listening;

internal sealed partial class Acceptor
{
    private static partial class Log
    {
        [LoggerMessage(
            EventId = 1101,
            Level = LogLevel.Warning,
            Message = "Cannot accept connections on {Address} ({Count} since the last such message)")]
        internal static partial void AcceptFailed(ILogger logger, EndPoint address, int count, Exception error);

        [LoggerMessage(EventId = 1103, Level = LogLevel.Error, Message = "Internal error while authenticating a client on {Address}")]
        internal static partial void NoAuthenticator(ILogger logger, EndPoint address, Exception error);

        [LoggerMessage(
            EventId = 1102,
            Level = LogLevel.Warning,
            Message = "Closed {Count} connections on {Address}: too many unauthenticated connections")]
        internal static partial void CrowdedOut(ILogger logger, EndPoint address, int count);
    }
}
