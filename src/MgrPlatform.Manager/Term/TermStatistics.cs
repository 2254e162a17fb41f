using System.Text.Json.Nodes;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Term;

/// <summary>The PG statistics of a term. OSD connections call <see cref="Ingest"/>, and the loop calls the other methods.</summary>
internal sealed class TermStatistics
{
    private readonly ManagerOptions _options;
    private readonly ManagerBackend _backend;
    private readonly InputQueue<TermInput> _inputs;
    private PgCollector? _pgs; // Null on a standby.

    public TermStatistics(ManagerOptions options, ClusterState state, ManagerBackend backend, InputQueue<TermInput> inputs)
    {
        _options = options;
        _backend = backend;
        _inputs = inputs;
        Documents = new PgDocumentSource(() => state.Version, options.Time);
        state.AddSource(Documents.Find);
        state.Statistics = () => Documents.Map;
    }

    public PgDocumentSource Documents { get; }

    public bool HasBegun => _pgs is not null;

    /// <summary>Starts to track which OSDs have reported, and the rates of their counters.</summary>
    public void Begin(DateTimeOffset now)
    {
        var map = new PgMap(new PgMapOptions(), UTime.From(now))
        {
            Earlier = _options.EarlierStatistics?.Invoke(),
            PgClock = _options.PgClock,
        };
        _pgs = new PgCollector(map, Documents);
    }

    public void Follow(OsdMap osdMap, DateTimeOffset now) => _pgs?.Follow(osdMap, UTime.From(now));

    /// <summary>The server listens only after <see cref="Begin"/>.</summary>
    public void Ingest(int osd, ReadOnlySpan<byte> front, ushort version)
    {
        if (_pgs!.Ingest(osd, front, version))
        {
            _inputs.Post(new TermInput.AllOsdsReported());
        }
    }

    /// <summary>Publishes the reports since the last tick, and notifies the modules if there were any.</summary>
    /// <inheritdoc cref="PgCollector.Advance" path="/returns"/>
    public PgMapSnapshot Advance(DateTimeOffset now)
    {
        var map = _pgs!.Advance(UTime.From(now), out var hasNewReports);
        if (hasNewReports)
        {
            _backend.Announce(new BackendEvent.Notified(NotifyTypes.PgSummary, JsonValue.Create(""), map.Version));
        }

        return map;
    }
}
