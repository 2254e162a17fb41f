using System.Globalization;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Logging;

/// <summary>A daemon's log. It writes one line per message to its file, or to stderr if it has none.</summary>
/// <param name="stderr">Where lines go without a file; the process's own if it is left out.</param>
public sealed class DaemonLogProvider(LogFile? file, TimeProvider time, TextWriter? stderr = null) : ILoggerProvider
{
    private readonly Lock _lock = new();
    private readonly TextWriter _stderr = stderr ?? Console.Error;
    private long _missing;

    public ILogger CreateLogger(string categoryName) => new LineLogger(categoryName, Write);

    public void Dispose()
    {
        // The code that opened the file owns it, because it must outlive every logger.
    }

    private void Write(LogLevel level, string category, string message, Exception? error)
    {
        var now = time.GetLocalNow().ToString("yyyy-MM-dd'T'HH:mm:ss.fffzz00", CultureInfo.InvariantCulture);
        var line = $"{now} {level.ToString().ToLowerInvariant()} {LineLogger.Entry(LineLogger.WithCategory(category, message), error)}";
        if (file is not null)
        {
            file.Write(line, LineLogger.IsFatal(level, error));
            return;
        }

        lock (_lock)
        {
            try
            {
                if (_missing > 0)
                {
                    _stderr.WriteLine($"({_missing} lines were dropped because they could not be written)");
                    _missing = 0;
                }

                _stderr.WriteLine(line);
            }
            catch (IOException)
            {
                _missing++; // stderr may be a file on a full disk, which must not stop the daemon.
            }
        }
    }
}
