using Microsoft.Extensions.Logging;

namespace MgrPlatform.Commands.AdminSocket;

public sealed partial class AdminSocketServer
{
    private static partial class Log
    {
        [LoggerMessage(EventId = 4210, Level = LogLevel.Information, Message = "The admin socket is listening on {Path}")]
        internal static partial void Listening(ILogger logger, string path);

        [LoggerMessage(EventId = 4211, Level = LogLevel.Warning,
            Message = "A client of {Path} was refused: the limit of {Maximum} connections is reached")]
        internal static partial void TooMany(ILogger logger, string path, int maximum);

        [LoggerMessage(EventId = 4212, Level = LogLevel.Warning, Message = "Cannot accept a connection on {Path}; retrying")]
        internal static partial void AcceptFailed(ILogger logger, string path, Exception error);

        [LoggerMessage(EventId = 4213, Level = LogLevel.Warning,
            Message = "{Count} commands at {Path} did not finish in time and were cancelled")]
        internal static partial void StopOverdue(ILogger logger, string path, int count);

        [LoggerMessage(EventId = 4214, Level = LogLevel.Error, Message = "Internal error while serving a client of {Path}")]
        internal static partial void ConnectionFailed(ILogger logger, string path, Exception error);
    }
}
