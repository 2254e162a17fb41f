using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules;

public sealed partial class ModuleHost
{
    private static partial class Log
    {
        [LoggerMessage(
            EventId = 4033,
            Level = LogLevel.Information, // Mostly of another manager, and nobody has anything to do about it.
            Message = "Killed {Count} processes left behind by a manager that did not shut down cleanly ({Folder})")]
        internal static partial void LeftoversRemoved(ILogger logger, string folder, int count);
    }
}
