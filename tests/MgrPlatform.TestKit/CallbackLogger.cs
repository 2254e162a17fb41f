using Microsoft.Extensions.Logging;

namespace MgrPlatform.TestKit;

/// <summary>Hands each line of every category to a test, on the thread that logs it and before that thread goes on.</summary>
public sealed class CallbackLogger : ILoggerFactory, ILogger
{
    public Action<EventId, string>? Logged { get; set; }

    public LogLevel Lowest { get; init; } = LogLevel.Trace;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            Logged?.Invoke(eventId, formatter(state, exception));
        }
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel >= Lowest;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose() => Logged = null;
}
