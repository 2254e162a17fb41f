using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>The PG documents, from <c>pg getmap</c>. That costs ceph-mgr a small fraction of a JSON <c>pg dump</c>. Thread-safe.</summary>
internal sealed class FetchedStatistics
{
    private const string StatusName = "stats_status";

    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(5); // OSDs do not report more often.
    private static readonly TimeSpan IntervalPerPg = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxRatePeriod = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly DocumentSet _status = new();
    private readonly ClusterView _view;
    private readonly TimeProvider _time;
    private volatile Samples? _samples;
    private Samples? _published;
    private (Document? Document, bool IsStale) _statusSource;

    public FetchedStatistics(ClusterView view, Func<Task<ReadOnlyMemory<byte>>> getMap, TimeProvider time)
    {
        (_view, _time) = (view, time);
        Fetch = new PacedFetch("the PG statistics", async () => Accept(Decode(await getMap())), time)
        {
            IsManagerExpected = view.IsManagerExpected,
        };
    }

    public PacedFetch Fetch { get; }

    /// <summary>It grows with the cost of a fetch, so that ceph-mgr spends the same share of its time at any cluster size.</summary>
    public TimeSpan Interval
    {
        get
        {
            var interval = IntervalPerPg * (_view.State.OsdMap?.Client.Pools.Values.Sum(static pool => (long)pool.PgCount) ?? 0);
            return interval > MinInterval ? interval : MinInterval;
        }
    }

    public async Task PrepareAsync(string name, CancellationToken cancellationToken)
    {
        await Fetch.RefreshAsync(Interval, cancellationToken);
        if (name is "io_rate" or "osd_pool_stats" or "pg_status" && _samples!.Previous is null)
        {
            // A rate needs two samples, and a document without rates would show an idle cluster.
            await Task.Delay(MinInterval, _time, cancellationToken);
            await Fetch.RefreshAsync(_samples.Previous is null && Fetch.Problem is null ? MinInterval / 2 : Interval, cancellationToken);
            if (_samples.Previous is null)
            {
                throw new PluginSdk.ModuleCallException(-Errno.TryAgain, Fetch.Problem ?? "the I/O rates are not known yet; try again");
            }
        }

        lock (_lock)
        {
            var (samples, map) = (_samples!, _view.State.OsdMap!);
            if (!ReferenceEquals(samples, _published) || !ReferenceEquals(map, _view.Pgs.Map.OsdMap))
            {
                _view.Pgs.Map = PgMap.Restore(map, samples.Latest, samples.Previous);
                _published = samples;
            }
        }
    }

    /// <summary>It fetches nothing, because the host itself polls <c>stats_status</c>.</summary>
    /// <returns>Null before the first fetch, except for the status of a sidecar whose data is stale.</returns>
    public Document? Find(string name)
    {
        var isStale = _view.State.IsStale();
        var document = _view.Pgs.Map == PgMapSnapshot.Empty ? null : _view.Pgs.Find(name);
        if (name != StatusName || (document is null && !isStale))
        {
            return document;
        }

        lock (_status)
        {
            // Every tick of a job or a schedule reads this document.
            if (_statusSource != (document, isStale))
            {
                var status = document is null ? new JsonObject() : JsonNode.Parse(document.Json.Span)!;
                status["complete"] = !isStale && status["complete"]!.GetValue<bool>();
                status["collecting"] = isStale; // Holds schedules and jobs back, which could not run in a manager now either.
                _status.Publish(name, JsonBytes.Write(json => status.WriteTo(json)));
                _statusSource = (document, isStale);
            }

            return _status.Find(name);
        }
    }

    private static PgMapImage Decode(ReadOnlyMemory<byte> reply)
    {
        try
        {
            return new WireReader(reply.Span).Read<PgMapImage>();
        }
        catch (WireFormatException error)
        {
            throw new CommandException(Errno.InputOutput, $"the reply to 'pg getmap' is invalid: {error.Message}");
        }
    }

    private static TimeSpan Between(UTime earlier, UTime later) =>
        TimeSpan.FromTicks((later.ToNanoseconds() - earlier.ToNanoseconds()) / TimeSpan.NanosecondsPerTick);

    private void Accept(PgMapImage image)
    {
        // Right after a failover, pools would look empty and PGs unknown.
        var map = _view.State.OsdMap!;
        var isNewManager = Between(_view.State.MgrMap!.ActiveChange, image.Stamp) < new PgMapOptions().CollectionTimeout;
        if (isNewManager && PgMapSnapshot.FindMissing(map, image.Osds).Any(map.IsUp))
        {
            throw new CommandException(Errno.TryAgain, "the manager has just become active and is waiting for OSD reports");
        }

        var previous = _samples?.Latest;
        var period = previous is null ? TimeSpan.Zero : Between(previous.Stamp, image.Stamp);
        if (previous is null || period != TimeSpan.Zero)
        {
            _samples = new Samples(image, period > TimeSpan.Zero && period < MaxRatePeriod + Interval ? previous : null);
        }
    }

    private sealed record Samples(PgMapImage Latest, PgMapImage? Previous);
}
