using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

internal sealed partial class ActiveTerm
{
    private static partial class Log
    {
        [LoggerMessage(EventId = 3301, Level = LogLevel.Information, Message = "Listening on {Addresses}")]
        internal static partial void Serving(ILogger logger, string addresses);

        [LoggerMessage(
            EventId = 3302,
            Level = LogLevel.Warning,
            Message = "Not all initial maps arrived within {Seconds} s; starting modules without them")]
        internal static partial void MapsLate(ILogger logger, double seconds);

        [LoggerMessage(
            EventId = 3304,
            Level = LogLevel.Information,
            Message = "Removing {Daemon}: no report within mgr_service_beacon_grace")]
        internal static partial void ServiceSilent(ILogger logger, string daemon);

        [LoggerMessage(
            EventId = 3305,
            Level = LogLevel.Information,
            Message = "Removing {Count} {Type} daemons that are no longer in the cluster maps")]
        internal static partial void Culled(ILogger logger, int count, string type);
    }
}
