using MgrPlatform.Logging;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Daemon;

namespace MgrPlatform.DevHost;

/// <summary>The monitors of a dev cluster.</summary>
public sealed class DevMonitors(DevDirectory directory, DevLogs logs, StartupWaiter waiter, Action<string> warn)
    : DaemonGroup<MonitorDaemon>(warn)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly SocketTransport _transport = new();

    /// <summary>Starts all of them.</summary>
    public async Task StartAllAsync(IReadOnlyList<string> ids, CancellationToken cancellationToken)
    {
        Names = [.. ids.Select(static id => $"mon.{id}")];
        foreach (var name in Names)
        {
            await OpenAsync(name, cancellationToken);
        }
    }

    /// <summary>Waits until all of them are in the quorum.</summary>
    /// <exception cref="CommandLineException">They do not form a quorum before the timeout.</exception>
    public Task WhenInQuorumAsync(DevAdmin admin, CancellationToken cancellationToken)
    {
        var missing = Names;
        return waiter.AwaitAsync(
            async token =>
            {
                using var timer = new PeriodicTimer(PollInterval);
                while ((missing = await MissingAsync(admin, token)).Count > 0)
                {
                    await timer.WaitForNextTickAsync(token);
                }
            },
            () => $"{string.Join(", ", missing)} to join the quorum",
            cancellationToken);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _transport.Dispose();
    }

    protected override Task<MonitorDaemon> CreateAsync(string name, CancellationToken cancellationToken)
    {
        var id = name["mon.".Length..];
        return MonitorDaemon.StartAsync(
            DevSettings.Apply(new MonitorDaemonOptions { Name = id, Directory = directory.Monitor(id) }),
            _transport,
            WakingTime.Instance,
            logs.Open(name, static file => new DaemonLogProvider(file, TimeProvider.System)),
            cancellationToken);
    }

    protected override async Task<string> EndOf(MonitorDaemon daemon) => (await daemon.Completion).Reason;

    private async Task<IReadOnlyList<string>> MissingAsync(DevAdmin admin, CancellationToken cancellationToken)
    {
        using var status = await admin.TryReadAsync("quorum_status", cancellationToken);
        return status is null
            ? Names
            : [.. Names.Except(status.RootElement.GetProperty("quorum_names").EnumerateArray().Select(static name => $"mon.{name}"))];
    }
}
