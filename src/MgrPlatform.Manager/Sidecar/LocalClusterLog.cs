using System.Threading.Channels;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>
/// Delivers the sidecar's own cluster log entries to its modules, as the monitors do for a manager. The entries pass through a queue,
/// because their writers may hold locks that the backend's subscribers need. Thread-safe.
/// </summary>
internal sealed class LocalClusterLog : IAsyncDisposable
{
    /// <summary>More than the modules may log in a burst. Nothing that reads the queue ever waits.</summary>
    private const int MaxEntries = 10_000;

    private readonly Channel<ClusterLogEntry> _entries = Channel.CreateBounded<ClusterLogEntry>(MaxEntries);
    private readonly Task _delivery;

    public LocalClusterLog(ManagerBackend backend) => _delivery = DeliverAsync(backend);

    public void Write(ClusterLogEntry entry) => _entries.Writer.TryWrite(entry);

    public async ValueTask DisposeAsync()
    {
        _entries.Writer.TryComplete();
        await _delivery;
    }

    private async Task DeliverAsync(ManagerBackend backend)
    {
        var (name, rank) = (new EntityName(EntityType.Manager, backend.Identity.ManagerId), new EntityInstance(EntityType.Manager, 0));
        var sequence = 0UL;
        await foreach (var entry in _entries.Reader.ReadAllAsync())
        {
            var stamp = UTime.From(DateTimeOffset.UtcNow);
            backend.Announce(LogEntries.ToNotification(new LogEntry(
                name, rank, EntityAddressVector.Empty, stamp, ++sequence, LogEntries.LevelOf(entry), entry.Message, entry.Channel)));
        }
    }
}
