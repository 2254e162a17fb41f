using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Daemons;

/// <summary>Logs the errors that terminate a daemon. For an unhandled exception, the runtime itself writes only to stderr.</summary>
internal sealed partial class FatalErrors : IDisposable
{
    private readonly ILogger _logger;

    public FatalErrors(ILogger logger)
    {
        _logger = logger;
        AppDomain.CurrentDomain.UnhandledException += OnUnhandled;
    }

    [LoggerMessage(EventId = 3011, Level = LogLevel.Critical, Message = "The daemon exits because of an error")]
    public static partial void Log(ILogger logger, Exception? error);

    public void Dispose() => AppDomain.CurrentDomain.UnhandledException -= OnUnhandled;

    private void OnUnhandled(object sender, UnhandledExceptionEventArgs unhandled) => Log(_logger, unhandled.ExceptionObject as Exception);
}
