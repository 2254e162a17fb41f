using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.TestKit.Backend;

/// <summary>A cluster in memory: the test says what it holds, and sees what the host does to it.</summary>
public sealed class MemoryBackend : IModuleBackend
{
    private readonly Lock _lock = new();
    private readonly List<Action<BackendEvent>> _handlers = [];
    private readonly ConcurrentDictionary<string, ImmutableSortedDictionary<string, HealthCheck>> _checks = new(StringComparer.Ordinal);
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public DocumentSet Documents { get; } = new();

    /// <summary>One more document, of a kind that <see cref="Documents"/> cannot hold.</summary>
    public Document? Streamed { get; set; }

    public ConcurrentQueue<ClusterLogEntry> ClusterLog { get; } = new();

    public ConcurrentQueue<(CommandTarget Target, JsonObject Command)> Sent { get; } = new();

    /// <summary>What every target declares; by default none can be asked.</summary>
    public Task<CommandTable?> Descriptions { get; set; } = Task.FromResult<CommandTable?>(null);

    public ConcurrentDictionary<string, ProgressEvent> Progress { get; } = new(StringComparer.Ordinal);

    public ConcurrentDictionary<string, string> Uris { get; } = new(StringComparer.Ordinal);

    public ImmutableArray<ModuleClient> Clients { get; private set; } = [];

    public bool HasMonitorSession { get; set; } = true;

    public ClientAddress? OwnAddress { get; set; }

    /// <summary>Whether the monitors have received the clients.</summary>
    public bool ListsClients { get; set; } = true;

    public ImmutableArray<ModuleReport> Reported { get; private set; } = [];

    /// <summary>What the host gets for its next report; null for none.</summary>
    public Exception? Trouble { get; set; }

    public Func<CommandTarget, JsonObject, CommandResult> Reply { get; set; } = static (_, _) => CommandResult.Success("");

    /// <summary>In the place of <see cref="Reply"/>, for commands with an input.</summary>
    public Func<JsonObject, ReadOnlyMemory<byte>, CommandResult>? Monitors { get; set; }

    /// <summary>The epoch of the manager map; null when another manager has become active.</summary>
    public uint? ActiveEpoch { get; set; } = 1;

    /// <summary>Writes to the keys with this prefix fail, as they do on a sidecar's full disk.</summary>
    public string? FullPrefix { get; set; }

    /// <summary>Writes to the store fail, as they do while the monitors have no quorum.</summary>
    public bool IsStoreDown { get; set; }

    /// <summary>As the monitors' option <c>mon_config_key_max_entry_size</c>.</summary>
    public int MaxValueBytes { get; set; } = int.MaxValue;

    public Dictionary<DaemonKey, DaemonState> DaemonStates { get; } = [];

    public ClusterIdentity Identity { get; } = new(
        "x",
        Guid.Parse("d82751f8-43cf-445d-95af-fd428f48bbaa"),
        "ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)",
        "pacific");

    public IReadOnlyCollection<DaemonState> Daemons => DaemonStates.Values;

    public long CountersVersion { get; set; } = 1;

    public IPlacement? Placement { get; set; }

    public IPerfQueries? PerfQueries { get; set; }

    public ImmutableSortedSet<string> EnabledModules { get; private set; } = [];

    public KeySnapshot Options { get; private set; } = KeySnapshot.Empty;

    public KeySnapshot Store { get; private set; } = KeySnapshot.Empty;

    /// <summary>The health checks from all sources.</summary>
    public IReadOnlyDictionary<string, HealthCheck> Checks =>
        _checks.Values.SelectMany(checks => checks).ToDictionary(check => check.Key, check => check.Value, StringComparer.Ordinal);

    public ImmutableArray<string> MissingOnStandby { get; set; } = [];

    public bool IsMissingOnStandby(string module) => MissingOnStandby.Contains(module);

    public Document? FindDocument(string name) => Streamed?.Name == name ? Streamed : Documents.Find(name);

    public DaemonState? FindDaemon(DaemonKey key) => DaemonStates.GetValueOrDefault(key);

    public JsonNode? FindCephOption(string name) => name == "osd_pool_default_size" ? JsonValue.Create(3) : null;

    public IDisposable Subscribe(Action<BackendEvent> handler)
    {
        lock (_lock)
        {
            _handlers.Add(handler);
        }

        return new Subscription(() =>
        {
            lock (_lock)
            {
                _handlers.Remove(handler);
            }
        });
    }

    public void Enable(params string[] modules) => SetEnabled(EnabledModules.Union(modules));

    public void Disable(params string[] modules) => SetEnabled(EnabledModules.Except(modules));

    /// <summary>Publishes a document and notifies it when it is new.</summary>
    public void Publish(string name, string json)
    {
        if (Documents.Publish(name, System.Text.Encoding.UTF8.GetBytes(json)))
        {
            Raise(new BackendEvent.Notified(name, JsonValue.Create("")!, Documents.Find(name)!.Version));
        }
    }

    public void Raise(BackendEvent happened)
    {
        lock (_lock)
        {
            foreach (var handler in _handlers)
            {
                handler(happened);
            }
        }

        Touch();
    }

    public Task SetOptionAsync(string key, string? value, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            Options = Options.With(key, value);
        }

        Raise(new BackendEvent.OptionsChanged([key]));
        return Task.CompletedTask;
    }

    public Task SetStoreAsync(string key, string? value, CancellationToken cancellationToken)
    {
        if (IsStoreDown)
        {
            return Task.FromException(new CommandException(Errno.TimedOut, "the monitors did not respond"));
        }

        if (Encoding.UTF8.GetByteCount(value ?? "") > MaxValueBytes)
        {
            return Task.FromException(new PluginSdk.ModuleCallException(-Errno.FileTooBig, "entry size limited"));
        }

        if (FullPrefix is { } full && key.StartsWith(full, StringComparison.Ordinal))
        {
            return Task.FromException(new PluginSdk.ModuleCallException(-Errno.NoSpace, "no space left on device"));
        }

        return SetStoreLaterAsync(key, value);
    }

    /// <summary>A write waits for this task, as it would for slow monitors.</summary>
    public Task StoreGate { get; set; } = Task.CompletedTask;

    private async Task SetStoreLaterAsync(string key, string? value)
    {
        await StoreGate;
        SetStore([key], value);
    }

    /// <summary>Changes several keys in one commit.</summary>
    public void SetStore(ImmutableArray<string> keys, string? value)
    {
        lock (_lock)
        {
            Store = keys.Aggregate(Store, (store, key) => store.With(key, value));
        }

        Raise(new BackendEvent.StoreChanged(keys));
    }

    public Task<KeySnapshot> ReadStoreAsync(string prefix, CancellationToken cancellationToken) => Task.FromResult(Store);

    public Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken) => Task.FromResult(ActiveEpoch);

    public Task<CommandResult> SendCommandAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        Sent.Enqueue((target, command));
        return Task.FromResult(Monitors?.Invoke(command, input) ?? Reply(target, command));
    }

    public Task<CommandTable?> DescribeCommandsAsync(CommandTarget target, CancellationToken cancellationToken) =>
        Descriptions.WaitAsync(cancellationToken);

    public void SetHealthChecks(string owner, ImmutableSortedDictionary<string, HealthCheck> checks)
    {
        _checks[owner] = checks;
        Touch();
    }

    public void UpdateProgress(ProgressEvent progress)
    {
        Progress[progress.Id] = progress;
        Touch();
    }

    public void CompleteProgress(string id)
    {
        Progress.TryRemove(id, out _);
        Touch();
    }

    public void ClearProgress(string owner)
    {
        foreach (var (id, progress) in Progress)
        {
            if (progress.Owner == owner)
            {
                Progress.TryRemove(id, out _);
            }
        }
    }

    public void WriteClusterLog(ClusterLogEntry entry)
    {
        ClusterLog.Enqueue(entry);
        Touch();
    }

    public void SetServiceUri(string module, string? uri)
    {
        if (uri is null)
        {
            Uris.TryRemove(module, out _);
        }
        else
        {
            Uris[module] = uri;
        }

        Touch();
    }

    public bool IsInManagerMap(ClientAddress address) => ListsClients;

    public void SetClients(ImmutableArray<ModuleClient> clients)
    {
        Clients = clients;
        Touch();
    }

    /// <summary>Called when a report of the modules is on its way, before it counts.</summary>
    public Action? Reporting { get; set; }

    public void ReportModules(ImmutableArray<ModuleReport> modules)
    {
        Reporting?.Invoke();
        if (Trouble is { } trouble)
        {
            throw trouble;
        }

        Reported = modules;
        Touch();
    }

    /// <summary>Waits until something that the host did makes <paramref name="condition"/> true.</summary>
    public async Task UntilAsync(Func<MemoryBackend, bool> condition, string what, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout);
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (condition(this))
            {
                return;
            }

            try
            {
                await changed.WaitAsync(limit.Token);
            }
            catch (OperationCanceledException)
            {
                throw new TimeoutException($"after {timeout.TotalSeconds:0} s still not: {what}");
            }
        }
    }

    private void SetEnabled(ImmutableSortedSet<string> modules)
    {
        EnabledModules = modules;
        Raise(new BackendEvent.ModulesChanged());
    }

    private void Touch() =>
        Interlocked.Exchange(ref _changed, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).TrySetResult();

    private sealed class Subscription(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
