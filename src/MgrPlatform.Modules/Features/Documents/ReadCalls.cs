using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Features.Documents;

/// <summary>The reads: documents, counters, metadata.</summary>
internal sealed class ReadCalls(HostEnvironment env, FeatureRegistry features, DocumentFiles files) : IHostFeature
{
    private const string CountersDocument = "counters";
    private const string MonitorConnection = "mon_connection";
    private const int MaxCounterViews = 32;

    // The counters of one daemon are about 20 KB of JSON.
    private const int MinDaemonsToStream = 256;

    private readonly ConcurrentDictionary<string, (long Source, Document Document)> _counters = new(StringComparer.Ordinal);
    private readonly CounterTableFile _counterTable = new(env.Backend, files);
    private readonly DocumentHistory _history = new(env.Time);
    private long _lastVersion;

    private IModuleBackend Backend => env.Backend;

    private IDocumentInterceptor? Interceptor => env.Options.Interceptor?.Documents;

    public void Register(FeatureRegistry registry)
    {
        registry.Calls.Add("get", CallEffect.Read, NeedsNamedDocument, GetAsync);
        Add("get_counters", CountersDocument, parameters => GetCounters(parameters));
        Add("get_counter_table", CountersDocument, _ => GetCounterTable());
        Add("get_counter", CountersDocument, GetCounter);
        Add("get_perf_schema", CountersDocument, parameters => GetPerfSchema(parameters));
        Add("get_server", "servers", GetServer);
        Add("get_metadata", "metadata", GetMetadata);
        Add("get_daemon_status", "metadata", GetDaemonStatus, data: "daemon_status");
        registry.AddStep("documents", () =>
        {
            files.RemoveOld();
            _history.RemoveUnused();
        });

        void Add(string method, string capability, Func<JsonElement, RpcReply> read, string? data = null)
        {
            registry.Calls.Add(method, CallEffect.Read, Needs.Document(capability), ReadAsync);

            async ValueTask<RpcReply> ReadAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
            {
                await Backend.PrepareAsync(data ?? capability, cancellationToken);
                _ = FindRecordedDaemons(data ?? capability); // Fails if a recording lacks the data.
                return read(parameters);
            }
        }
    }

    private static MissingCapability? NeedsNamedDocument(Plugin plugin, JsonElement parameters)
    {
        var name = Text(parameters, "name");
        return name == MonitorConnection ? null : Needs.FindMissingDocument(plugin, name);
    }

    private async Task<Action<Utf8JsonWriter>?> GetAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var name = Text(parameters, "name");
        if (name == MonitorConnection)
        {
            return writer =>
            {
                writer.WriteNumber("version", 0); // It is never cached.
                writer.WriteBoolean("value", Backend.HasMonitorSession);
            };
        }

        PgSelection.Validate(name);
        var query = OptionQueryParser.Parse(name);
        var (have, changes) = query is null ? (Number(parameters, "have"), Flag(parameters, "changes")) : (0, false);

        // These take seconds in a large cluster. The connection must keep reading meanwhile, or the module seems to ignore pings.
        var isSlow = PgSelection.SourceOf(name) is "pg_stats" or "pg_dump" or "pg_progress" or "active_clean_pgs" or "osd_stats";
        return await (isSlow ? Task.Run(ReadAsync, cancellationToken) : ReadAsync());

        async Task<Action<Utf8JsonWriter>> ReadAsync() =>
            await InterceptAsync(caller, name, () => FindAsync(name, query, cancellationToken)) is { } document
                ? WriteDocument(document, have, changes)
                : WriteNothing;
    }

    private async Task<Document?> FindAsync(string name, OptionQuery? query, CancellationToken cancellationToken)
    {
        if (query is not null)
        {
            return await Backend.ReadDaemonOptionsAsync(query, cancellationToken) is { } json
                ? new Document(OptionQueryParser.Document, Interlocked.Increment(ref _lastVersion), () => json)
                : null;
        }

        await Backend.PrepareAsync(PgSelection.SourceOf(name), cancellationToken);
        return features.FindDocument(Backend, name);
    }

    private async Task<Document?> InterceptAsync(ModuleCalls caller, string name, Func<Task<Document?>> find)
    {
        // The host's own documents describe the modules that run now, and not the cluster.
        if (Interceptor is not { } interceptor || features.Documents.ContainsKey(name))
        {
            return await find();
        }

        try
        {
            return await interceptor.InterceptAsync(new(caller.Agent.Name, name, caller.Agent.Secrets.Apply), FindForInterceptorAsync);
        }
        catch (Commands.CommandException error)
        {
            throw new ModuleCallException(-error.Errno, error.Message);
        }

        // The interceptors' projects do not reference the SDK.
        async Task<Document?> FindForInterceptorAsync()
        {
            try
            {
                return await find();
            }
            catch (ModuleCallException error)
            {
                throw new Commands.CommandException(-error.Errno, error.Message);
            }
        }
    }

    private IReadOnlyCollection<DaemonState>? FindRecordedDaemons(string data)
    {
        try
        {
            return Interceptor?.FindDaemons(data);
        }
        catch (Commands.CommandException error)
        {
            throw new ModuleCallException(-error.Errno, error.Message);
        }
    }

    private Action<Utf8JsonWriter> GetCounters(JsonElement parameters)
    {
        var priority = parameters.TryGetProperty("prio_limit", out var limit) && limit.ValueKind == JsonValueKind.Number
            ? limit.GetInt32()
            : 5;
        HashSet<string>? services = parameters.TryGetProperty("services", out var given) && given.ValueKind == JsonValueKind.Array
            ? [.. given.EnumerateArray().Select(service => service.GetString() ?? "")]
            : null;
        var filter = $"{CountersDocument} {priority} {(services is null ? "" : string.Join(' ', services.Order(StringComparer.Ordinal)))}";
        return WriteDocument(
            CachedCounters(filter, writer => WriteCounters(writer, priority, services)), Number(parameters, "have"), changes: false);
    }

    private Action<Utf8JsonWriter> GetCounterTable()
    {
        var path = _counterTable.Write();
        return writer => writer.WriteString("path", path);
    }

    private RpcReply GetCounter(JsonElement parameters)
    {
        if (Flag(parameters, "all"))
        {
            return WriteBatch(DaemonBatches.Samples(OfType(parameters), Text(parameters, "path")));
        }

        var counter = Backend.FindDaemon(Key(parameters))?.Counters.GetValueOrDefault(Text(parameters, "path"));
        var samples = counter?.Samples() ?? [];
        return new RpcReply(writer =>
        {
            writer.WriteStartArray("samples");
            foreach (var sample in samples)
            {
                writer.WriteStartArray();
                writer.WriteNumberValue(sample.Time);
                writer.WriteNumberValue(sample.Value);
                if (counter!.Schema.IsAverage)
                {
                    writer.WriteNumberValue(sample.Count);
                }

                writer.WriteEndArray();
            }

            writer.WriteEndArray();
        });
    }

    private Action<Utf8JsonWriter> GetPerfSchema(JsonElement parameters)
    {
        var key = Key(parameters);
        IEnumerable<DaemonState> daemons = key.Type.Length > 0 && key.Id.Length > 0
            ? (Backend.FindDaemon(key) is { } one ? [one] : [])
            : Backend.Daemons.Where(daemon =>
                (key.Type.Length == 0 || daemon.Key.Type == key.Type) && (key.Id.Length == 0 || daemon.Key.Id == key.Id));
        return writer =>
        {
            foreach (var daemon in daemons)
            {
                writer.WriteStartObject(daemon.Key.ToString());
                foreach (var counter in daemon.Counters.Values)
                {
                    writer.WriteStartObject(counter.Schema.Path);
                    WriteSchema(writer, counter.Schema);
                    writer.WriteEndObject();
                }

                writer.WriteEndObject();
            }
        };
    }

    private RpcReply GetServer(JsonElement parameters)
    {
        var hostname = OptionalText(parameters, "hostname");
        var hosts = (FindRecordedDaemons("servers") ?? Backend.Daemons)
            .Where(daemon => hostname is null || daemon.Hostname == hostname)
            .GroupBy(daemon => daemon.Hostname, StringComparer.Ordinal)
            .OrderBy(host => host.Key, StringComparer.Ordinal);
        if (hostname is not null)
        {
            var host = hosts.FirstOrDefault(host => host.Key == hostname)
                ?? throw new ModuleCallException(-Errno.NotFound, $"no daemon has reported from host '{hostname}'");
            return new RpcReply(writer => WriteServer(writer, host));
        }

        return new RpcReply(
            writer =>
        {
            writer.WriteStartArray();
            foreach (var host in hosts)
            {
                writer.WriteStartObject();
                WriteServer(writer, host);
                writer.WriteEndObject();
            }

            writer.WriteEndArray();
        },
            IsWhole: true);
    }

    private RpcReply GetMetadata(JsonElement parameters)
    {
        var recorded = FindRecordedDaemons("metadata");
        if (Flag(parameters, "all"))
        {
            var daemons = OfType(parameters, recorded);
            return WriteBatch(Flag(parameters, "compact")
                ? DaemonBatches.CompactMetadata(daemons)
                : DaemonBatches.Texts(daemons, static daemon => daemon.Metadata));
        }

        var key = Key(parameters);
        var daemon = recorded is null ? Backend.FindDaemon(key) : recorded.FirstOrDefault(known => known.Key == key);
        return new RpcReply(writer => WriteTexts(writer, "metadata", daemon?.Metadata));
    }

    private RpcReply GetDaemonStatus(JsonElement parameters)
    {
        if (Flag(parameters, "all"))
        {
            return WriteBatch(DaemonBatches.Texts(OfType(parameters), static daemon => daemon.Status));
        }

        var daemon = Backend.FindDaemon(Key(parameters));
        return new RpcReply(writer => WriteTexts(writer, "status", daemon?.Status));
    }

    private IEnumerable<DaemonState> OfType(JsonElement parameters, IReadOnlyCollection<DaemonState>? daemons = null)
    {
        var type = Text(parameters, "type");
        return (daemons ?? Backend.Daemons).Where(daemon => daemon.Key.Type == type);
    }

    private static RpcReply WriteBatch(ReadOnlyMemory<byte> json) => RpcReply.OfLargeValue("daemons", json);

    private static void WriteNothing(Utf8JsonWriter writer)
    {
        writer.WriteNumber("version", 0);
        writer.WriteNull("value");
    }

    /// <param name="changes">The reader can apply changes to the version that it has.</param>
    private Action<Utf8JsonWriter> WriteDocument(Document document, long have, bool changes)
    {
        if (document.Version == have)
        {
            return writer =>
            {
                writer.WriteNumber("version", document.Version);
                writer.WriteBoolean("unchanged", true);
            };
        }

        if (document.IsStreamed || document.Json.Length > env.Options.InlineDocumentBytes)
        {
            if (_history.ChangesSince(changes ? have : 0, document) is { } difference)
            {
                return writer =>
                {
                    writer.WriteNumber("version", document.Version);
                    writer.WriteNumber("from", have);
                    writer.WritePropertyName("changes");
                    writer.WriteRawValue(difference.Span, skipInputValidation: true);
                };
            }

            var path = files.PathOf(document);
            var size = new FileInfo(path).Length;
            return writer =>
            {
                writer.WriteNumber("version", document.Version);
                writer.WriteString("path", path);
                writer.WriteNumber("size", size);
            };
        }

        return writer =>
        {
            writer.WriteNumber("version", document.Version);
            writer.WritePropertyName("value");
            writer.WriteRawValue(document.Json.Span, skipInputValidation: true);
        };
    }

    private void WriteCounters(Utf8JsonWriter writer, int priority, HashSet<string>? services)
    {
        writer.WriteStartObject();
        foreach (var daemon in Backend.Daemons.Where(daemon => services is null || services.Contains(daemon.Key.Type)))
        {
            writer.WriteStartObject(daemon.Key.ToString());
            writer.WriteStartObject("service");
            writer.WriteString("type", daemon.Key.Type);
            writer.WriteString("id", daemon.Key.Id);
            writer.WriteEndObject();
            writer.WriteStartObject("counters");
            foreach (var counter in daemon.Counters.Values.Where(counter => counter.Schema.Priority >= priority))
            {
                WriteCounter(writer, counter);
            }

            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        writer.WriteEndObject();
    }

    private static void WriteCounter(Utf8JsonWriter writer, PerfCounter counter)
    {
        writer.WriteStartObject(counter.Schema.Path);
        WriteSchema(writer, counter.Schema);
        var sample = counter.Latest() ?? default; // A counter without a sample is zero, because every reader expects a value.
        writer.WriteNumber("value", sample.Value);
        if (counter.Schema.IsAverage)
        {
            writer.WriteNumber("count", sample.Count);
        }

        writer.WriteEndObject();
    }

    private static void WriteSchema(Utf8JsonWriter writer, CounterSchema schema)
    {
        writer.WriteNumber("type", schema.Type);
        writer.WriteNumber("priority", schema.Priority);
        writer.WriteNumber("units", schema.Units);
        if (schema.Nick.Length > 0)
        {
            writer.WriteString("nick", schema.Nick);
        }

        writer.WriteString("description", schema.Description);
    }

    private static void WriteServer(Utf8JsonWriter writer, IGrouping<string, DaemonState> host)
    {
        writer.WriteString("hostname", host.Key);
        writer.WriteStartArray("services");
        foreach (var daemon in host)
        {
            writer.WriteStartObject();
            writer.WriteString("type", daemon.Key.Type);
            writer.WriteString("id", daemon.Key.Id);
            writer.WriteString("ceph_version", daemon.Metadata.GetValueOrDefault("ceph_version", ""));
            if (daemon.Metadata.GetValueOrDefault("id") is { Length: > 0 } name)
            {
                writer.WriteString("name", name); // For an RGW, whose numeric ID is not meaningful.
            }

            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteString(
            "ceph_version",
            host.Select(static daemon => daemon.Metadata.GetValueOrDefault("ceph_version")).OfType<string>().LastOrDefault(""));
    }

    private static void WriteTexts(Utf8JsonWriter writer, string name, IReadOnlyDictionary<string, string>? texts)
    {
        if (texts is null)
        {
            writer.WriteNull(name);
            return;
        }

        writer.WriteStartObject(name);
        foreach (var (key, value) in texts)
        {
            writer.WriteString(key, value);
        }

        writer.WriteEndObject();
    }

    private static DaemonKey Key(JsonElement parameters) => new(Text(parameters, "type"), Text(parameters, "id"));

    /// <summary>The counters as a document: one serialisation for every reader of the same view and version.</summary>
    private Document CachedCounters(string view, Action<Utf8JsonWriter> write)
    {
        var source = Backend.CountersVersion;
        if (_counters.Count > MaxCounterViews)
        {
            _counters.Clear();
        }

        return _counters.AddOrUpdate(
            view,
            _ => (source, NewDocument()),
            (_, current) => current.Source == source ? current : (source, NewDocument())).Document;

        Document NewDocument()
        {
            var version = Interlocked.Increment(ref _lastVersion);
            return Backend.Daemons.Count >= MinDaemonsToStream
                ? Document.Streamed(view, version, output => JsonBytes.WriteTo(output, write))
                : new Document(view, version, () => JsonBytes.Write(write));
        }
    }
}
