using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Json;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.PluginSdk;

/// <summary>
/// A module's access to the manager and the cluster. It is thread-safe. A call throws <see cref="ModuleCallException"/> if it fails, or
/// if the manifest does not allow it (errno -13).
/// </summary>
public sealed class ModuleHost
{
    private readonly IHostChannel _channel;
    private readonly DocumentCache _documents;
    private PgStatsReader? _pgStats;

    internal ModuleHost(
        IHostChannel channel, ModuleIdentity identity, ModuleOptions options, ModuleStore store, StoredJson json, TimeProvider time)
    {
        _channel = channel;
        _documents = new DocumentCache(channel, TimeProvider.System);
        Identity = identity;
        Options = options;
        Store = store;
        Time = time;
        Health = new ModuleHealth(channel);
        Progress = new ModuleProgress(channel);
        Jobs = new ModuleJobs(channel, json);
        StoredJson = json;
        Sockets = new ListeningSockets(channel);
    }

    /// <summary>The names and directories of the module, the manager and the cluster.</summary>
    public ModuleIdentity Identity { get; }

    /// <summary>The clock; use it for timers and delays, so that a test can set it.</summary>
    public TimeProvider Time { get; }

    /// <summary>The module's options.</summary>
    public ModuleOptions Options { get; }

    /// <summary>The module's key-value pairs.</summary>
    public ModuleStore Store { get; }

    /// <summary>The module's health checks.</summary>
    public ModuleHealth Health { get; }

    /// <summary>The module's progress events.</summary>
    public ModuleProgress Progress { get; }

    /// <summary>The module's jobs.</summary>
    public ModuleJobs Jobs { get; }

    internal StoredJson StoredJson { get; }

    internal ListeningSockets Sockets { get; }

    internal ReplyLimit ReplyLimit { get; init; } = new();

    internal TaggedCommands TaggedCommands { get; } = new();

    /// <summary>Reads a document of the cluster, such as <c>osd_map</c>. An unchanged document is returned from a cache.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The newest version, or null when there is no such document.</returns>
    public ValueTask<ModuleDocument?> GetAsync(string name, CancellationToken cancellationToken) =>
        _documents.GetAsync("get", name, new JsonObject { ["name"] = name }, cancellationToken);

    /// <summary>Reads a document as records: <c>GetAsync&lt;OsdMapDocument&gt;</c>. Each version is converted only once.</summary>
    /// <typeparam name="TDocument">
    /// <c>OsdMapDocument</c>, <c>DfDocument</c>, <c>HealthDocument</c>, <c>PgSummaryDocument</c>, <c>FsMapDocument</c> or
    /// <c>OsdStatsDocument</c>, from <c>MgrPlatform.PluginSdk.Documents</c>.
    /// </typeparam>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The newest version.</returns>
    /// <exception cref="ModuleCallException">The manifest does not allow the document (-13), or it does not exist (-2).</exception>
    public async ValueTask<TDocument> GetAsync<TDocument>(CancellationToken cancellationToken)
        where TDocument : class, IClusterDocument =>
        _documents.Convert<TDocument>(await GetAsync(TDocument.DocumentName, cancellationToken).ConfigureAwait(false)
            ?? throw new ModuleCallException(-ErrorCode.NotFound, $"the manager has no document '{TDocument.DocumentName}'"));

    /// <summary>Reads some fields of every PG. It needs the document <c>pg_stats</c>, and costs a small part of it.</summary>
    /// <typeparam name="TPg">
    /// A type whose properties name the fields, such as <c>record Pg(string Pgid, string State, long? NumBytes)</c>. All except
    /// <c>Pgid</c> and <c>State</c> must be nullable, because a value that no OSD has reported is null.
    /// </typeparam>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The PGs, ordered by pool and number. Readers of one version share the objects only if they are immutable.</returns>
    /// <exception cref="ModuleCallException">The manifest does not allow the document (-13), or a field is unknown (-22).</exception>
    /// <exception cref="InvalidOperationException">A property is not nullable.</exception>
    public ValueTask<IReadOnlyList<TPg>> GetPgStatsAsync<TPg>(CancellationToken cancellationToken) =>
        LazyInitializer.EnsureInitialized(ref _pgStats, () => new PgStatsReader(_channel)).ReadAsync<TPg>(cancellationToken);

    /// <summary>Reads every daemon's latest counters and their meaning at once: <c>{"osd.0": {"service": …, "counters": …}}</c>.</summary>
    /// <param name="minPriority">Leaves out counters below this priority; 5 is what Ceph's own exporters use.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The newest version, or null when nothing has been reported.</returns>
    public ValueTask<ModuleDocument?> GetCountersAsync(int minPriority, CancellationToken cancellationToken) =>
        _documents.GetAsync(
            "get_counters", $"counters {minPriority}", new JsonObject { ["prio_limit"] = minPriority }, cancellationToken);

    /// <summary>Reads all counters of all daemons without JSON for their values: for exporters on large clusters.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The table, to be disposed.</returns>
    public async ValueTask<ModuleCounterTable> GetCounterTableAsync(CancellationToken cancellationToken)
    {
        var reply = await _channel.CallAsync("get_counter_table", [], cancellationToken).ConfigureAwait(false);
        using var file = File.OpenRead(Replies.Text(reply, "path") ?? "");
        return new ModuleCounterTable(file);
    }

    /// <summary>Reads the samples of one counter, oldest first.</summary>
    /// <param name="type">The daemon's type: <c>osd</c>.</param>
    /// <param name="id">The daemon's id: <c>0</c>.</param>
    /// <param name="path">The counter: <c>osd.op_w</c>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The samples; none when the counter is unknown.</returns>
    public async ValueTask<IReadOnlyList<ModuleCounterSample>> GetCounterAsync(
        string type, string id, string path, CancellationToken cancellationToken)
    {
        var reply = await _channel.CallAsync(
            "get_counter", new JsonObject { ["type"] = type, ["id"] = id, ["path"] = path }, cancellationToken).ConfigureAwait(false);
        return Replies.Samples(reply);
    }

    /// <summary>Reads the descriptions of daemons' counters.</summary>
    /// <param name="type">The daemons' type, or empty for all.</param>
    /// <param name="id">The daemon's id, or empty for all of the type.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns><c>{"osd.0": {"osd.op_w": {"description": …}}}</c>.</returns>
    public ValueTask<JsonElement> GetPerfSchemaAsync(string type, string id, CancellationToken cancellationToken) =>
        _channel.CallAsync("get_perf_schema", new JsonObject { ["type"] = type, ["id"] = id }, cancellationToken);

    /// <summary>Reads the daemons of one host.</summary>
    /// <param name="hostname">The host's name.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns><c>{"hostname": …, "services": [{"type", "id"}], "ceph_version": …}</c>.</returns>
    public ValueTask<JsonElement> GetServerAsync(string hostname, CancellationToken cancellationToken) =>
        _channel.CallAsync("get_server", new JsonObject { ["hostname"] = hostname }, cancellationToken);

    /// <summary>Reads all hosts with their daemons.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A list of what <see cref="GetServerAsync"/> returns.</returns>
    public ValueTask<JsonElement> ListServersAsync(CancellationToken cancellationToken) =>
        _channel.CallAsync("get_server", new JsonObject { ["hostname"] = null }, cancellationToken);

    /// <summary>Reads a daemon's metadata.</summary>
    /// <param name="type">The daemon's type: <c>osd</c>.</param>
    /// <param name="id">The daemon's id: <c>0</c>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>An object of strings, or null if the daemon is unknown.</returns>
    public async ValueTask<JsonElement?> GetMetadataAsync(string type, string id, CancellationToken cancellationToken) =>
        Replies.Member(
            await _channel.CallAsync("get_metadata", new JsonObject { ["type"] = type, ["id"] = id }, cancellationToken)
                .ConfigureAwait(false),
            "metadata");

    /// <summary>Reads the status that a service daemon (<c>rgw</c> …) reports.</summary>
    /// <param name="type">The daemon's type.</param>
    /// <param name="id">The daemon's id.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>An object of strings, or null if the daemon is unknown.</returns>
    public async ValueTask<JsonElement?> GetDaemonStatusAsync(string type, string id, CancellationToken cancellationToken) =>
        Replies.Member(
            await _channel.CallAsync("get_daemon_status", new JsonObject { ["type"] = type, ["id"] = id }, cancellationToken)
                .ConfigureAwait(false),
            "status");

    /// <summary>Reads a configuration option of Ceph itself, as this manager sees it.</summary>
    /// <param name="name">Its name: <c>osd_pool_default_size</c>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The typed value, or null when there is no such option.</returns>
    public async ValueTask<JsonElement?> GetCephOptionAsync(string name, CancellationToken cancellationToken)
    {
        var reply = await _channel.CallAsync("get_ceph_option", new JsonObject { ["name"] = name }, cancellationToken)
            .ConfigureAwait(false);
        return Replies.Member(reply, "value");
    }

    /// <summary>Writes a line to the cluster log.</summary>
    /// <param name="level">The severity.</param>
    /// <param name="message">The line.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="channel">Ceph's channel: <c>cluster</c> or <c>audit</c>.</param>
    /// <returns>A task that completes when the manager has accepted the call.</returns>
    public async Task ClusterLogAsync(
        ClusterLogLevel level, string message, CancellationToken cancellationToken, string channel = "cluster") =>
        await _channel.CallAsync(
            "cluster_log",
            new JsonObject { ["channel"] = channel, ["level"] = Replies.ClusterLevel(level), ["message"] = message },
            cancellationToken).ConfigureAwait(false);

    /// <summary>Sends a command and waits for its outcome; a failure of the command is in the reply, not an exception.</summary>
    /// <param name="target">The recipient of a command.</param>
    /// <param name="command">The command map: <c>{"prefix": "osd tree", "format": "json"}</c>. The callee owns it from now on.</param>
    /// <param name="cancellationToken">Ends the wait; the command may still be carried out.</param>
    /// <param name="input">The input, as passed with <c>ceph -i</c>.</param>
    /// <param name="tag">When given, modules that asked for <see cref="NotifyType.Command"/> are notified after the reply.</param>
    /// <returns>The command's outcome.</returns>
    public ValueTask<CommandReply> SendCommandAsync(
        CephTarget target, JsonObject command, CancellationToken cancellationToken, string input = "", string? tag = null) =>
        new(tag is null
            ? SendAsync(target, command, input, tag, cancellationToken)
            : TaggedCommands.SendAsync(tag, () => SendAsync(target, command, input, tag, cancellationToken)));

    /// <summary>Sends one command line and waits for its outcome. Quotes work as in a shell, but nothing is expanded.</summary>
    /// <param name="line">For example <c>ceph osd out 3</c> or <c>tell osd.3 compact</c>.</param>
    /// <param name="cancellationToken">Ends the wait; the command may still be carried out.</param>
    /// <param name="input">The input, as passed with <c>ceph -i</c>.</param>
    /// <returns>The command's outcome, which is EINVAL for an invalid line.</returns>
    public async ValueTask<CommandReply> SendLineAsync(string line, CancellationToken cancellationToken, string input = "")
    {
        var command = new JsonObject { ["prefix"] = line };
        var call = new JsonObject { ["target"] = "mon", ["id"] = "", ["cmd"] = command, ["is_line"] = true, ["inbuf"] = input };
        return Replies.Reply(await _channel.CallAsync("send_command", CallTrigger.AddTo(call), cancellationToken).ConfigureAwait(false));
    }

    private async Task<CommandReply> SendAsync(
        CephTarget target, JsonObject command, string input, string? tag, CancellationToken cancellationToken)
    {
        if (NonFiniteNumbers.FindProblem(command) is { } problem)
        {
            return CommandReply.Failure(ErrorCode.Invalid, problem);
        }

        var reply = await _channel.CallAsync(
            "send_command",
            CallTrigger.AddTo(
                new JsonObject { ["target"] = target.Type, ["id"] = target.Id, ["cmd"] = command, ["inbuf"] = input, ["tag"] = tag }),
            cancellationToken).ConfigureAwait(false);
        return Replies.Reply(reply);
    }

    /// <summary>Calls a method of another module; the manifest must allow it.</summary>
    /// <param name="module">The other module.</param>
    /// <param name="method">Its method.</param>
    /// <param name="arguments">Positional arguments. The callee owns them from now on.</param>
    /// <param name="named">Named arguments. The callee owns them from now on.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The method's result.</returns>
    public async ValueTask<JsonElement> RemoteAsync(
        string module, string method, JsonArray? arguments, JsonObject? named, CancellationToken cancellationToken)
    {
        var reply = await _channel.CallAsync(
            "remote",
            CallTrigger.AddTo(
                new JsonObject { ["module"] = module, ["method"] = method, ["args"] = arguments ?? [], ["kwargs"] = named ?? [] }),
            cancellationToken).ConfigureAwait(false);
        return Replies.Member(reply, "value") ?? default;
    }

    /// <summary>Calls an HTTP route of a module, as <c>rest</c> does. Needs the capability <c>call_routes</c>.</summary>
    /// <param name="call">The request.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The handler's response of up to 64 MiB, whatever its status code.</returns>
    /// <exception cref="ModuleCallException">
    /// There is no such module or path (-2), the method is wrong (-95), the route needs write permission (-13), the module is not
    /// running or its queue is full (-11), the handler timed out (-110) or it failed (-5).
    /// </exception>
    public async ValueTask<RouteCallResult> CallRouteAsync(RouteCall call, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(call);
        var parameters = CallTrigger.AddTransactionsTo(RouteJson.Of(call));
        parameters["body_base64"] = Convert.ToBase64String(call.Body.Span);
        return RouteJson.Result(await _channel.CallAsync("call_route", parameters, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Like <see cref="CallRouteAsync"/>, but for bodies of any size, and for event streams.</summary>
    /// <param name="call">The request.</param>
    /// <param name="body">A stream to send instead of the request's body, or null. It is read only once the request is allowed.</param>
    /// <param name="length">The length of that stream, if it is known.</param>
    /// <param name="cancellationToken">Ends the wait for the status and the headers.</param>
    /// <returns>The handler's response, which must be disposed.</returns>
    /// <exception cref="ModuleCallException">As for <see cref="CallRouteAsync"/>.</exception>
    public ValueTask<RouteCallResponse> OpenRouteAsync(RouteCall call, Stream? body, long? length, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(call);
        return RouteCallResponse.OpenAsync((Hosting.Frames.IBodyChannel)_channel, call, body, length, cancellationToken);
    }

    /// <summary>
    /// Gets a listening TCP socket that the manager keeps open across reloads and crashes. Needs <c>keep_ports</c> in the manifest. Call it
    /// in <c>ServeAsync</c>.
    /// </summary>
    /// <param name="endPoint">The address <c>::</c> also accepts IPv4, and port 0 selects a free port.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The socket. Dispose it to stop accepting; new connections then wait for the next run.</returns>
    public Task<Socket> ListenAsync(IPEndPoint endPoint, CancellationToken cancellationToken) =>
        Sockets.ListenAsync(endPoint, cancellationToken);

    /// <summary>Publishes the module's address in <c>mgr services</c>. Null removes it.</summary>
    /// <param name="uri">The address.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A task that completes when the manager has accepted the call.</returns>
    public async Task SetUriAsync(Uri? uri, CancellationToken cancellationToken) =>
        await _channel.CallAsync("set_uri", new JsonObject { ["uri"] = uri?.ToString() }, cancellationToken).ConfigureAwait(false);

    /// <summary>Publishes a further address under its own name. Null removes it.</summary>
    /// <param name="name">The name in <c>mgr services</c>. It must not be another module's name.</param>
    /// <param name="uri">The address.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A task that completes when the manager has accepted the call.</returns>
    public async Task SetServiceUriAsync(string name, Uri? uri, CancellationToken cancellationToken) =>
        await _channel.CallAsync("set_uri", new JsonObject { ["name"] = name, ["uri"] = uri?.ToString() }, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Reads this module's address on the active manager. Needs the document <c>mgr_map</c>.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Null while it has published no address.</returns>
    public async ValueTask<Uri?> GetActiveUriAsync(CancellationToken cancellationToken) =>
        await GetAsync("mgr_map", cancellationToken).ConfigureAwait(false) is { } map
            && Replies.Member(map.Root, "services") is { } services
            && Uri.TryCreate(Replies.Text(services, Identity.Module), UriKind.Absolute, out var uri) ? uri : null;

    /// <summary>
    /// Makes daemons count operations by client, pool or object, until the module stops. Needs the document <c>perf_queries</c>.
    /// </summary>
    /// <param name="service"><c>osd</c> or <c>mds</c>.</param>
    /// <param name="query"><c>{"key_descriptor": [{"type", "regex"}], "performance_counter_descriptors": ["ops"]}</c>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The query's number.</returns>
    public async ValueTask<long> AddPerfQueryAsync(string service, JsonObject query, CancellationToken cancellationToken)
    {
        var parameters = new JsonObject { ["service"] = service, ["query"] = query.DeepClone() };
        return Replies.Integer(await _channel.CallAsync("perf_query_add", parameters, cancellationToken).ConfigureAwait(false), "id");
    }

    /// <summary>Takes what was reported to a query since the last call.</summary>
    /// <param name="id">The query's number.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns><c>{"rows": [{"key": [["2"]], "counters": [[17, 0]]}], "dropped": 0, "delayed_ranks": [], "reported": …}</c>.</returns>
    public ValueTask<JsonElement> TakePerfQueryAsync(long id, CancellationToken cancellationToken) =>
        _channel.CallAsync("perf_query_take", new JsonObject { ["id"] = id }, cancellationToken);

    /// <summary>Removes a query.</summary>
    /// <param name="id">The query's number.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A task that completes when the manager has accepted the call.</returns>
    public async Task RemovePerfQueryAsync(long id, CancellationToken cancellationToken) =>
        await _channel.CallAsync("perf_query_remove", new JsonObject { ["id"] = id }, cancellationToken).ConfigureAwait(false);

    /// <summary>Loads the OSDs, pools and PGs with their sizes and legal moves. Requires the document <c>placement</c>.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The model of the newest OSD map.</returns>
    public ValueTask<PlacementModel> GetPlacementModelAsync(CancellationToken cancellationToken) =>
        PlacementModel.LoadAsync(_channel, cancellationToken);

    /// <summary>The typed form of <see cref="PlacementModel.AssessAsync"/>. Requires the document <c>placement</c>, but no model.</summary>
    /// <param name="request">What to assess.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The verdict, its reasons, and the cluster before and after.</returns>
    /// <exception cref="ModuleCallException">Ceph would refuse a command; the error is the monitors'.</exception>
    public ValueTask<PreviewResult> PreviewAsync(PreviewRequest request, CancellationToken cancellationToken) =>
        PlacementModel.PreviewAsync(_channel, request, cancellationToken);

    /// <summary>Computes the placement of a pool's PGs. Requires the document <c>osd_map</c>.</summary>
    /// <param name="pool">The pool's number.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="seed">Only the PG of this number.</param>
    /// <param name="draft">Changes to simulate: <c>{"weights": {"3": 0.5}}</c>. The callee owns it from now on.</param>
    /// <returns>A list of <c>{"up": [2, 0], "up_primary": 2, "acting": [2, 0], "acting_primary": 2}</c>, by PG number.</returns>
    public async ValueTask<JsonElement> GetPlacementAsync(
        long pool, CancellationToken cancellationToken, uint? seed = null, JsonObject? draft = null)
    {
        var parameters = new JsonObject { ["pool"] = pool, ["draft"] = draft ?? [] };
        if (seed is not null)
        {
            parameters["seed"] = seed;
        }

        return (await _channel.CallAsync("get_placement", parameters, cancellationToken).ConfigureAwait(false)).GetProperty("groups");
    }

    /// <summary>Computes upmap entries that would balance pools, without applying them. Needs the document <c>osd_map</c>.</summary>
    /// <param name="pools">The pools' names.</param>
    /// <param name="maxDeviation">The number of PGs by which an OSD may deviate from its share.</param>
    /// <param name="maxMoves">The maximum number of changes.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="draft">Changes to simulate: <c>{"weights": {"3": 0.5}}</c>. The callee owns it from now on.</param>
    /// <returns><c>{"moves": 1, "upmap_items": {"1.a": [[0, 4]]}}</c>, for <c>osd pg-upmap-items</c>.</returns>
    public ValueTask<JsonElement> GetUpmapsAsync(
        IEnumerable<string> pools, int maxDeviation, int maxMoves, CancellationToken cancellationToken, JsonObject? draft = null) =>
        _channel.CallAsync(
            "get_upmaps",
            new JsonObject
            {
                ["pools"] = new JsonArray([.. pools.Select(static pool => (JsonNode)pool)]),
                ["max_deviation"] = maxDeviation,
                ["max_moves"] = maxMoves,
                ["draft"] = draft ?? [],
            },
            cancellationToken);

    /// <summary>
    /// Reads the settings with which a librados client authenticates: paths, never a key. Needs the capability <c>rados</c>.
    /// </summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns><c>{"name": "mgr.y", "cluster": "ceph", "conf": …, "options": {"keyring": …}}</c>.</returns>
    public ValueTask<JsonElement> GetRadosLoginAsync(CancellationToken cancellationToken) =>
        _channel.CallAsync("get_rados", [], cancellationToken);

    /// <summary>Renders a Scriban template in the manager. An error in it throws <see cref="ModuleCallException"/>.</summary>
    public async ValueTask<string> RenderTemplateAsync(string template, JsonObject values, CancellationToken cancellationToken)
    {
        var parameters = new JsonObject { ["template"] = template, ["values"] = values.DeepClone() };
        return Replies.Text(await _channel.CallAsync("render", parameters, cancellationToken).ConfigureAwait(false), "text") ?? "";
    }

    /// <summary>Registers a librados client, which the monitors then blocklist on failover. Call it once the client is connected.</summary>
    /// <param name="addresses">The addresses that librados reports: <c>10.0.0.1:0/123</c>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="name">Defaults to the module's name.</param>
    /// <param name="replace">Unregisters this instance's other clients of that name.</param>
    /// <returns>A task that completes when the manager has accepted the call.</returns>
    public async Task RegisterClientAsync(
        string addresses, CancellationToken cancellationToken, string? name = null, bool replace = false) =>
        await _channel.CallAsync(
            "register_client", new JsonObject { ["name"] = name, ["addresses"] = addresses, ["replace"] = replace }, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Unregisters a client that has been closed.</summary>
    /// <param name="addresses">As they were registered.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="name">As it was registered.</param>
    /// <returns>A task that completes when the manager has accepted the call.</returns>
    public async Task UnregisterClientAsync(string addresses, CancellationToken cancellationToken, string? name = null) =>
        await _channel.CallAsync("unregister_client", new JsonObject { ["name"] = name, ["addresses"] = addresses }, cancellationToken)
            .ConfigureAwait(false);

    internal async ValueTask<bool> IsAuthorizedAsync(
        long session, IReadOnlyDictionary<string, string> arguments, CancellationToken cancellationToken)
    {
        var map = new JsonObject();
        foreach (var (name, value) in arguments)
        {
            map[name] = value;
        }

        var reply = await _channel.CallAsync(
            "is_authorized", new JsonObject { ["session"] = session, ["args"] = map }, cancellationToken).ConfigureAwait(false);
        return Replies.Member(reply, "allowed") is { ValueKind: JsonValueKind.True };
    }
}
