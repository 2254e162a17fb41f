using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>An in-memory manager that runs one module and records what it does.</summary>
public sealed class TestHost<TModule> : IAsyncDisposable
    where TModule : MgrModule
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly RecordedHost _host;
    private readonly ModuleInstance _instance;
    private readonly DirectoryInfo _data;
    private readonly TestHostSetup _setup;
    private readonly DeclarationChecks? _checks;
    private readonly List<TestSchedule> _schedules;
    private readonly TestRoutes _routes;
    private bool _stopped;

    private TestHost(
        TestHostSetup setup, ManifestRules? manifest, RecordedHost host, ModuleInstance instance, JsonObject declarations,
        DirectoryInfo data)
    {
        _setup = setup;
        _checks = manifest is null ? null : new DeclarationChecks(declarations, manifest, setup.Options);
        _schedules = [.. declarations["schedules"]!.AsArray()
            .Select(schedule => new TestSchedule(schedule!, declarations["options"]!, setup.Options, setup.Time.GetUtcNow()))];
        _routes = new TestRoutes(declarations["routes"]!, instance.Module!.Host.Rules);
        host.Metrics.Declare(declarations["metrics"]!);
        _data = data;
        _host = host;
        _instance = instance;
        Declarations = declarations;
    }

    /// <summary>The module itself.</summary>
    public TModule Module => (TModule)_instance.Module!;

    /// <summary>What the module declared: commands, options, notify types, whether it can run.</summary>
    public JsonObject Declarations { get; }

    /// <summary>Every line that it has logged so far.</summary>
    public ImmutableList<TestLogLine> Log
    {
        get
        {
            _instance.FlushLog(); // The SDK sends lines in batches, some milliseconds later.
            return _host.Log;
        }
    }

    /// <summary>What it has written to the cluster log: <c>[warning] text</c>.</summary>
    public ImmutableList<string> ClusterLog => _host.ClusterLog;

    /// <summary>The commands that it has sent.</summary>
    public ImmutableList<SentCommand> SentCommands => _host.SentCommands;

    /// <summary>The health checks that it raises now, by code.</summary>
    public ImmutableDictionary<string, ModuleHealthCheck> Health => _host.Health;

    /// <summary>The progress events that it shows now, by id.</summary>
    public ImmutableDictionary<string, (string Message, double Fraction)> Progress => _host.Progress;

    /// <summary>The address that it has published.</summary>
    public string? PublishedUri => _host.Uri;

    /// <summary>Its ServeAsync has returned or failed by itself.</summary>
    public bool ServeEnded => _host.ServeEnded;

    /// <summary>How its ServeAsync failed, with the traceback.</summary>
    public string? ServeError => _host.ServeError;

    /// <summary>Its key-value pairs. Copy them to the <see cref="TestHostSetup.Store"/> of another host to simulate a failover.</summary>
    public IReadOnlyDictionary<string, string> Store => Module.Host.Store.All;

    /// <summary>Sends a command: <c>CommandAsync("hello", new() { ["person"] = "Ada" })</c>.</summary>
    /// <param name="prefix">The command's prefix, such as <c>fs status</c>.</param>
    /// <param name="arguments">Its arguments, by name.</param>
    /// <param name="format"><c>json</c>, <c>json-pretty</c>, <c>yaml</c>, or empty for plain text.</param>
    /// <param name="input">The input, as passed with <c>ceph -i</c>.</param>
    public Task<CommandReply> CommandAsync(string prefix, JsonObject? arguments = null, string format = "", string input = "") =>
        SendAsync(prefix, arguments, format, input, CancellationToken.None);

    /// <summary>Sends a command that returns a <see cref="ResultTable"/>.</summary>
    /// <param name="prefix">The command's prefix, such as <c>fs status</c>.</param>
    /// <param name="arguments">Its arguments, by name.</param>
    /// <returns>The rows as <c>-f json</c> prints them. <see cref="CommandAsync"/> returns the same JSON for every format.</returns>
    /// <exception cref="InvalidOperationException">The command failed or returned no table.</exception>
    public async Task<IReadOnlyList<JsonObject>> TableAsync(string prefix, JsonObject? arguments = null)
    {
        var result = await RunCommandAsync(prefix, arguments, "", "", CancellationToken.None).ConfigureAwait(false);
        return result["table"] is { } table
            ? [.. JsonNode.Parse(ResultTable.ToObjects(table).ToJsonString())!.AsArray().Select(static row => row!.AsObject())]
            : throw new InvalidOperationException($"'{prefix}' returned no table, but the code {result["retval"]}: {result["stderr"]}");
    }

    /// <summary>Moves the clock, and runs each schedule that becomes due, in order and to its end.</summary>
    /// <param name="duration">How far to move the clock.</param>
    /// <exception cref="ModuleCallException">A run failed. The clock stays at its time.</exception>
    public async Task AdvanceAsync(TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
        var clock = _setup.Time as ManualTimeProvider
            ?? throw new InvalidOperationException("the clock cannot be advanced; set TestHostSetup.Time to a ManualTimeProvider");
        var end = clock.GetUtcNow() + duration;
        while (_schedules.MinBy(one => one.NextDue(clock.GetUtcNow())) is { } next
            && next.NextDue(clock.GetUtcNow()) is { } due && due <= end)
        {
            MoveTo(clock, due);
            await RunAsync(next, due, isManual: false).ConfigureAwait(false);
        }

        MoveTo(clock, end);
    }

    /// <summary>Runs a schedule now, as <c>module schedule run</c> does.</summary>
    /// <param name="name">The schedule's name.</param>
    /// <exception cref="ModuleCallException">The run failed.</exception>
    public Task RunScheduleAsync(string name) => RunAsync(
        _schedules.Find(one => one.Name == name) ?? throw new ArgumentException($"the module has no schedule '{name}'", nameof(name)),
        _setup.Time.GetUtcNow(),
        isManual: true);

    /// <summary>Calls one of the module's routes with a key that may write: <c>RequestAsync("GET", "/osds/3?full=true")</c>.</summary>
    /// <param name="method">The HTTP method.</param>
    /// <param name="path">The path, which can have a query string.</param>
    /// <param name="body">An object (sent as JSON), a string or a byte array.</param>
    /// <exception cref="ModuleCallException">The handler threw an exception, for which a client would get status 500.</exception>
    public Task<RouteCallResult> RequestAsync(string method, string path, object? body = null) =>
        CallRouteAsync(TestRoutes.Parse(_setup.ModuleName, method, path, body, Module.Host.Rules.Json));

    /// <summary>Like <see cref="RequestAsync"/>, with control over the headers, the caller and its permission.</summary>
    /// <param name="call">The request. Its module is ignored.</param>
    public Task<RouteCallResult> CallRouteAsync(RouteCall call) =>
        _routes.CallAsync(call, request => AskAsync("route", request, CancellationToken.None));

    /// <summary>The value of a counter's or gauge's series, or null if the series does not exist.</summary>
    /// <param name="name">The metric's declared name.</param>
    /// <param name="labels">One value for each declared label.</param>
    public double? Metric(string name, params string[] labels)
    {
        _instance.FlushMetrics();
        return (double?)_host.Metrics.Find(name, labels, isHistogram: false)?["value"];
    }

    /// <summary>A histogram's series, or null if it does not exist.</summary>
    /// <param name="name">The metric's declared name.</param>
    /// <param name="labels">One value for each declared label.</param>
    public TestHistogram? Histogram(string name, params string[] labels)
    {
        _instance.FlushMetrics();
        return _host.Metrics.Find(name, labels, isHistogram: true) is { } series
            ? new TestHistogram([.. series["counts"]!.AsArray().Select(static count => (long)count!)], (double)series["sum"]!)
            : null;
    }

    /// <summary>Sends a command that the caller can cancel.</summary>
    /// <param name="prefix">The command's prefix, such as <c>fs status</c>.</param>
    /// <param name="arguments">Its arguments, by name.</param>
    /// <param name="caller">Cancels the command.</param>
    public Task<CommandReply> CommandOfImpatientCallerAsync(string prefix, JsonObject? arguments, CancellationToken caller) =>
        SendAsync(prefix, arguments, "", "", caller);

    /// <summary>Sends a notification, and completes when the module has handled it.</summary>
    /// <param name="type">One of <see cref="NotifyType"/> that the module asked for.</param>
    /// <param name="id">The tag of a command, the daemon, or the log entry as JSON text for <c>clog</c>.</param>
    /// <exception cref="InvalidOperationException">The module has not subscribed to this type.</exception>
    public async Task NotifyAsync(string type, string id = "")
    {
        if (!Declarations["notify_types"]!.AsArray().Any(declared => (string?)declared == type))
        {
            throw new InvalidOperationException($"the module is not subscribed to '{type}': add it to [NotifyTypes]");
        }

        var what = new JsonObject { ["type"] = type, ["id"] = type == NotifyType.ClusterLog ? JsonNode.Parse(id) : id, ["version"] = 1 };
        await AskAsync("notify", what, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Calls one of the methods that the module offers to other modules.</summary>
    /// <param name="method">Its name.</param>
    /// <param name="arguments">Its arguments.</param>
    public async Task<JsonNode?> RemoteAsync(string method, params JsonNode?[] arguments)
    {
        var reply = await AskAsync(
            "remote",
            new JsonObject { ["caller"] = "test", ["method"] = method, ["args"] = new JsonArray(arguments), ["kwargs"] = new JsonObject() },
            CancellationToken.None).ConfigureAwait(false);
        return reply["value"];
    }

    /// <summary>Replaces a document with a new version. To notify the module, call <see cref="NotifyAsync"/>.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="json">Its content.</param>
    public void SetDocument(string name, string json) => _host.SetDocument(name, json);

    /// <summary>Changes (null: removes) an option as an operator does; completes when the module has taken it.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="value">Its value.</param>
    public async Task SetOptionAsync(string name, string? value)
    {
        _checks?.CheckOption(name, value);
        var change = new JsonObject { ["module"] = _setup.ModuleName, ["name"] = name, ["value"] = value };
        await _host.CallAsync("set_module_option", change, CancellationToken.None).ConfigureAwait(false);
        await _instance.OptionsApplied.WaitAsync(Limit).ConfigureAwait(false);
    }

    /// <summary>Waits until the module has done something: <c>await host.UntilAsync(h => h.Health.ContainsKey("X"))</c>.</summary>
    /// <param name="condition">Evaluated again after everything that the module does.</param>
    /// <exception cref="TimeoutException">It did not happen within half a minute.</exception>
    public async Task UntilAsync(Func<TestHost<TModule>, bool> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        var deadline = DateTime.UtcNow + Limit;
        while (true)
        {
            var changed = _host.Changed;
            if (condition(this))
            {
                return;
            }

            try
            {
                await changed.WaitAsync(deadline > DateTime.UtcNow ? deadline - DateTime.UtcNow : TimeSpan.Zero).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                throw new TimeoutException(
                    $"the condition was not met within {Limit.TotalSeconds} seconds; serve error: {ServeError ?? "none"}");
            }
        }
    }

    /// <summary>Stops the module as the manager does; fails when its ShutdownAsync fails or takes too long.</summary>
    public Task StopAsync() => StopAsync(ShutdownReason.Exit);

    /// <summary>Stops the module for a reason.</summary>
    /// <param name="reason">What its ShutdownAsync gets.</param>
    /// <returns>For a reload, the state that the module exports; see <see cref="TestHostSetup.State"/>.</returns>
    public async Task<JsonNode?> StopAsync(ShutdownReason reason)
    {
        if (_stopped)
        {
            return null;
        }

        _stopped = true;
        var parameters = new JsonObject
        {
            ["deadline_ms"] = 5000,
            ["reason"] = JsonNamingPolicy.SnakeCaseLower.ConvertName(reason.ToString()),
            ["export_state"] = reason == ShutdownReason.Reload,
        };
        var result = await AskAsync("shutdown", parameters, CancellationToken.None).ConfigureAwait(false);
        return result["state"]?.DeepClone();
    }

    /// <summary>Stops the module and releases it.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await StopAsync().ConfigureAwait(false);
        }
        finally
        {
            await _instance.DisposeAsync().ConfigureAwait(false);
            _data.Delete(recursive: true);
        }
    }

    internal static async Task<TestHost<TModule>> StartAsync(Action<TestHostSetup>? configure)
    {
        var hasSchedule = typeof(TModule).GetMethods(MethodCall.AllMethods)
            .Any(static one => one.IsDefined(typeof(ScheduleAttribute), true));
        var setup = new TestHostSetup { Time = hasSchedule ? new ManualTimeProvider() : TimeProvider.System };
        configure?.Invoke(setup);
        var manifest = setup.Manifest is null ? null : ManifestRules.Load(setup.Manifest);
        var snapshot = setup.Snapshot is null ? null : SnapshotFile.Load(TestFiles.Find(setup.Snapshot));
        setup.ModuleName = manifest?.Name ?? setup.ModuleName;
        var host = new RecordedHost(setup, manifest, snapshot);
        foreach (var (name, json) in setup.Documents)
        {
            host.SetDocument(name, json);
        }

        foreach (var (daemon, json) in snapshot?.Metadata ?? [])
        {
            setup.Metadata.TryAdd(daemon, json);
        }

        var instance = ModuleInstance.Create(typeof(TModule), host, setup.Time);
        instance.ServiceOverrides = setup.ConfigureServices;
        host.Push = (method, parameters) => instance.HandleNotification(method, JsonElement.Parse(parameters.ToJsonString()));
        var data = Directory.CreateTempSubdirectory("mgrp-test-");
        host.DataDirectory = data.FullName;
        TestHost<TModule> result;
        try
        {
            var parameters = JsonElement.Parse(Parameters(setup, manifest, snapshot, data.FullName).ToJsonString());
            var declarations = await instance.HandleAsync("initialize", parameters, default).ConfigureAwait(false);
            result = new TestHost<TModule>(setup, manifest, host, instance, declarations!, data);
            if (setup.State is { } state)
            {
                var import = JsonElement.Parse(new JsonObject { ["state"] = state.DeepClone() }.ToJsonString());
                await instance.HandleAsync("import_state", import, default).ConfigureAwait(false);
            }

            if ((bool)result.Declarations["can_run"]!)
            {
                await result.AskAsync("start", [], CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is ModuleCallException or ArgumentException)
        {
            await instance.DisposeAsync().ConfigureAwait(false);
            data.Delete(recursive: true);
            throw;
        }

        return result;
    }

    private static JsonObject Parameters(TestHostSetup setup, ManifestRules? manifest, SnapshotFile? snapshot, string directory) => new()
    {
        ["protocol"] = 1,
        ["module"] = setup.ModuleName,
        ["path"] = AppContext.BaseDirectory,
        ["mgr_id"] = TestHostSetup.ManagerId,
        ["fsid"] = Replies.Text(snapshot?.Description ?? default, "fsid") ?? "00000000-0000-0000-0000-000000000000",
        ["ceph_version"] = $"ceph version {snapshot?.CephVersion ?? "16.2.15"} (test) {snapshot?.Release ?? "pacific"} (stable)",
        ["release"] = snapshot?.Release ?? "pacific",
        ["options"] = new JsonObject(setup.Options.Select(static pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value))),
        ["normalized"] = OptionTexts.Normalize(setup.Options),
        ["store"] = new JsonObject(setup.Store.Select(static pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value))),
        ["limits"] = new JsonObject { ["metric_series"] = manifest?.MetricSeries },
        ["data_dir"] = directory,
    };

    // A run may itself have moved the clock past the time.
    private static void MoveTo(ManualTimeProvider clock, DateTimeOffset time) =>
        clock.Advance(time > clock.GetUtcNow() ? time - clock.GetUtcNow() : TimeSpan.Zero);

    private Task<JsonObject> RunAsync(TestSchedule schedule, DateTimeOffset due, bool isManual)
    {
        var run = new JsonObject
        {
            ["name"] = schedule.Name,
            ["due"] = due.ToUnixTimeMilliseconds() / 1000.0,
            ["previous"] = schedule.Previous?.ToUnixTimeMilliseconds() / 1000.0,
            ["trigger"] = isManual ? "manual" : "timer",
        };
        schedule.Record(due, isManual);
        return AskAsync("schedule", run, CancellationToken.None);
    }

    private async Task<CommandReply> SendAsync(
        string prefix, JsonObject? arguments, string format, string input, CancellationToken cancellationToken)
    {
        var result = await RunCommandAsync(prefix, arguments, format, input, cancellationToken).ConfigureAwait(false);
        var output = result["table"] is { } table ? ResultText.Format(ResultTable.ToObjects(table), "json") : (string)result["stdout"]!;
        output = output.Length == 0 && result["findings"] is { } findings ? ResultText.Format(findings, "json") : output;
        return new CommandReply((int)result["retval"]!, output, (string)result["stderr"]!);
    }

    private async Task<JsonObject> RunCommandAsync(
        string prefix, JsonObject? arguments, string format, string input, CancellationToken cancellationToken)
    {
        if (_checks?.FindProblem(prefix, arguments ?? []) is { } problem)
        {
            return new JsonObject { ["retval"] = -ErrorCode.Invalid, ["stdout"] = "", ["stderr"] = problem };
        }

        var command = arguments is null ? [] : (JsonObject)arguments.DeepClone();
        command["prefix"] = prefix;
        if (format.Length > 0)
        {
            command["format"] = format;
        }

        var request = new JsonObject { ["cmd"] = command, ["inbuf"] = input, ["session"] = 1 };
        return CallRules.Checked(await AskAsync("command", request, cancellationToken).ConfigureAwait(false));
    }

    private async Task<JsonObject> AskAsync(string method, JsonObject parameters, CancellationToken cancellationToken) =>
        await _instance.HandleAsync(method, JsonElement.Parse(parameters.ToJsonString()), cancellationToken)
            .AsTask().WaitAsync(Limit, CancellationToken.None)
            .ConfigureAwait(false) ?? throw new InvalidOperationException($"the SDK does not know {method}");
}
