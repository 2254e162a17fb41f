using System.Collections.Immutable;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.State;

/// <summary>Makes the documents of <c>get(name)</c> from stored maps, with the code that a running manager uses.</summary>
public sealed class OfflineDocuments
{
    private readonly ClusterState _state = new(new RunningOptions());

    /// <param name="statistics">Must describe only pools, PGs and OSDs of <paramref name="osdMap"/>.</param>
    /// <param name="maps">The other maps and the health. The monmap must come first, because it selects the release.</param>
    /// <param name="metadata">By daemon name, such as <c>osd.3</c>.</param>
    public OfflineDocuments(
        OsdMap osdMap,
        PgMapImage statistics,
        IEnumerable<MonitorEvent> maps,
        IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> metadata,
        DataSource source)
    {
        _state.Build = CephBuild.OldestOf(metadata.Values);
        source.PublishIn(_state);
        List<BackendEvent> ignored = [];
        foreach (var map in maps.Append(new MonitorEvent.OsdMapChanged(osdMap, IsWhole: true)))
        {
            _state.Apply(map, ignored);
        }

        Daemons = [.. metadata.Select(static daemon => ToDaemon(daemon.Key, daemon.Value))];
        _state.SetDaemons([.. Daemons], []);
        var pgDocuments = new PgDocumentSource(() => _state.Version, TimeProvider.System) { Map = PgMap.Restore(osdMap, statistics) };
        _state.AddSource(pgDocuments.Find);
    }

    public IReadOnlyCollection<DaemonState> Daemons { get; }

    /// <summary>Null if there is no such document.</summary>
    public Document? Find(string name) => _state.FindDocument(name);

    private static DaemonState ToDaemon(string name, IReadOnlyDictionary<string, string> metadata)
    {
        var parts = name.Split('.', 2);
        return new DaemonState(
            new DaemonKey(parts[0], parts[^1]),
            metadata.GetValueOrDefault("hostname", ""),
            metadata.ToImmutableSortedDictionary(StringComparer.Ordinal),
            ImmutableSortedDictionary<string, string>.Empty,
            ImmutableDictionary<string, PerfCounter>.Empty);
    }
}
