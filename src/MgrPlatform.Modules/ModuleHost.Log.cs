using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules;

public sealed partial class ModuleHost
{
    private static partial class Log
    {
        [LoggerMessage(
            EventId = 4034,
            Level = LogLevel.Information,
            Message = "The cluster wants module {Plugin}, which no plugin path has; it does not run here")]
        internal static partial void PluginMissing(ILogger logger, string plugin);

        [LoggerMessage(
            EventId = 4033,
            Level = LogLevel.Warning,
            Message = "{Folder} is of a manager that was killed: ended {Count} of its children")]
        internal static partial void LeftoversRemoved(ILogger logger, string folder, int count);
    }
}
