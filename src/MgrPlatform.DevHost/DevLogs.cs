using System.Collections.Concurrent;
using MgrPlatform.Logging;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevHost;

/// <summary>The log of each daemon of a dev cluster. A restarted daemon gets the same log.</summary>
public sealed class DevLogs(DevDirectory directory, LogLevel level) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<(LoggerFactory Loggers, LogFile File)>> _logs = new(StringComparer.Ordinal);

    /// <param name="filter">Null for what the cluster was started with.</param>
    public LoggerFactory Open(string name, Func<LogFile, ILoggerProvider> provide, LoggerFilterOptions? filter = null) =>
        _logs.GetOrAdd(name, new Lazy<(LoggerFactory, LogFile)>(() =>
        {
            var file = new LogFile(directory.LogFile(name));
            return (new LoggerFactory([provide(file)], filter ?? new LoggerFilterOptions { MinLevel = level }), file);
        })).Value.Loggers;

    public async ValueTask DisposeAsync()
    {
        foreach (var log in _logs.Values)
        {
            log.Value.Loggers.Dispose();
            await log.Value.File.DisposeAsync();
        }
    }
}
