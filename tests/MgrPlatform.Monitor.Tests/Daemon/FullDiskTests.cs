using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class FullDiskTests
{
    [Fact]
    public async Task A_monitor_refuses_to_start_below_mon_data_avail_crit()
    {
        using var folder = new NewMonitorFolder();
        var options = new MonitorDaemonOptions
        {
            Name = "a",
            Directory = folder.Directory,
            Monitor = new MonitorOptions { DataAvailableCritical = 100 },
        };

        var refused = await Assert.ThrowsAsync<MonitorStoreException>(() => MonitorDaemon.StartAsync(
            options, new MemoryTransport(), TimeProvider.System, NullLoggerFactory.Instance, TestContext.Current.CancellationToken));

        Assert.Contains("mon_data_avail_crit", refused.Message, StringComparison.Ordinal);
    }
}
