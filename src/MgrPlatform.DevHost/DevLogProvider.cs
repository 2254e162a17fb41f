using System.Globalization;
using MgrPlatform.Logging;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevHost;

/// <summary>Writes every line to the log file and passes its level, category and text to the terminal's filter.</summary>
public sealed class DevLogProvider(LogFile file, TimeProvider time, Action<LogLevel, string, string> toTerminal) : ILoggerProvider
{
    public ILogger CreateLogger(string categoryName) => new LineLogger(categoryName, Write);

    public void Dispose()
    {
        // The code that opened the file owns it, because it must outlive every logger.
    }

    private void Write(LogLevel level, string category, string message, Exception? error)
    {
        var now = time.GetLocalNow().ToString("yyyy-MM-dd'T'HH:mm:ss.fffzz00", CultureInfo.InvariantCulture);
        var line = $"{now} {Short(level)} {LineLogger.Entry(LineLogger.WithCategory(category, message), error)}";
        file.Write(line, LineLogger.IsFatal(level, error));
        toTerminal(level, category, error is null ? message : $"{message}: {error.Message}");
    }

    private static string Short(LogLevel level) => level switch
    {
        LogLevel.Trace or LogLevel.Debug => "debug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warning",
        _ => "error",
    };
}
