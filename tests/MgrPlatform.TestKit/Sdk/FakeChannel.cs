using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.TestKit.Sdk;

/// <summary>Replies to a module's calls from the setup, and records them.</summary>
internal sealed class FakeChannel(FakeHostSetup setup, string dataDirectory) : IHostChannel, IBodyChannel
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, (long Version, string Json)> _documents =
        setup.Documents.ToDictionary(static pair => pair.Key, static pair => (1L, pair.Value));

    private readonly Queue<TaskCompletionSource> _transactions = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ImmutableList<LoggedLine> Log { get; private set; } = [];

    public ImmutableList<string> ClusterLog { get; private set; } = [];

    public ImmutableList<SentCommand> SentCommands { get; private set; } = [];

    public ImmutableDictionary<string, ModuleHealthCheck> Health { get; private set; } = [];

    /// <summary>By the metric's name and its labels as JSON.</summary>
    public ConcurrentDictionary<string, JsonNode> Series { get; } = [];

    /// <summary>The number of transactions that wait for the open one.</summary>
    public int WaitingTransactions => Math.Max(0, _transactions.Count - 1);

    public string? Uri { get; private set; }

    /// <summary>The parameters of <c>serve_ended</c>.</summary>
    public JsonObject? ServeEnd { get; private set; }

    /// <summary>Gets what the host sends to the module after a write.</summary>
    public Action<string, JsonObject>? Push { get; set; }

    /// <summary>Completes at the module's next call or notification.</summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    public void SetDocument(string name, string json)
    {
        lock (_gate)
        {
            _documents[name] = (_documents.GetValueOrDefault(name).Version + 1, json);
        }
    }

    public async ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (setup.Denied.Contains(method))
        {
            throw new ModuleCallException(-ErrorCode.AccessDenied, $"the manifest does not allow {method}");
        }

        if (method == "begin_transaction")
        {
            await WaitForTurnAsync();
        }

        var writes = method switch
        {
            "set_store" => [Text(parameters, "key")],
            "end_transaction" => WritesOf(parameters).Select(static write => write.Key),
            _ => [],
        };
        foreach (var key in writes)
        {
            await setup.BeforeStoreWrite(key);
        }

        JsonNode reply;
        lock (_gate)
        {
            reply = Reply(method, parameters);
        }

        Signal();
        return JsonElement.Parse(reply.ToJsonString());
    }

    public async ValueTask<(JsonElement Result, MessageBody Body)> CallAsync(
        string method, JsonObject parameters, MessageBody body, CancellationToken cancellationToken)
    {
        var (call, request) = (ReadRouteCall(parameters), body.Open());
        var (head, stream) = setup.AnswerRouteStream is { } answer
            ? await answer(call, request)
            : (setup.AnswerRoute(call with { Body = await ReadAllAsync(request) }), null);
        var result = ToJson(head);
        if (stream is null)
        {
            return (JsonElement.Parse(result.ToJsonString()), new MessageBody { Bytes = head.Body });
        }

        var pipe = new BodyPipe();
        result["length"] = head.Headers.TryGetValue("content-length", out var length) ? JsonNode.Parse(length) : null;
        _ = CopyAsync(stream, pipe);
        return (JsonElement.Parse(result.ToJsonString()), new MessageBody { Pipe = pipe });
    }

    public static async Task<byte[]> ReadAllAsync(Stream stream)
    {
        using var bytes = new MemoryStream();
        await stream.CopyToAsync(bytes);
        return bytes.ToArray();
    }

    public void Notify(string method, JsonObject parameters)
    {
        lock (_gate)
        {
            if (method == "log")
            {
                Log = Log.AddRange(parameters["lines"].Deserialize<LoggedLine[]>(JsonSerializerOptions.Web)!);
            }
            else if (method == "metrics")
            {
                RecordMetrics(parameters);
            }
            else if (method == "serve_ended")
            {
                ServeEnd = parameters;
            }
        }

        Signal();
    }

    private static string Text(JsonObject parameters, string name) => (string?)parameters[name] ?? "";

    private static JsonObject WritesOf(JsonObject parameters) => parameters["writes"]?.AsObject() ?? [];

    private static string SeriesKey(JsonNode series) => $"{series["name"]}{series["labels"]!.ToJsonString()}";

    private static ModuleHealthCheck ReadCheck(string code, JsonNode check) => new(code, (string)check["summary"]!)
    {
        IsError = (string?)check["severity"] == "error",
        Count = (long)check["count"]!,
        Detail = [.. check["detail"]!.AsArray().Select(static line => (string)line!)],
        Explanation = (string?)check["explanation"],
        Remedy = (string?)check["remedy"],
    };

    private static RouteCall ReadRouteCall(JsonObject parameters) =>
        new(Text(parameters, "module"), Text(parameters, "method"), Text(parameters, "path"))
        {
            Query = parameters["query"].Deserialize<Dictionary<string, string[]>>()!,
            QueryText = (string?)parameters["query_text"],
            Origin = (string?)parameters["origin"],
            Headers = parameters["headers"].Deserialize<Dictionary<string, string>>()!,
            Caller = Text(parameters, "caller"),
            KeyKind = Enum.Parse<ApiKeyKind>($"{parameters["key_kind"] ?? "unknown"}".Replace("_", "", StringComparison.Ordinal), true),
            MayWrite = (bool)parameters["may_write"]!,
            AuditName = (string?)parameters["audit_name"],
        };

    private static JsonObject ToJson(RouteCallResult result) =>
        new() { ["status"] = result.Status, ["headers"] = JsonSerializer.SerializeToNode(result.Headers) };

    private static async Task CopyAsync(Stream source, BodyPipe pipe)
    {
        await using var closing = source;
        try
        {
            await pipe.CopyFromAsync(source, long.MaxValue, pipe.Aborted);
            pipe.Complete();
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ModuleCallException)
        {
            pipe.Abort(new ModuleCallException(-ErrorCode.InputOutput, error.Message));
        }
    }

    private void Signal() => Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    private Task WaitForTurnAsync()
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            _transactions.Enqueue(turn);
            _transactions.Peek().TrySetResult();
        }

        Signal();
        return turn.Task;
    }

    private void RecordMetrics(JsonObject changes)
    {
        foreach (var series in changes["removed"]?.AsArray() ?? [])
        {
            Series.TryRemove(SeriesKey(series!), out _);
        }

        foreach (var series in changes["series"]?.AsArray() ?? [])
        {
            Series[SeriesKey(series!)] = series!;
        }
    }

    private JsonNode Reply(string method, JsonObject parameters)
    {
        switch (method)
        {
            case "get":
                return GetDocument(Text(parameters, "name"), (long?)parameters["have"]);
            case "get_counter_table":
                return GetEmptyCounterTable();
            case "get_metadata":
                return new JsonObject { ["metadata"] = null };
            case "get_ceph_option" or "get_module_option":
                return new JsonObject { ["value"] = null };
            case "get_server":
                return JsonNode.Parse(setup.Servers)!;
            case "send_command":
                return SendCommand(parameters);
            case "call_route":
                return CallRoute(parameters);
            case "listen":
                return new JsonObject { ["id"] = 0, ["runner_binds"] = true };
            case "set_module_option":
                Store("options", setup.Options, Text(parameters, "name"), (string?)parameters["value"]);
                break;
            case "set_store":
                Store("store", setup.Store, Text(parameters, "key"), (string?)parameters["value"]);
                break;
            case "begin_transaction":
                return new JsonObject { ["transaction"] = 1 };
            case "end_transaction":
                WritesOf(parameters).ToList().ForEach(write => Store("store", setup.Store, write.Key, (string?)write.Value));
                _transactions.TryDequeue(out _);
                _transactions.FirstOrDefault()?.TrySetResult();
                break;
            case "set_health_checks":
                Health = parameters["checks"]!.AsObject()
                    .ToImmutableDictionary(static one => one.Key, static one => ReadCheck(one.Key, one.Value!));
                break;
            case "cluster_log":
                ClusterLog = ClusterLog.Add($"[{parameters["level"]}] {parameters["message"]}");
                break;
            case "set_uri":
                Uri = parameters.ContainsKey("name") ? Uri : (string?)parameters["uri"];
                break;
            default:
                throw new ModuleCallException(-ErrorCode.NotSupported, $"the fake host does not support {method}");
        }

        return new JsonObject();
    }

    private JsonObject GetDocument(string name, long? knownVersion)
    {
        // Any selection of fields gets the test's document unchanged.
        var (version, json) = _documents.GetValueOrDefault(name.StartsWith("pg_stats ", StringComparison.Ordinal) ? "pg_stats" : name);
        return json is not null && knownVersion == version
            ? new JsonObject { ["version"] = version, ["unchanged"] = true }
            : new JsonObject { ["version"] = version, ["value"] = JsonNode.Parse(json ?? "null") };
    }

    private JsonObject GetEmptyCounterTable()
    {
        var path = Path.Combine(dataDirectory, ".counter-table");
        if (!File.Exists(path))
        {
            File.WriteAllText(path, "[]\n");
        }

        return new JsonObject { ["path"] = path };
    }

    private void Store(string notification, IDictionary<string, string> pairs, string key, string? value)
    {
        if (value is null)
        {
            pairs.Remove(key);
            Push?.Invoke(notification, new JsonObject { ["removed"] = new JsonArray(key) });
        }
        else
        {
            pairs[key] = value;
            Push?.Invoke(notification, new JsonObject { ["set"] = new JsonObject { [key] = value } });
        }
    }

    private JsonObject SendCommand(JsonObject parameters)
    {
        var target = new CephTarget(Text(parameters, "target"), Text(parameters, "id"));
        var command = parameters["cmd"]!.DeepClone().AsObject();
        var caller = command["mgrp_caller"]?.ToJsonString();
        command.Remove("mgrp_caller");
        SentCommands = SentCommands.Add(new SentCommand(target, command) { Caller = caller });
        var reply = setup.AnswerCommand(target, command);
        return new JsonObject { ["retval"] = reply.Code, ["stdout"] = reply.Output, ["stderr"] = reply.Status };
    }

    private JsonObject CallRoute(JsonObject parameters)
    {
        var result = setup.AnswerRoute(ReadRouteCall(parameters) with { Body = Convert.FromBase64String(Text(parameters, "body_base64")) });
        var json = ToJson(result);
        json["body_base64"] = Convert.ToBase64String(result.Body);
        return json;
    }
}
