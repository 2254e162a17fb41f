using System.Text;
using MgrPlatform.Threading;
using Microsoft.Extensions.Hosting;

namespace MgrPlatform.Cli.Daemons;

/// <summary>Reports this daemon's state to the service manager with the sd_notify(3) protocol.</summary>
/// <param name="beforeReady">Called before each report that the daemon is ready.</param>
internal sealed class ServiceNotices(Action beforeReady) : BackgroundService
{
    public const string SocketVariable = "NOTIFY_SOCKET";

    private volatile Func<CancellationToken, Task<string>>? _askStatus;

    public static void Notify(string state)
    {
        if (Environment.GetEnvironmentVariable(SocketVariable) is ['/' or '@', ..] path)
        {
            Datagram.TrySend(path[0] == '@' ? '\0' + path[1..] : path, Encoding.UTF8.GetBytes(state));
        }
    }

    /// <param name="askStatus">
    /// Returns the status line. It must go through the daemon's loops, so that a stuck loop stops the watchdog notifications.
    /// </param>
    public void ReportReady(Func<CancellationToken, Task<string>> askStatus)
    {
        beforeReady();
        Notify("READY=1");
        _askStatus = askStatus;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (Environment.GetEnvironmentVariable(SocketVariable) is not null)
        {
            await TimeProvider.System.DelayUntilNextAsync(AlignedTimers.IdlePeriod, stoppingToken);
            if (_askStatus is { } ask)
            {
                Notify($"WATCHDOG=1\nSTATUS={await ask(stoppingToken)}");
            }
        }
    }
}
