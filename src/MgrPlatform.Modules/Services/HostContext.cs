using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Options;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Sandbox;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Storage;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Services;

/// <summary>What the agents of one host have in common. Safe from any thread.</summary>
internal sealed class HostContext(
    ModuleHostOptions options, IModuleBackend backend, TimeProvider time, ILoggerFactory loggers, DocumentFiles documents) : IDisposable
{
    private const int MostCounterViews = 32;
    private const int InitializeReserve = 8192; // For the members after 'store'.
    private readonly long _started = time.GetTimestamp();
    private readonly ConcurrentDictionary<string, ImmutableList<IRunner>> _candidates = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, (long Source, Document Document)> _counters = new(StringComparer.Ordinal);
    private long _lastVersion;

    public ModuleHostOptions Options { get; } = options;

    public IModuleBackend Backend { get; } = backend;

    public TimeProvider Time { get; } = time;

    public ILoggerFactory Loggers { get; } = loggers;

    public ILogger Logger { get; } = loggers.CreateLogger("MgrPlatform.Modules");

    public ModuleCommandTable Commands { get; } = new(time, loggers.CreateLogger("MgrPlatform.Modules"));

    public DocumentFiles Documents { get; } = documents;

    public CounterTableFile CounterTable { get; } = new(backend, documents.Folder);

    public ModuleSandboxes Sandboxes { get; } = new(options, backend, new DocumentLinks(documents.Folder, time));

    public ModuleSecrets Secrets { get; } = new(backend);

    public HostDocuments OwnDocuments => LazyInitializer.EnsureInitialized(ref field, () => new HostDocuments(this));

    /// <summary>What a module gets for this name. The backend is asked first, because a dev cluster can replace any document.</summary>
    public Document? FindDocument(string name) => Backend.FindDocument(name) ?? OwnDocuments.Find(name);

    public DocumentHistory History { get; } = new();

    public CallerSessions Sessions { get; } = new();

    public CrashReports Crashes { get; } = new(backend.Identity, time);

    public ToldByRuns Told { get; } = new(backend);

    public ModuleModes Modes => field ??= new(Backend, Told);

    public ActionLog Actions { get; } = new(backend, time, loggers.CreateLogger("MgrPlatform.Modules"));

    public ActionTriggers Triggers => LazyInitializer.EnsureInitialized(ref field, () => new ActionTriggers(this));

    /// <summary>One calculation of a module at a time: they must not take all processors from the manager.</summary>
    public SemaphoreSlim ArithmeticGate { get; } = new(1);

    public SemaphoreSlim StartGate { get; } = new(options.ParallelStarts);

    /// <summary>Runs that only describe a module have one number, and with it one socket.</summary>
    public SemaphoreSlim DescribeGate { get; } = new(1);

    public ModuleLogFiles LogFiles { get; } = new(options.LogDirectory, backend.Identity.ManagerId);

    public required Func<string, ModuleAgent?> FindModule { get; init; }

    public Func<IEnumerable<ModuleAgent>> Modules { get; init; } = static () => [];

    /// <summary>Called when a run has responded to <c>start</c>.</summary>
    public Action OnRunStarted { get; init; } = static () => { };

    public required Func<CommandRequest, CancellationToken, Task<CommandResult>> ExecuteAsync { get; init; }

    public required Action<BackendEvent.Notified> Notify { get; init; }

    public required Action<ModuleAgent> OnModuleChanged { get; init; }

    public required Func<RunnerStart, IRuntime> RuntimeFor { get; init; }

    /// <summary>Time since the host was created; what the machines reckon with.</summary>
    public TimeSpan Clock() => Time.GetElapsedTime(_started);

    /// <summary>Modules act for the manager: what they may send is what their manifest allows, but they install no code.</summary>
    /// <remarks>A rollback or a change of mode installs no code, so a manifest may name these; <c>*</c> does not grant them.</remarks>
    public CommandCaller CallerFor(string module, PluginCapabilities capabilities) => new(
        $"mgr.{Backend.Identity.ManagerId}.{module}",
        asked => asked.Permission != CommandPermission.Everything
            || asked.Module == module
            || (asked.Prefix is "module rollback" or "module mode" && capabilities.Commands.Contains(asked.Prefix)));

    public string DataFolderOf(string module) => Path.Combine(Options.StateDirectory, "data", module);

    public IEnumerable<IRunner> Candidates(string module) => _candidates.GetValueOrDefault(module, []);

    public void AddCandidate(string module, IRunner runner) =>
        _candidates.AddOrUpdate(module, [runner], (_, runners) => runners.Add(runner));

    public void RemoveCandidate(string module, IRunner runner) =>
        _candidates.AddOrUpdate(module, [], (_, runners) => runners.Remove(runner));

    /// <summary>The counters as a document: one serialisation for every reader of the same view and version.</summary>
    public Document CountersDocument(string view, Func<ReadOnlyMemory<byte>> serialize)
    {
        var source = Backend.CountersVersion;
        if (_counters.Count > MostCounterViews)
        {
            _counters.Clear();
        }

        return _counters.AddOrUpdate(
            view,
            key => (source, new Document(key, Interlocked.Increment(ref _lastVersion), serialize)),
            (key, current) => current.Source == source
                ? current
                : (source, new Document(key, Interlocked.Increment(ref _lastVersion), serialize))).Document;
    }

    /// <summary>Validates and stores an option of a module; the change comes back through the backend.</summary>
    /// <param name="isLoading">
    /// The module sets it while it is constructed, as cephadm does: it has not told yet what options there are, so nothing is validated.
    /// </param>
    /// <returns>The text that was stored.</returns>
    public async Task<string?> SetOptionAsync(
        string module, string name, string? value, bool localized, bool isLoading, CancellationToken cancellationToken)
    {
        var option = localized ? $"{Backend.Identity.ManagerId}/{name}" : name;
        if (!isLoading)
        {
            var agent = FindModule(module) ?? throw OptionChange.NotKnown(module);
            var change = OptionChange.Of(module, agent.Options, name, value, Backend.Options.GetValueOrDefault($"mgr/{module}/{option}"));
            value = change.Text;
            if (change.IsRedundant)
            {
                return value;
            }
        }

        await (Secrets.IsSecret(module, FindModule(module)?.Declarations, option)
            ? Secrets.SetAsync(module, option, value, Time.GetUtcNow(), cancellationToken)
            : Backend.SetOptionAsync($"mgr/{module}/{option}", value, cancellationToken));
        return value;
    }

    /// <summary>Writes the params of <c>initialize</c> (plugin-sdk/protocol, 3.1).</summary>
    /// <returns>The stored pairs that must follow as notifications.</returns>
    public IEnumerable<KeyValuePair<string, string>> WriteInitialize(
        Utf8JsonWriter writer, Plugin plugin, string? entry, RunPurpose purpose)
    {
        var identity = Backend.Identity;
        writer.WriteNumber("protocol", 1);
        writer.WriteString("module", plugin.Name);
        writer.WriteString("path", plugin.Folder);
        writer.WriteString("entry", entry);
        writer.WriteNull("class");
        writer.WriteBoolean("describe", purpose == RunPurpose.Describe);
        writer.WriteBoolean("standby", purpose == RunPurpose.Standby);
        writer.WriteString("mgr_id", identity.ManagerId);
        writer.WriteString("fsid", identity.Fsid);
        writer.WriteString("ceph_version", identity.CephVersion);
        writer.WriteString("release", identity.Release);
        writer.WritePropertyName("options");
        var stored = Secrets.Options;
        WritePairs(writer, stored, $"mgr/{plugin.Name}/");
        NormalizedOptions.Write(writer, stored.Below($"mgr/{plugin.Name}/"));
        var remaining = WriteStore(writer, plugin);
        writer.WriteString("documents", plugin.IsCephPlugin ? "private" : "shared");
        writer.WriteStartObject("limits");
        writer.WriteNumber("message_bytes", Options.Connection.MessageBytes);
        writer.WriteNumber("reply_bytes", Options.Connection.MessageBytes - (64 * 1024));
        writer.WriteNumber("concurrency", plugin.Limits.Concurrency);
        writer.WriteNumber("metric_series", plugin.Limits.MetricSeries);
        writer.WriteEndObject();
        writer.WriteString("data_dir", PrivateFolder.Ensure(DataFolderOf(plugin.Name)));
        return remaining;
    }

    /// <summary>Sends a module's line where its options want it besides the manager's log.</summary>
    public void RouteLogLine(ModuleAgent agent, ModuleLogLine line)
    {
        static bool IsTrue(string? text) => OptionText.Read("bool", text ?? "")?.Text == "true";
        var prefix = $"mgr/{agent.Name}/";
        if (IsTrue(Backend.Options.GetValueOrDefault(prefix + "log_to_file")))
        {
            LogFiles.Write(agent.Name, line);
        }

        string? Option(string name) => Backend.Options.GetValueOrDefault(prefix + name) ?? agent.Current?.Options.Default(name)?.Text;
        if (!IsTrue(Option("log_to_cluster")) || line.Level < ModuleLogLine.Parse(Option("log_to_cluster_level") ?? "info"))
        {
            return;
        }

        var level = line.Level >= LogLevel.Error ? "error" : ModuleLogLine.Name(line.Level);
        var text = ControlCharacters.ReplaceForLog(line.Text);
        if (agent.Plugin is not { IsCephPlugin: true })
        {
            agent.Log.Cluster.WriteOrDrop(Backend, new ClusterLogEntry("cluster", level, $"{agent.Name}: {text}"));
        }
        else if (line.Source is not (ModuleLog.HostSource or ModuleLog.ReloadSource or "stdout" or "stderr"))
        {
            agent.Log.Cluster.WriteOrDrop(Backend, new ClusterLogEntry(agent.Name, level, text));
        }
    }

    public void Dispose()
    {
        Actions.Dispose();
        LogFiles.Dispose();
        ArithmeticGate.Dispose();
        StartGate.Dispose();
        DescribeGate.Dispose();
        Documents.Dispose();
    }

    /// <summary>A store can be larger than a message. The SDKs then read a file, which other runners may not know about.</summary>
    private IEnumerable<KeyValuePair<string, string>> WriteStore(Utf8JsonWriter writer, Plugin plugin)
    {
        var (store, prefix) = (Backend.Store, StoreKey.PrefixOf(plugin.Name));
        var json = JsonBytes.Write(pairs => WritePairs(pairs, store, prefix));
        var readsFile = plugin.Language != PluginLanguage.Executable;
        var room = Options.Connection.MessageBytes - writer.BytesCommitted - writer.BytesPending - InitializeReserve;
        var isInline = json.Length <= (readsFile ? room / 2 : room);
        writer.WritePropertyName("store");
        writer.WriteRawValue(isInline ? json.Span : "{}"u8, skipInputValidation: true);
        if (!isInline && readsFile)
        {
            var document = new Document($"store {plugin.Name}", Interlocked.Increment(ref _lastVersion), () => json);
            writer.WriteString("store_path", Documents.PathOf(document, plugin.Limits.StartTimeout));
        }

        return isInline || readsFile ? [] : store.Below(prefix);
    }

    private static void WritePairs(Utf8JsonWriter writer, KeySnapshot pairs, string prefix)
    {
        writer.WriteStartObject();
        foreach (var (key, value) in pairs.Below(prefix))
        {
            writer.WriteString(key, value);
        }

        writer.WriteEndObject();
    }
}
