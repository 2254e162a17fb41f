using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>Samples the latency, and reports the lasting outliers in a health check. One loop calls its methods.</summary>
internal sealed class HistoryRecorder
{
    public const string CheckCode = "DIAGNOSE_SLOW_OSD";

    private static readonly TimeSpan HardwareLifetime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromSeconds(10);

    private readonly ModuleHost _host;
    private readonly ILogger _log;
    private readonly LatencySource _source = new();
    private readonly Dictionary<Signal, OutlierHistory> _histories;
    private volatile List<LastingOutlier> _outliers;
    private volatile string? _problem;
    private Dictionary<int, OsdHardware>? _hardware;
    private DateTimeOffset _hardwareTime;
    private long? _usageVersion;
    private string? _savedVerdicts;
    private DateTimeOffset _saveTime;

    public HistoryRecorder(ModuleHost host, ILogger log)
    {
        _host = host;
        _log = log;
        var stored = Load().ToLookup(static outlier => outlier.Signal, static outlier => outlier.History);
        _histories = Signal.All.ToDictionary(static signal => signal, signal => new OutlierHistory(stored[signal]));
        _outliers = ListOutliers();
        _savedVerdicts = SummarizeVerdicts();
    }

    /// <summary>The severe ones come first. Any thread can read it.</summary>
    public IReadOnlyList<LastingOutlier> Outliers => _outliers;

    /// <summary>Why the last sample failed; otherwise null. Any thread can read it.</summary>
    public string? Problem => _problem;

    public Task ReportAsync(CancellationToken cancellationToken)
    {
        var count = _outliers.DistinctBy(static outlier => outlier.History.Osd).Count();
        var summary = count == 1 ? "1 OSD is slower than its peers" : $"{count} OSDs are slower than their peers";
        var check = new ModuleHealthCheck(CheckCode, summary)
        {
            Count = count,
            Detail = [.. _outliers.Take(StoredOutliers.MaxCount).Select(static outlier => outlier.Describe())],
            Explanation = "A slow OSD delays every write to its PGs, also those whose primary is another OSD.",
            Remedy = "Run 'diagnose slow' to see whether a disk, a shared DB device or a host is the cause.",
        };
        return _host.Health.SetAsync(count > 0 ? [check] : [], cancellationToken);
    }

    /// <summary>Without current data, the verdicts stay as they are.</summary>
    public async Task SampleAsync(CancellationToken cancellationToken)
    {
        try
        {
            var hadOutliers = _outliers.Count > 0;
            await AddSampleAsync(new ClusterData(_host, cancellationToken));
            if (hadOutliers || _outliers.Count > 0)
            {
                await ReportAsync(cancellationToken);
            }

            await SaveAsync(cancellationToken);
            _problem = null;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // If the loop ended, the module would be restarted, and its commands would fail in the middle of an incident.
            if (_problem != error.Message)
            {
                var isExpected = error is MissingDataException or ModuleCallException;
                _log.LogWarning(isExpected ? null : error, "the latency history is not updated: {Reason}", error.Message);
            }

            _problem = error.Message;
        }
    }

    private async Task AddSampleAsync(ClusterData cluster)
    {
        var usage = await _host.GetAsync("osd_usage", cluster.CancellationToken);
        if (usage is null || (await cluster.GetAsync("stats_status")).Text("collecting") == bool.TrueString)
        {
            throw new MissingDataException("there are no current OSD statistics");
        }

        var now = _host.Time.GetUtcNow();
        if (_hardware is null || (now - _hardwareTime).Duration() >= HardwareLifetime)
        {
            _hardware = OsdHardware.ReadAll(await cluster.GetAsync("osd_metadata"));
            _hardwareTime = now;
        }

        var topology = Topology.Read(await cluster.GetAsync("osd_map_tree"), _hardware);
        var busy = await LatencySource.ReadBusyOsdsAsync(cluster);
        var sample = LatencySample.Read(usage.Root) with { Writes = await _source.ReadWritesAsync(cluster) };
        foreach (var signal in Signal.All)
        {
            // A large cluster's sidecar fetches statistics less often than this runs, and one spike must count only once.
            var isRepeated = signal == Signal.Commit && !sample.CountsCommits && usage.Version == _usageVersion;
            _histories[signal] = _histories[signal].Add(
                isRepeated ? [] : sample.Compare(signal, topology, busy), now, osd => topology.Osds.GetValueOrDefault(osd)?.IsIn == true);
        }

        _usageVersion = usage.Version;
        _outliers = ListOutliers();
    }

    private List<LastingOutlier> Load()
    {
        try
        {
            return _host.Store.Get(StoredOutliers.Key) is { } text ? StoredOutliers.Read(text) : [];
        }
        catch (FormatException error)
        {
            _log.LogWarning("the latency history starts empty, because {Key} is unreadable: {Reason}", StoredOutliers.Key, error.Message);
            return [];
        }
    }

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        var now = _host.Time.GetUtcNow();
        var verdicts = SummarizeVerdicts();
        if (verdicts == _savedVerdicts && (_outliers.Count == 0 || (now - _saveTime).Duration() < SaveInterval))
        {
            return;
        }

        _savedVerdicts = null; // A write that times out may still be stored.
        try
        {
            using var timeout = new CancellationTokenSource(SaveTimeout, _host.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            await _host.Store.SetAsync(StoredOutliers.Key, StoredOutliers.Write(_outliers), either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new MissingDataException($"the monitors did not store {StoredOutliers.Key} in time");
        }

        _savedVerdicts = verdicts;
        _saveTime = now;
    }

    private List<LastingOutlier> ListOutliers() =>
    [
        .. Signal.All.SelectMany(signal => _histories[signal].Outliers.Select(history => new LastingOutlier(signal, history)))
            .OrderByDescending(static outlier => outlier.IsSevere)
            .ThenBy(static outlier => outlier.History.Osd),
    ];

    private string SummarizeVerdicts() =>
        string.Join(' ', _outliers.Select(static outlier => $"{outlier.History.Osd}/{outlier.Signal.Key}/{outlier.IsSevere}"));
}
