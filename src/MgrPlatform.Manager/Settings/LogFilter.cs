using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Settings;

/// <summary>Lets a manager's own verbosity, which may change while it runs, decide on each line.</summary>
public static class LogFilter
{
    public static LoggerFilterOptions Of(LogVerbosity verbosity) => new()
    {
        Rules = { new LoggerFilterRule(null, null, null, (_, category, level) => verbosity.Includes(category, level)) },
    };
}
