using System.Globalization;
using MgrPlatform.Configuration;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Settings;

/// <summary>
/// A manager's log level. It is the level from the command line until <c>debug_mgr</c> is set, or <c>debug_ms</c> for connections. The
/// loggers' filter checks it for each line. Thread-safe.
/// </summary>
public sealed class LogVerbosity
{
    private const string Manager = "debug_mgr";
    private const string Messenger = "debug_ms";
    private const string MessengerCategoryPrefix = "MgrPlatform.Messenger.";

    private readonly LogLevel _usual;
    private volatile LogLevel _manager;
    private volatile LogLevel _messenger;

    /// <param name="usual">The level used when none is configured.</param>
    public LogVerbosity(LogLevel usual) => _usual = _manager = _messenger = usual;

    /// <param name="category">The logger's; null for none.</param>
    public bool Includes(string? category, LogLevel level) =>
        level >= (category?.StartsWith(MessengerCategoryPrefix, StringComparison.Ordinal) == true ? _messenger : _manager);

    internal void Follow(ConfigSnapshot options)
    {
        _manager = Read(options, Manager) switch
        {
            null => _usual,
            < 1 => LogLevel.Warning,
            < 5 => LogLevel.Information,
            < 20 => LogLevel.Debug,
            _ => LogLevel.Trace,
        };

        // In Ceph, level 1 already logs every message, and level 0 logs only problems.
        _messenger = Read(options, Messenger) switch
        {
            null => _manager,
            < 1 => LogLevel.Warning,
            _ => LogLevel.Debug,
        };
    }

    /// <summary>Reads the log level from <c>N/M</c>. Ceph's in-memory level has no equivalent here.</summary>
    private static int? Read(ConfigSnapshot options, string name) =>
        options.FindSet(name)?.Split('/') is [var logged, ..]
            && int.TryParse(logged, CultureInfo.InvariantCulture, out var level)
            ? level
            : null;
}
