using System.Globalization;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Logging;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Daemons;

/// <summary>A log in Ceph's format (time, thread, level, text), in the places that Ceph's options name.</summary>
internal sealed class CephLog(string program, TimeProvider time, TextWriter stderr, string journal = CephLog.JournalSocket)
    : ILoggerProvider, IAsyncDisposable
{
    public const string JournalSocket = "/run/systemd/journal/socket";

    private readonly Lock _lock = new();
    private Places _places = new("", false, true, false, "");
    private LogFile? _file;
    private Task _closing = Task.CompletedTask;

    /// <summary>Sends one journal record per line, so that text after a newline cannot become a journal field.</summary>
    public static bool TrySend(string socket, string fields, string text) =>
        text.Split('\n').All(part => Datagram.TrySend(socket, Encoding.UTF8.GetBytes($"{fields}\nMESSAGE={part}\n")));

    public ILogger CreateLogger(string categoryName) => new LineLogger(
        categoryName,
        (level, category, text, error) =>
            Write(level, LineLogger.WithCategory(category, error is null ? text : $"{text}\n{error}"), LineLogger.IsFatal(level, error)));

    public void Follow(ConfigSnapshot config)
    {
        var places = new Places(
            config.Get(ProcessKeys.LogToFile) ? config.Get(ProcessKeys.LogFile) : "",
            config.Get(ProcessKeys.LogToStderr),
            config.Get(ProcessKeys.ErrorsToStderr),
            config.Get(ProcessKeys.LogToJournal),
            config.Get(ProcessKeys.StderrPrefix));
        lock (_lock)
        {
            var hasMoved = places.File != _places.File;
            _places = places;
            if (hasMoved)
            {
                Open();
            }
        }
    }

    public void Reopen(string cause = "SIGHUP")
    {
        lock (_lock)
        {
            _file?.Reopen();
            if (_file is null)
            {
                Open();
            }

            Write(LogLevel.Information, $"received {cause}: reopened the log file");
        }
    }

    public void Write(LogLevel level, string text, bool isFatal = false)
    {
        text = ControlCharacters.ReplaceForLog(text);
        var (number, priority) = level switch
        {
            >= LogLevel.Error => (-1, 3),
            LogLevel.Warning => (0, 4),
            LogLevel.Information => (1, 6),
            LogLevel.Debug => (5, 7),
            _ => (20, 7),
        };
        var now = time.GetLocalNow();
        var line = string.Create(
            CultureInfo.InvariantCulture,
            $"{now:yyyy-MM-dd'T'HH:mm:ss.fffzz}{now.Offset:mm} {Environment.CurrentManagedThreadId:x12} {number,2} {text}");
        lock (_lock)
        {
            _file?.Write(line, isFatal);

            var isLost = (_places.Journal && !TrySend(journal, $"PRIORITY={priority}\nSYSLOG_IDENTIFIER={program}", text))
                || (_places.File.Length > 0 && _file is null);
            try
            {
                if (isLost || _places.Stderr || (_places.Errors && level >= LogLevel.Error))
                {
                    stderr.WriteLine(_places.Prefix + line);
                }
            }
            catch (IOException)
            {
                // A logging failure must not stop the daemon.
            }
        }
    }

    void IDisposable.Dispose()
    {
        // The file outlives the loggers.
    }

    public async ValueTask DisposeAsync()
    {
        await _closing;
        await (_file?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private void Open()
    {
        _closing = Task.WhenAll(_closing, _file?.DisposeAsync().AsTask() ?? Task.CompletedTask);
        _file = null;
        try
        {
            _file = _places.File.Length > 0 ? new LogFile(_places.File, stderr) { RotatesItself = false } : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            Write(LogLevel.Error, $"cannot open log_file, logging to stderr instead: {error.Message}");
        }
    }

    private sealed record Places(string File, bool Stderr, bool Errors, bool Journal, string Prefix);
}
