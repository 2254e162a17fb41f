using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Pg.Documents;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Term;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Threading;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>
/// Follows a cluster as an ordinary client. It never subscribes to config-keys: Ceph 16.2 would send it the secrets of ceph-mgr's modules.
/// </summary>
internal sealed class ClientSource : IClusterSource
{
    private const string Digest = "mgrdigest";

    private static readonly TimeSpan TickPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MapTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MetadataInterval = TimeSpan.FromSeconds(30);
    private static readonly string[] Maps = ["osdmap", "mgrmap", "fsmap", "servicemap"];

    private readonly ClusterClient _client;
    private readonly ManagerBackend _backend;
    private readonly ClusterView _view;
    private readonly bool _isLongRunning;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly InputQueue<TermInput> _inputs = TermQueue.Create();
    private readonly RenewedSessions? _sessions;
    private readonly ClientCommands _commands;
    private readonly DescriptionCache _descriptions;
    private readonly TaskCompletionSource _hasMaps = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _hasDigest = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly FetchedStatistics _statistics;
    private readonly PacedFetch _metadata;
    private readonly PacedFetch _devices;
    private readonly SidecarHealth _health;
    private readonly MonitorProbeDocument _probe;
    private IDisposable? _listening;
    private AlignedTimer? _timer;
    private volatile bool _areMonitorsSilent;
    private volatile bool _isDigestLate;
    private TimeSpan _sinceNotified;
    private bool _showsOutage;
    private string? _shownRefusal;

    /// <param name="isLongRunning">It also follows the health and the cluster log.</param>
    public ClientSource(
        ClusterClient client, ManagerBackend backend, ClusterView view, bool isLongRunning, TimeProvider time, ILogger logger)
    {
        _client = client;
        _backend = backend;
        _view = view;
        _isLongRunning = isLongRunning;
        _time = time;
        _logger = logger;
        _sessions = isLongRunning ? new RenewedSessions(client, time) : null;
        _commands = new ClientCommands(client, view.State, _sessions);
        _descriptions = new DescriptionCache(_commands.SendAsync, new TargetVersions(view.State).Find, () => HasMonitorSession, time);
        var daemons = new FetchedDaemons(view, backend, _commands.QueryAsync);
        _statistics = new FetchedStatistics(view, () => _commands.QueryAsync(new JsonObject { ["prefix"] = "pg getmap" }), time);
        _metadata = new PacedFetch("the daemons' metadata", daemons.FetchMetadataAsync, time)
        {
            AreMonitorsMissing = () => !HasMonitorSession || _isDigestLate,
        };
        _devices = new PacedFetch("the devices", daemons.FetchDevicesAsync, time) { IsManagerExpected = view.IsManagerExpected };
        _probe = new MonitorProbeDocument(view.State, client.Monitors.ProbeAsync);
        _health = new SidecarHealth(view.State, backend, () => StaleReason);
    }

    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>A session that is open but no longer delivers digests does not count.</summary>
    public bool HasMonitorSession => _client.Monitors.HasSession() && !_areMonitorsSilent;

    public EntityAddress? OwnAddress => _client.Monitors.FindOwnAddress();

    public string? StaleReason
    {
        get
        {
            if (!HasMonitorSession)
            {
                return _client.Monitors.Refusal ?? "the monitors are unreachable";
            }

            if (_view.State.MgrMap is { Available: false })
            {
                return ClientCommands.NoManager;
            }

            return _client.Monitors.Maps.Problem ?? _statistics.Fetch.Problem ?? _metadata.Problem ?? _devices.Problem;
        }
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _view.State.IsStale = () => StaleReason is not null;
        _view.State.AddSource(_statistics.Find);

        _listening = _client.Monitors.Listen(happened => _inputs.Post(new TermInput.FromMonitor(happened)));
        TermQueue.Replay(_client.Monitors.Maps, _inputs);
        Running = Task.Run(RunAsync, CancellationToken.None);
        foreach (var subscription in _isLongRunning ? [.. Maps, Digest, "log-info"] : Maps)
        {
            await _client.Monitors.SubscribeAsync(subscription);
        }

        if (!await ArrivesAsync(_hasMaps.Task, cancellationToken))
        {
            throw new CommandException(
                Errno.TimedOut, _client.Monitors.Maps.Problem ?? $"the monitors did not send their maps; {ClientCommands.NeededCaps}");
        }

        _timer = new AlignedTimer(_time, () => _inputs.Post(new TermInput.Tick()), TickPeriod);
    }

    public bool Has(string document) => true;

    public async Task PrepareAsync(string name, CancellationToken cancellationToken)
    {
        await _probe.PrepareAsync(name, cancellationToken);
        var isDevice = name == "devices" || DeviceList.IsOne(name);
        if (name is "health" or "mon_status")
        {
            await WaitForDigestAsync(cancellationToken);
            _health.Publish();
        }
        else if (PgDocuments.Names.Contains(name))
        {
            await _statistics.PrepareAsync(name, cancellationToken);
        }
        else if (isDevice || name is "metadata" or "servers" or "osd_metadata" or "mds_metadata")
        {
            await _metadata.RefreshAsync(MetadataInterval, cancellationToken);
            if (isDevice)
            {
                await _devices.RefreshAsync(MetadataInterval, cancellationToken);
            }
        }
    }

    public Task<CommandTable?> DescribeCommandsAsync(CommandTarget target, CancellationToken cancellationToken) =>
        _descriptions.FindAsync(target, cancellationToken);

    public Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        _commands.SendAsync(target, command, input, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await (_timer?.DisposeAsync() ?? ValueTask.CompletedTask);
        _listening?.Dispose();
        _inputs.Complete();
        await Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_sessions?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private async Task<bool> ArrivesAsync(Task arrival, CancellationToken cancellationToken)
    {
        await Task.WhenAny(arrival.WaitAsync(MapTimeout, _time, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        return arrival.IsCompleted;
    }

    private async Task WaitForDigestAsync(CancellationToken cancellationToken)
    {
        if (!_isLongRunning && !_hasDigest.Task.IsCompleted)
        {
            await _client.Monitors.SubscribeAsync(Digest);
        }

        if (!await ArrivesAsync(_hasDigest.Task, cancellationToken))
        {
            throw new PluginSdk.ModuleCallException(-Errno.TimedOut, "the monitors have not sent the cluster's health");
        }
    }

    private async Task RunAsync()
    {
        var watch = new MonitorWatch(_view.State, _ => ShowOutage(), _logger);
        await foreach (var input in _inputs.ReadAllAsync())
        {
            if (input is TermInput.FromMonitor { What: var happened })
            {
                _backend.Apply(happened);
                Follow(happened, watch);
            }
            else
            {
                Tick(watch);
            }
        }
    }

    private void ShowOutage()
    {
        _areMonitorsSilent = true;
        _showsOutage = true;
        _shownRefusal = _client.Monitors.Refusal;
        _backend.Apply(OutageDigest.Create(_view.State, TermOptions.MonitorTimeout(_view.State.Config), "the sidecar", _shownRefusal));
    }

    private void Follow(MonitorEvent happened, MonitorWatch watch)
    {
        if (happened is MonitorEvent.DigestArrived)
        {
            _areMonitorsSilent = false;
            _isDigestLate = false;
            _showsOutage = false;
            watch.OnDigest();
            _health.Publish();
            _hasDigest.TrySetResult();
        }
        else if (happened is MonitorEvent.SessionOpened)
        {
            _areMonitorsSilent = false;
        }
        else if (_view.State is { OsdMap: not null, MgrMap: not null, FsMap: not null, ServiceMap: not null })
        {
            _hasMaps.TrySetResult();
        }
    }

    private void Tick(MonitorWatch watch)
    {
        if (_hasDigest.Task.IsCompleted)
        {
            watch.OnTick(TickPeriod);
            _isDigestLate = watch.IsDigestLate;
            if (_showsOutage && !HasMonitorSession && _client.Monitors.Refusal != _shownRefusal)
            {
                ShowOutage();
            }

            _health.Publish();
        }

        _statistics.Fetch.Retry(_statistics.Interval);
        _metadata.Retry(MetadataInterval);
        _devices.Retry(MetadataInterval);
        _view.Pgs.DropUnused();

        // Nothing is fetched for this, but a module that reads the statistics only when it is notified must get its turn.
        _sinceNotified += TickPeriod;
        if (_sinceNotified > _statistics.Interval + TickPeriod)
        {
            _sinceNotified = TimeSpan.Zero;
            _backend.Announce(new BackendEvent.Notified(NotifyTypes.PgSummary, JsonValue.Create(""), 0));
        }
    }
}
