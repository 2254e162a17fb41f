namespace MgrPlatform.Manager.Term;

/// <summary>The periodic work of an active manager. Owned by the term's loop.</summary>
internal sealed class TermTick(
    DaemonRoster roster,
    TermStatistics statistics,
    TermServer server,
    MonitorWatch watch,
    MetadataFetcher metadata,
    CounterSampler counters,
    MonitorUpdates updates)
{
    public async Task RunAsync(TimeSpan period, DateTimeOffset now)
    {
        if (!statistics.HasBegun)
        {
            return;
        }

        roster.DropSilentServices(now);
        if (roster.PublishChanges())
        {
            counters.SampleOnNextTick(); // This manager's own record may be new.
        }

        var map = statistics.Advance(now);
        ReleaseMemory();
        watch.OnTick(period);
        metadata.AskMissing(now);
        server.RemindMetadataServers();
        counters.OnTick(period, now);
        await updates.SendAsync(map, now);
    }

    /// <summary>Completes when the background work that ticks have started is done.</summary>
    public async Task WhenDoneAsync()
    {
        await metadata.Asking;
        await updates.WhenDoneAsync();
    }

    private void ReleaseMemory()
    {
        var droppedDocuments = statistics.Documents.DropUnused();
        var sentLargeReplies = server.TakeLargeRepliesSent();
        if (droppedDocuments || sentLargeReplies)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false); // The next full collection may be hours away.
        }
    }
}
