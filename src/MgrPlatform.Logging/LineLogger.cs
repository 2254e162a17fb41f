using MgrPlatform.Commands;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Logging;

/// <summary>Passes each message's level, short category, text and exception to a callback.</summary>
public sealed class LineLogger(string category, Action<LogLevel, string, string, Exception?> write) : ILogger
{
    private readonly string _category = category[(category.LastIndexOf('.') + 1)..];

    /// <summary>The message and its exception, safe to write to a log file.</summary>
    public static string Entry(string message, Exception? error) =>
        ControlCharacters.ReplaceForLog(error is null ? message : $"{message}\n{error}");

    /// <summary>A module can log at the critical level too, but not with an exception object.</summary>
    public static bool IsFatal(LogLevel level, Exception? error) => level == LogLevel.Critical && error is not null;

    /// <summary>Puts the category before a message. A module's lines already begin with theirs, which is the module's name.</summary>
    public static string WithCategory(string category, string message) =>
        message.StartsWith($"{category}: ", StringComparison.Ordinal) ? message : $"{category}: {message}";

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            write(logLevel, _category, formatter(state, exception), exception);
        }
    }
}
