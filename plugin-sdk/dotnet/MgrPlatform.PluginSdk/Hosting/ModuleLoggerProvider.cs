using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Sends the lines of a service container's loggers to the module's log.</summary>
internal sealed class ModuleLoggerProvider(LogBatch log) : ILoggerProvider
{
    public ILogger CreateLogger(string categoryName) => log.Logger(categoryName);

    public void Dispose()
    {
    }
}
