using Microsoft.Extensions.Logging;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>Refuses unwanted clients, and logs the refusals at a limited rate.</summary>
internal sealed partial class AdminSocketGuard(AdminSocketOptions options, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private long? _lastReport;

    /// <summary>
    /// Returns why a client is refused, or null. Call it as soon as the client has connected, while its process still exists.
    /// </summary>
    public string? FindRefusal(AdminSocketPeer peer) => options.FindRefusal?.Invoke(peer);

    public CommandResult Refuse(AdminSocketPeer peer, string reason)
    {
        if (IsReportDue())
        {
            Refused(logger, options.Path, peer.ProcessId, reason);
            options.OnRefused?.Invoke(peer, reason);
        }

        return CommandResult.Failure(
            Errno.AccessDenied, $"access denied: {reason}; a module must send commands through its SDK, within its capabilities");
    }

    [LoggerMessage(EventId = 4215, Level = LogLevel.Warning, Message = "{Path} refused process {ProcessId}: {Reason}")]
    private static partial void Refused(ILogger logger, string path, int processId, string reason);

    private bool IsReportDue()
    {
        lock (_lock)
        {
            var isDue = _lastReport is not { } last || time.GetElapsedTime(last) >= ReportInterval;
            _lastReport = isDue ? time.GetTimestamp() : _lastReport;
            return isDue;
        }
    }
}
