using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Runtimes;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>The notification <c>clock</c>, which gives a module the time of its test. A manager in production never sends it.</summary>
internal static class ClockMessage
{
    public static void Send(IRunner runner, ModuleHostOptions options)
    {
        if (options.WorkClock?.Invoke() is { } now)
        {
            runner.Notify("clock", writer => writer.WriteNumber("now_ms", now.ToUnixTimeMilliseconds()));
        }
    }
}
