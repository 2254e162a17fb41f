using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.AspNetCore.WebUtilities;

namespace MgrPlatform.TestKit.Sdk;

/// <summary>
/// Drives a .NET module through the SDK, in memory. It has none of the host's rules, and must get none: test those on the real host.
/// </summary>
public sealed class FakeModuleHost<TModule> : IAsyncDisposable
    where TModule : MgrModule
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("mgrp-test-");
    private readonly FakeHostSetup _setup;
    private readonly FakeChannel _channel;
    private readonly ModuleInstance _instance;

    internal FakeModuleHost(FakeHostSetup setup)
    {
        _setup = setup;
        _channel = new FakeChannel(setup, _data.FullName);
        _instance = ModuleInstance.Create(typeof(TModule), _channel, setup.Time);
        _instance.ServiceOverrides = setup.ConfigureServices;
        _channel.Push = (method, parameters) => _instance.HandleNotification(method, JsonElement.Parse(parameters.ToJsonString()));
    }

    public TModule Module => (TModule)_instance.Module!;

    /// <summary>The result of <c>initialize</c>.</summary>
    public JsonObject Declarations { get; private set; } = [];

    public ImmutableList<LoggedLine> Log
    {
        get
        {
            _instance.FlushLog(); // The SDK sends lines in batches, some milliseconds later.
            return _channel.Log;
        }
    }

    /// <summary>Lines such as <c>[warning] text</c>.</summary>
    public ImmutableList<string> ClusterLog => _channel.ClusterLog;

    public int WaitingTransactions => _channel.WaitingTransactions;

    public ImmutableList<SentCommand> SentCommands => _channel.SentCommands;

    public ImmutableDictionary<string, ModuleHealthCheck> Health => _channel.Health;

    public string? PublishedUri => _channel.Uri;

    /// <summary>Whether ServeAsync has returned or failed by itself.</summary>
    public bool ServeEnded => _channel.ServeEnd is not null;

    public string? ServeError => (string?)_channel.ServeEnd?["error"]?["traceback"];

    public IReadOnlyDictionary<string, string> Store => Module.Host.Store.All;

    /// <summary>Sends a request of the runner protocol.</summary>
    public async Task<JsonObject> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken) =>
        await _instance.HandleAsync(method, JsonElement.Parse(parameters.ToJsonString()), cancellationToken)
            .AsTask().WaitAsync(Limit, CancellationToken.None) ?? throw new InvalidOperationException($"the SDK does not know {method}");

    /// <summary>A table or findings are returned as JSON in every format, because only the real host renders them.</summary>
    public async Task<CommandReply> CommandAsync(string prefix, JsonObject? arguments = null, string format = "", string input = "")
    {
        var command = arguments?.DeepClone() ?? new JsonObject();
        command["prefix"] = prefix;
        if (format.Length > 0)
        {
            command["format"] = format;
        }

        var result = await CallAsync("command", new JsonObject { ["cmd"] = command, ["inbuf"] = input, ["session"] = 1 }, default);
        var output = result["table"] is { } table ? ResultText.Format(ResultTable.ToObjects(table), "json") : (string)result["stdout"]!;
        output = output.Length == 0 && result["findings"] is { } findings ? ResultText.Format(findings, "json") : output;
        return new CommandReply((int)result["retval"]!, output, (string)result["stderr"]!);
    }

    public Task RunScheduleAsync(string name) =>
        CallAsync("schedule", new JsonObject { ["name"] = name, ["due"] = _setup.Time.GetUtcNow().ToUnixTimeSeconds() }, default);

    /// <summary>Calls the route that matches a path, which can have a query string.</summary>
    public Task<RouteCallResult> RequestAsync(string method, string target, string body = "")
    {
        var parts = target.Split('?', 2);
        return CallRouteAsync(new RouteCall("", method, parts[0])
        {
            Query = QueryHelpers.ParseQuery(parts.ElementAtOrDefault(1))
                .ToDictionary(static pair => pair.Key, static pair => pair.Value.OfType<string>().ToArray()),
            Body = Encoding.UTF8.GetBytes(body),
        });
    }

    public async Task<RouteCallResult> CallRouteAsync(RouteCall call)
    {
        var (result, body) = await OpenRouteAsync(call, new MessageBody { Bytes = call.Body });
        var bytes = body is null
            ? Encoding.UTF8.GetBytes(ResultText.Format(result["json"], "json"))
            : await FakeChannel.ReadAllAsync(body.Open()).WaitAsync(Limit);
        return new RouteCallResult((int)result["status"]!, result["headers"].Deserialize<Dictionary<string, string>>()!, bytes);
    }

    /// <returns>The result of <c>route</c>, and its body unless the real host would render that.</returns>
    internal async Task<(JsonObject Result, MessageBody? Body)> OpenRouteAsync(RouteCall call, MessageBody body)
    {
        var (route, values) = Declarations["routes"]!.AsArray()
            .Where(declared => (string?)declared!["method"] == call.Method)
            .Select(declared => (Route: (string)declared!["path"]!, Values: Match((string)declared["path"]!, call.Path)))
            .Where(static match => match.Values is not null)
            .OrderBy(static match => match.Values!.Count)
            .First();
        var request = RouteJson.Of(call);
        request["route"] = route;
        request["params"] = values;
        return await SendRouteAsync(request, body, default);
    }

    /// <summary>Sends <c>route</c> with these parameters.</summary>
    internal async Task<(JsonObject Result, MessageBody? Body)> SendRouteAsync(
        JsonObject request, MessageBody body, CancellationToken cancellationToken)
    {
        var bodies = new RouteBodies(body);
        var result = await _instance.HandleAsync("route", JsonElement.Parse(request.ToJsonString()), bodies, cancellationToken)
            .AsTask().WaitAsync(Limit, CancellationToken.None);
        return (result!, bodies.Response);
    }

    /// <summary>The series as the module has sent it, or null.</summary>
    public JsonNode? FindSeries(string name, params string[] labels)
    {
        _instance.FlushMetrics();
        return _channel.Series.GetValueOrDefault(name + ProtocolJson.From(labels)!.ToJsonString());
    }

    public double? Metric(string name, params string[] labels) => (double?)FindSeries(name, labels)?["value"];

    /// <param name="id">For <c>clog</c>, the log entry as JSON text.</param>
    public Task NotifyAsync(string type, string id = "") => CallAsync(
        "notify", new JsonObject { ["type"] = type, ["id"] = type == NotifyType.ClusterLog ? JsonNode.Parse(id) : id, ["version"] = 1 },
        default);

    public async Task<JsonNode?> RemoteAsync(string method, params JsonNode?[] arguments) =>
        (await CallAsync("remote", new JsonObject { ["method"] = method, ["args"] = new JsonArray(arguments) }, default))["value"];

    public void SetDocument(string name, string json) => _channel.SetDocument(name, json);

    /// <summary>Changes an option, or removes it for null, and completes when the module has handled that.</summary>
    public async Task SetOptionAsync(string name, string? value)
    {
        await _channel.CallAsync("set_module_option", new JsonObject { ["name"] = name, ["value"] = value }, default);
        await _instance.OptionsApplied.WaitAsync(Limit);
    }

    /// <summary>Evaluates the condition after each call of the module, until it is true.</summary>
    public async Task UntilAsync(Func<FakeModuleHost<TModule>, bool> condition)
    {
        using var limit = new CancellationTokenSource(Limit);
        for (var changed = _channel.Changed; !condition(this); changed = _channel.Changed)
        {
            await changed.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (limit.IsCancellationRequested)
            {
                throw new TimeoutException($"the condition was not met within {Limit.TotalSeconds} s; serve error: {ServeError ?? "none"}");
            }
        }
    }

    /// <returns>For a reload, the state that the module exports.</returns>
    public async Task<JsonNode?> StopAsync(ShutdownReason reason = ShutdownReason.Exit)
    {
        var parameters = new JsonObject
        {
            ["reason"] = JsonNamingPolicy.SnakeCaseLower.ConvertName(reason.ToString()),
            ["export_state"] = reason == ShutdownReason.Reload,
        };
        return (await CallAsync("shutdown", parameters, default))["state"]?.DeepClone();
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await StopAsync();
        }
        finally
        {
            await _instance.DisposeAsync();
            _data.Delete(recursive: true);
        }
    }

    internal async Task StartAsync()
    {
        var parameters = new JsonObject
        {
            ["module"] = "module_under_test",
            ["path"] = AppContext.BaseDirectory,
            ["data_dir"] = _data.FullName,
            ["mgr_id"] = "x",
            ["fsid"] = Guid.Empty.ToString(),
            ["ceph_version"] = "ceph version 16.2.15 (test) pacific (stable)",
            ["release"] = "pacific",
            ["options"] = JsonSerializer.SerializeToNode(_setup.Options),
            ["store"] = JsonSerializer.SerializeToNode(_setup.Store),
            ["stored_json"] = _setup.StoredForm,
            ["standby"] = _setup.IsStandby,
        };
        Declarations = await CallAsync("initialize", parameters, default);
        if (_setup.State is { } state)
        {
            await CallAsync("import_state", new JsonObject { ["state"] = state.DeepClone() }, default);
        }

        await CallAsync("start", [], default);
    }

    /// <returns>The values of the route's parameters, or null if the path does not match.</returns>
    private static JsonObject? Match(string route, string path)
    {
        var (declared, given) = (route.Trim('/').Split('/'), path.Trim('/').Split('/'));
        var pairs = declared.Zip(given).ToLookup(static pair => pair.First.StartsWith('{'));
        return declared.Length == given.Length && pairs[false].All(static pair => pair.First == pair.Second)
            ? new JsonObject(pairs[true].Select(static pair => KeyValuePair.Create(pair.First[1..^1], (JsonNode?)pair.Second)))
            : null;
    }
}
