using MgrPlatform.Configuration;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Hosting;

public sealed partial class ManagerDaemon
{
    internal static partial class Log
    {
        [LoggerMessage(
            EventId = 3001,
            Level = LogLevel.Information,
            Message = "mgr.{Name} started as a standby in cluster {Fsid} ({Version})")]
        internal static partial void StandsBy(ILogger logger, string name, Guid fsid, string version);

        [LoggerMessage(EventId = 3002, Level = LogLevel.Information, Message = "mgr.{Name} is becoming active")]
        internal static partial void Starting(ILogger logger, string name);

        [LoggerMessage(EventId = 3003, Level = LogLevel.Information, Message = "mgr.{Name} is active and available")]
        internal static partial void Available(ILogger logger, string name);

        [LoggerMessage(EventId = 3004, Level = LogLevel.Warning, Message = "mgr.{Name} is no longer active: {Reason}")]
        internal static partial void Stopping(ILogger logger, string name, string reason);

        [LoggerMessage(
            EventId = 3006,
            Level = LogLevel.Information,
            Message = "mgr.{Name} is ready for failover; warm modules: {Warm}")]
        internal static partial void Ready(ILogger logger, string name, int warm);

        internal static void Notice(ILogger logger, ConfigNotice notice) =>
            SettingIgnored(logger, notice.IsWarning ? LogLevel.Warning : LogLevel.Information, notice.Text);

        [LoggerMessage(EventId = 3390, Message = "{Notice}")]
        internal static partial void SettingIgnored(ILogger logger, LogLevel level, string notice);

        [LoggerMessage(
            EventId = 3391,
            Level = LogLevel.Warning,
            Message = "Running without an admin socket, because this user cannot create {Path}; set admin_socket to another path")]
        internal static partial void AdminSocketDenied(ILogger logger, string path);

        [LoggerMessage(EventId = 3321, Level = LogLevel.Warning, Message = "{Caution}")]
        internal static partial void ReleaseUnknown(ILogger logger, string caution);

        [LoggerMessage(
            EventId = 3007,
            Level = LogLevel.Warning,
            Message = "Plugin directory {Path} does not exist; it will be scanned once it is created")]
        internal static partial void PluginPathMissing(ILogger logger, string path);

        [LoggerMessage(
            EventId = 3008,
            Level = LogLevel.Error,
            Message = "mgr.{Name} stops sending beacons, so that the monitors do not make it active: {Problem}")]
        internal static partial void BeaconsStopped(ILogger logger, string name, string problem);

        [LoggerMessage(EventId = 3009, Level = LogLevel.Information, Message = "mgr.{Name} can decode all maps again and resumes beacons")]
        internal static partial void BeaconsResumed(ILogger logger, string name);

        /// <summary>Logs a failure before the manager's owner sees it, because the owner may then close the log.</summary>
        internal static async Task OnFailureAsync(ILogger logger, string name, Task running)
        {
            try
            {
                await running;
            }
            catch (Exception error)
            {
                Failed(logger, name, error);
                throw;
            }
        }

        [LoggerMessage(EventId = 3010, Level = LogLevel.Critical, Message = "mgr.{Name} failed")]
        internal static partial void Failed(ILogger logger, string name, Exception error);

        [LoggerMessage(EventId = 3005, Level = LogLevel.Information, Message = "mgr.{Name} is a standby again")]
        internal static partial void Stopped(ILogger logger, string name);
    }
}
