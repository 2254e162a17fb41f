using System.Collections.Concurrent;
using System.Text;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Documents;
using MgrPlatform.Snapshots;

namespace MgrPlatform.DevHost.Replay;

/// <summary>Gives modules the documents of a recording until the cluster changes. The others come from its snapshot, or fail.</summary>
internal sealed class DocumentReplay(ClusterSnapshot snapshot, ClusterChanges changes, RecordingGaps gaps, Action<string> reportMissing)
    : IDocumentInterceptor
{
    private const int MaxCachedNames = 1024;

    private readonly Lock _gate = new();
    private readonly Lazy<OfflineDocuments> _saved = new(() => DocumentsOf(snapshot));
    private readonly ILookup<string, RecordedDocument> _recorded = snapshot.RecordedDocuments.ToLookup(static document => document.Name);
    private readonly ConcurrentDictionary<string, long> _reads = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _supplied = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (object Source, Document Document)> _served = [];
    private long _lastVersion;

    public void MarkSupplied(string name) => _supplied[name] = true;

    public async Task<Document?> InterceptAsync(DocumentRead read, Func<Task<Document?>> find)
    {
        var name = read.Name;
        var isReplayed = !changes.IsClusterChanged && !_supplied.ContainsKey(name) && !_supplied.ContainsKey(PgSelection.SourceOf(name));
        if (isReplayed && TakeRecorded(name) is { } recorded)
        {
            return recorded.Code == 0
                ? Serve(name, recorded, () => Encoding.UTF8.GetBytes(recorded.Output))
                : throw new CommandException(-recorded.Code, recorded.Output);
        }

        var document = (isReplayed ? FindSaved(name) : null) ?? await find();
        return document is null ? null : Serve(name, document, () => document.Json);
    }

    public IReadOnlyCollection<DaemonState>? FindDaemons(string data) => data switch
    {
        "counters" when _supplied.ContainsKey(data) || gaps.AllowSimulation(data) => null,
        "counters" => throw new CommandException(
            Errno.NotSupported, "a recording has no performance counters; use the prompt's 'counter' or 'play' to simulate them"),
        _ when changes.IsClusterChanged => null,
        "daemon_status" when gaps.AllowSimulation(data) => null,
        "daemon_status" => throw new CommandException(Errno.NotSupported, "a recording does not have the status of service daemons"),
        _ =>
        [
            .. _saved.Value.Daemons
                .OrderBy(static daemon => daemon.Key.Type, StringComparer.Ordinal)
                .ThenBy(static daemon => daemon.Key.Id, StringComparer.Ordinal),
        ],
    };

    public long TranslateEpoch(long epoch) => !changes.IsClusterChanged && epoch >= snapshot.OsdMap.Epoch ? 0 : epoch;

    /// <summary>The version that modules got last, if they have read the document.</summary>
    public Document? FindServed(string name)
    {
        lock (_gate)
        {
            return _served.GetValueOrDefault(name).Document;
        }
    }

    private static OfflineDocuments DocumentsOf(ClusterSnapshot snapshot)
    {
        MonitorEvent[] maps =
        [
            new MonitorEvent.MonMapChanged(snapshot.MonMap),
            new MonitorEvent.FsMapChanged(snapshot.FsMap),
            new MonitorEvent.DigestArrived(MonStatus: "", snapshot.Health),
        ];
        return new OfflineDocuments(snapshot.OsdMap, snapshot.PgMap, maps, snapshot.Metadata, DataSource.Of(snapshot));
    }

    /// <returns>Null for a document that the backend computes from the snapshot's options, or simulates.</returns>
    private Document? FindSaved(string name) => name switch
    {
        "config" or "have_local_config_map" => null,
        "health" when snapshot.Health.Length > 0 => _saved.Value.Find(name),
        "mgr_map" when snapshot.MgrMapJson is { } json => new Document(name, 1, () => Encoding.UTF8.GetBytes(json)),
        "health" or "mgr_map" or "mgr_ips" or "mon_status" or "mon_probe" or "service_map" or "io_rate" or "osd_pool_stats"
            or "modified_config_options" or "daemon_health_metrics" => gaps.AllowSimulation(name) ? null : throw Missing(name),
        _ => _saved.Value.Find(name),
    };

    private CommandException Missing(string name)
    {
        var message = $"no recorded document '{name}'; {CommandReplay.Remedy}";
        reportMissing(message);
        return new CommandException(Errno.NotSupported, message);
    }

    /// <summary>Each version is returned as often as it was read, and the last one is repeated.</summary>
    private RecordedDocument? TakeRecorded(string name)
    {
        var position = _recorded.Contains(name) ? _reads.AddOrUpdate(name, 1, static (_, reads) => reads + 1) : 0;
        foreach (var version in _recorded[name])
        {
            position -= version.Reads;
            if (position <= 0)
            {
                return version;
            }
        }

        return _recorded[name].LastOrDefault();
    }

    /// <summary>Modules cache a document by its version, so all sources share one increasing sequence of versions.</summary>
    private Document Serve(string name, object source, Func<ReadOnlyMemory<byte>> serialize)
    {
        lock (_gate)
        {
            if (_served.Count > MaxCachedNames)
            {
                _served.Clear();
            }

            if (!ReferenceEquals(_served.GetValueOrDefault(name).Source, source))
            {
                _served[name] = (source, new Document(name, ++_lastVersion, serialize));
            }

            return _served[name].Document;
        }
    }
}
