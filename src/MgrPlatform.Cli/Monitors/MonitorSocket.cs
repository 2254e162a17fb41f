using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Monitor.Daemon;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Monitors;

/// <summary>
/// A monitor's admin socket. <c>ceph daemon DIR/mon.asok mon_status</c> also works without a quorum, when clients cannot
/// authenticate.
/// </summary>
internal static class MonitorSocket
{
    private static readonly Action<ILogger, string, Exception?> Complain = LoggerMessage.Define<string>(
        LogLevel.Warning, new EventId(2007, "NoSocket"), "Cannot create the admin socket; the monitor runs without it: {Reason}");

    /// <summary>Returns null if the socket cannot be created. The monitor then runs without it.</summary>
    public static AdminSocketServer? Start(string path, MonitorDaemon monitor, ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger<AdminSocketServer>();
        var socket = new AdminSocketServer(
            new AdminSocketOptions { Path = path, CephVersion = () => monitor.CephVersion, FindRefusal = ModuleProcesses.FindRefusal },
            static () => CommandCatalog.MonitorTell.Table,
            (request, stopping) => AskAsync(monitor, request, stopping),
            logger);
        try
        {
            socket.Start();
            return socket;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or System.Net.Sockets.SocketException)
        {
            Complain(logger, error.Message, null);
            return null;
        }
    }

    private static async Task<CommandResult> AskAsync(MonitorDaemon monitor, CommandRequest request, CancellationToken stopping) =>
        await monitor.AskAsync(request.Command.ToJsonString(), stopping) is { } reply
            ? new CommandResult(reply.Result, reply.Data, reply.Status)
            : CommandResult.Failure(Errno.TryAgain, "the monitor has shut down");
}
