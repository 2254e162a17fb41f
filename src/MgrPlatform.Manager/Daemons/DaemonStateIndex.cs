using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Daemons;

/// <summary>
/// The metadata, state and counters of every daemon that has reported or that the monitors know. Calls for one session must be
/// sequential; calls for different sessions may be concurrent. Times are seconds since 1970.
/// </summary>
public sealed class DaemonStateIndex(ServiceRegistry services)
{
    // Gateways that share a key register a few dozen services. One key must not be able to fill the service map.
    private const int ServicesPerName = 1000;

    private readonly ConcurrentDictionary<DaemonKey, DaemonRecord> _records = new();
    private readonly CounterLayouts _layouts = new();
    private readonly OptionDefaults _defaults = new();
    private readonly SharedOptions _options = new();
    private readonly Lock _ownership = new();
    private long _version;
    private long _metadataVersion;
    private volatile SortedRecords? _sorted;

    /// <summary>What modules ask for with <c>get_daemon_health_metrics</c>.</summary>
    public const string HealthMetricsName = "daemon_health_metrics";

    public PerfQueryCollector Queries { get; } = new();

    /// <summary>Changes with every report.</summary>
    public long Version => Volatile.Read(ref _version);

    /// <summary>Changes when a daemon is added or permanently removed, or its metadata or options change.</summary>
    public long MetadataVersion => Volatile.Read(ref _metadataVersion);

    public IReadOnlyCollection<DaemonState> Daemons => Array.ConvertAll(Records, static record => record.State);

    private DaemonRecord[] Records => Sorted.Records;

    /// <summary>Sorted by type and ID. Sorted again only after a daemon was added or removed, or its metadata changed.</summary>
    private SortedRecords Sorted
    {
        get
        {
            var version = MetadataVersion;
            if (_sorted is not { } sorted || sorted.Version != version)
            {
                var records = _records.Values.OrderBy(static record => record.Key.Type, StringComparer.Ordinal)
                    .ThenBy(static record => record.Key.Id, StringComparer.Ordinal);
                _sorted = sorted = new SortedRecords(version, [.. records]);
            }

            return sorted;
        }
    }

    public DaemonState? Find(DaemonKey key) => _records.GetValueOrDefault(key)?.State;

    /// <summary>The daemons of one type, such as <c>osd</c>.</summary>
    public IEnumerable<DaemonState> OfType(string type) => Daemons.Where(state => state.Key.Type == type);

    /// <summary>The daemons on one host.</summary>
    public IEnumerable<DaemonState> OnHost(string hostname) => Daemons.Where(state => state.Hostname == hostname);

    /// <summary>The daemons whose metadata must be fetched from the monitors.</summary>
    public ImmutableArray<DaemonKey> WithoutMetadata =>
        [.. Records.Where(static record => record.NeedsMetadata).Select(static record => record.Key)];

    /// <summary>The number of connected daemons.</summary>
    public int Connected => _records.Values.Count(static record => record.Owner is not null);

    /// <summary>Opens a daemon's session, which replaces any earlier session of that daemon.</summary>
    public ReportOutcome Open(DaemonSession session, MMgrOpen open, double now)
    {
        if (!DaemonIdentity.TryResolve(session.Peer.Name, open.ServiceName, open.DaemonName, out var key, out var refusal))
        {
            return new ReportOutcome(refusal);
        }

        if (session.Record is { } opened && opened.Key != key)
        {
            return new ReportOutcome($"{opened.Key} tried to reopen its session as {key}");
        }

        if (open.ServiceDaemon && ServicesOf(session.Peer.Name, key) >= ServicesPerName)
        {
            return new ReportOutcome($"{session.Peer.Name} registered more than {ServicesPerName} services");
        }

        session.IsClosed = false;
        DaemonRecord record;
        lock (_ownership)
        {
            record = _records.GetOrAdd(key, static key => new DaemonRecord(key));
            record.Owner = session;
            record.Registrant = open.ServiceDaemon ? session.Peer.Name : null;
            record.LastSeen = now;
            session.Record = record;
            session.Layout = CounterLayout.Empty;
            session.IsService = open.ServiceDaemon;

            // An OSD's metadata changes only when it boots, which the OSD map shows. After a failover it is therefore fetched only once.
            var isKnownOsd = key.Type == "osd" && record.State.Metadata.Count > 0 && !record.NeedsMetadata;
            record.NeedsMetadata = !open.ServiceDaemon && !isKnownOsd;
        }

        SetConfig(record, open.Config);
        Interlocked.Increment(ref _metadataVersion);
        record.Defaults = open.ConfigDefaults is { } defaults ? _defaults.Intern(defaults) : record.Defaults;
        if (open.ServiceDaemon)
        {
            record.SetMetadata(open.ServiceMetadata!);
            record.SetStatus(open.ServiceStatus!);
            record.StatusReceivedAt = now;
            services.Register(key, session.Peer.Gid, session.Peer.Address, open.ServiceMetadata!, now);
        }

        return default;
    }

    /// <summary>A daemon's counters and state.</summary>
    /// <exception cref="WireFormatException">Its values do not match what it declared.</exception>
    public ReportOutcome Report(DaemonSession session, MMgrReport report, double now)
    {
        if (session.IsClosed)
        {
            return default;
        }

        if (Refuse(session, report.ServiceName, report.DaemonName) is { } refusal)
        {
            return new ReportOutcome(refusal);
        }

        var record = session.Record!;
        var declares = report.Declared.Count > 0 || report.Undeclared.Count > 0;
        if (declares)
        {
            session.Layout = _layouts.Change(session.Layout, report.Declared, report.Undeclared);
        }

        if (report.Packed.Length > 0)
        {
            AddReading(record, session.Layout, report.Packed.Span, now);
        }

        record.LastSeen = now;
        TakeStatus(session, record, report, now);
        Queries.Report(session.Peer.Name.Type, report, now);
        Interlocked.Increment(ref _version);
        return new ReportOutcome(null, declares);
    }

    /// <summary>A daemon's metadata changed.</summary>
    public ReportOutcome Update(DaemonSession session, MMgrUpdate update, double now)
    {
        if (session.IsClosed)
        {
            return default;
        }

        if (Refuse(session, update.ServiceName, update.DaemonName) is { } refusal)
        {
            return new ReportOutcome(refusal);
        }

        var record = session.Record!;
        record.LastSeen = now;
        if (update.Metadata is null)
        {
            return default;
        }

        SetMetadata(record.Key, update.Metadata);
        record.SetStatus(update.Status ?? ImmutableSortedDictionary<string, string>.Empty);
        if (session.IsService)
        {
            services.Register(record.Key, session.Peer.Gid, session.Peer.Address, update.Metadata, now);
        }

        return default;
    }

    /// <summary>Handles a daemon's shutdown. A service is removed at once, and any other daemon when it leaves its map.</summary>
    public ReportOutcome Close(DaemonSession session, MMgrClose close)
    {
        if (Refuse(session, close.ServiceName, close.DaemonName) is { } refusal)
        {
            return new ReportOutcome(refusal);
        }

        var key = session.Record!.Key;
        session.IsClosed = true;
        if (Release(session, isForgotten: session.IsService) && session.IsService)
        {
            services.Remove(key);
        }

        return default;
    }

    /// <summary>
    /// Handles a closed connection. Its reports are kept until the daemon is known to be gone. Those of a client that is not a service are
    /// removed now, because no map tracks such clients.
    /// </summary>
    public void Lost(DaemonSession session) =>
        Release(session, isForgotten: session.Peer.Name.Type == EntityType.Client && !session.IsService);

    /// <summary>Detaches a session from its daemon. Returns true if it was still the daemon's current session.</summary>
    private bool Release(DaemonSession session, bool isForgotten)
    {
        lock (_ownership)
        {
            var isOwner = session.Record is { } owned && ReferenceEquals(owned.Owner, session);
            if (isOwner)
            {
                session.Record!.Owner = null;
                session.Record.HealthMetrics = [];
            }

            if (isOwner && isForgotten && _records.TryRemove(KeyValuePair.Create(session.Record!.Key, session.Record)))
            {
                Interlocked.Increment(ref _metadataVersion);
            }

            session.Record = null;
            return isOwner;
        }
    }

    /// <summary>Stores a daemon's metadata from the monitors, whether or not the daemon is connected.</summary>
    public void SetMetadata(DaemonKey key, IReadOnlyDictionary<string, string> metadata)
    {
        var isNew = !_records.ContainsKey(key);
        if (_records.GetOrAdd(key, static key => new DaemonRecord(key)).SetMetadata(metadata) || isNew)
        {
            Interlocked.Increment(ref _metadataVersion);
        }
    }

    /// <summary>Adds the OSDs that have booted to <see cref="WithoutMetadata"/>. Their old metadata stays until the new arrives.</summary>
    public void ExpireMetadataOfBootedOsds(IReadOnlyList<OsdInfo> before, IReadOnlyList<OsdInfo> after)
    {
        for (var osd = 0; osd < after.Count; osd++)
        {
            var bootedBefore = osd < before.Count ? before[osd].UpFrom : 0;
            if (after[osd].UpFrom != bootedBefore)
            {
                _records.GetValueOrDefault(new DaemonKey("osd", osd.ToString(CultureInfo.InvariantCulture)))?.NeedsMetadata = true;
            }
        }
    }

    /// <summary>The counters of this manager, which sends itself no report.</summary>
    internal void AddOwnReading(DaemonKey key, CounterSchema[] schemas, ReadOnlySpan<ulong> values, double now)
    {
        if (_records.GetValueOrDefault(key) is { Layout: var layout } record)
        {
            record.AddReading(now, layout.Schemas.SequenceEqual(schemas) ? layout : new CounterLayout(schemas), values);
        }
    }

    /// <summary>Removes the daemons of a type that are in no map and are not connected. Returns how many were removed.</summary>
    public int Cull(string type, IReadOnlySet<string> existing)
    {
        var culled = 0;
        foreach (var record in _records.Values.Where(record =>
            record.Key.Type == type && !existing.Contains(record.Key.Id) && record.Owner is null))
        {
            culled += _records.TryRemove(record.Key, out _) ? 1 : 0;
            Interlocked.Increment(ref _metadataVersion);
        }

        return culled;
    }

    /// <summary>Forgets services that have been silent for too long. Returns their names.</summary>
    public ImmutableArray<DaemonKey> DropSilentServices(double now, double grace)
    {
        var silent = services.Silent(now, grace);
        foreach (var key in silent)
        {
            services.Remove(key);
            if (_records.TryGetValue(key, out var record) && record.Registrant is null)
            {
                record.TaskStatus = ImmutableSortedDictionary<string, string>.Empty; // An MDS stays known; only its task status expires.
            }
            else
            {
                _records.TryRemove(key, out _);
            }

            Interlocked.Increment(ref _metadataVersion);
        }

        return silent;
    }

    /// <summary>The health metrics with which daemons report problems.</summary>
    public IReadOnlyList<(DaemonKey Key, IReadOnlyList<DaemonHealthMetric> Metrics)> HealthMetrics() =>
        [.. Records
            .Where(static record => record.HasHealthProblem)
            .Select(static record => (record.Key, record.HealthMetrics))];

    /// <summary>The document <c>daemon_health_metrics</c>: each daemon's own counts, also when nothing is wrong.</summary>
    public Document HealthMetricsDocument() => new(HealthMetricsName, Version + 1, () => DaemonHealth.Serialize(_records.Values));

    /// <summary>The options of a daemon that are not at their default, by level; null when it has not reported them.</summary>
    public DaemonConfig? ConfigOf(DaemonKey key) => _records.GetValueOrDefault(key)?.Config;

    /// <summary>A daemon's defaults; empty when it has not reported them.</summary>
    public IReadOnlyDictionary<string, string> DefaultsOf(DaemonKey key) =>
        _records.GetValueOrDefault(key)?.Defaults ?? ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The names of all options that some daemon does not have at its default.</summary>
    public ImmutableSortedSet<string> ModifiedOptions() => Records
        .SelectMany(static record => record.Config?.Values.Keys ?? [])
        .Distinct(StringComparer.Ordinal)
        .ToImmutableSortedSet(StringComparer.Ordinal);

    /// <summary>The status that services reported, and when they were last seen.</summary>
    public IReadOnlyList<(DaemonState Daemon, double StatusReceivedAt, double LastSeen)> Services() =>
        [.. Sorted.Services
            .Where(static record => record.Owner is { IsService: true })
            .Select(static record => (record.State, record.StatusReceivedAt, record.LastSeen))];

    private int ServicesOf(EntityName name, DaemonKey besides) =>
        _records.Values.Count(record => record.Registrant == name && record.Key != besides);

    private string? Refuse(DaemonSession session, string serviceName, string daemonName)
    {
        if (session.Record is not { } record)
        {
            return $"{session.Peer.Name} sent a report before opening a session";
        }

        if (!DaemonIdentity.TryResolve(session.Peer.Name, serviceName, daemonName, out var key, out var refusal))
        {
            return refusal;
        }

        return key != record.Key ? $"{record.Key} sent a report as {key}"
            : !ReferenceEquals(record.Owner, session) ? $"a newer connection now reports for {key}"
            : !ReferenceEquals(_records.GetValueOrDefault(key), record)
                ? $"{key} timed out and must open a new session"
            : null;
    }

    private static void AddReading(DaemonRecord record, CounterLayout layout, ReadOnlySpan<byte> packed, double now)
    {
        const int OnStack = 512;
        var count = layout.ValueCount;
        var rented = count > OnStack ? ArrayPool<ulong>.Shared.Rent(count) : null;
        var values = rented is null ? stackalloc ulong[OnStack] : rented.AsSpan();
        values = values[..count];
        PackedCounters.Unpack(packed, layout.Kinds, values);
        record.AddReading(now, layout, values);
        if (rented is not null)
        {
            ArrayPool<ulong>.Shared.Return(rented);
        }
    }

    private void SetConfig(DaemonRecord record, DaemonConfig? config)
    {
        if (config is not null)
        {
            record.Config = _options.Intern(config);
            Interlocked.Increment(ref _metadataVersion);
        }
    }

    private void TakeStatus(DaemonSession session, DaemonRecord record, MMgrReport report, double now)
    {
        record.HealthMetrics = report.HealthMetrics;
        SetConfig(record, report.Config);
        if (report.DaemonStatus is { } status)
        {
            record.SetStatus(status);
            record.StatusReceivedAt = now;
        }

        if (session.IsService)
        {
            services.MarkSeen(record.Key, now);
        }

        if (report.TaskStatus is { } tasks && (tasks.Count > 0 || record.TaskStatus.Count > 0))
        {
            record.TaskStatus = tasks;
            services.SetTaskStatus(record.Key, session.Peer.Gid, session.Peer.Address, tasks, now);
        }
    }

    private sealed record SortedRecords(long Version, DaemonRecord[] Records)
    {
        public DaemonRecord[] Services { get; } = Array.FindAll(Records, static record => record.Registrant is not null);
    }
}
