using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Daemons;

/// <summary>Hands on level, the category's last word, text and exception of each message.</summary>
internal sealed class LineLogger(string category, Action<LogLevel, string, string, Exception?> write) : ILogger
{
    private readonly string _category = category[(category.LastIndexOf('.') + 1)..];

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
