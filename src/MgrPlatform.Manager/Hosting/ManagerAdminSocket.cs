using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Runs.Processes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Hosting;

/// <summary>The admin socket of a manager, which refuses connections from modules.</summary>
internal static class ManagerAdminSocket
{
    /// <summary>If this user cannot create the socket, it logs a warning and returns a server that does not listen.</summary>
    public static AdminSocketServer Start(ManagerDaemon daemon, string path, TimeProvider time, ILoggerFactory loggers)
    {
        var options = new AdminSocketOptions
        {
            Path = path,
            CephVersion = () => daemon.Identity.CephVersion,
            FindRefusal = ModuleProcesses.FindRefusal,
            OnRefused = (peer, reason) =>
                daemon.Backend?.WriteClusterLog(new ClusterLogEntry("audit", "warning", $"from='{peer}': access denied: {reason}")),
        };
        var socket = new AdminSocketServer(
            options,
            () => ManagerTellCommands.With(daemon.Commands), // Clients check this first, and a standby must report that it is a standby.
            daemon.ExecuteAsync,
            loggers.CreateLogger<AdminSocketServer>(),
            time);
        try
        {
            socket.Start();
        }
        catch (UnauthorizedAccessException)
        {
            // Only the user ceph can write to /var/run/ceph.
            ManagerDaemon.Log.AdminSocketDenied(loggers.CreateLogger<ManagerDaemon>(), path);
        }

        return socket;
    }
}
