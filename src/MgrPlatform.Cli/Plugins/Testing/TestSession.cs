using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Cli.Dev;
using MgrPlatform.Commands;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Features.Schedules;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>Handles the calls of the SDKs' <c>Cluster</c> classes, one at a time.</summary>
internal sealed class TestSession(LocalCluster cluster, string module, TestClock clock, ScrubOrders scrubs)
{
    private const double MaxAdvanceSeconds = 3650 * 86400;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly ClusterSync _sync = new(cluster, scrubs);
    private readonly TestResponses _responses = new();
    private readonly Dictionary<string, byte[]> _documents = [];
    private readonly CapturedCommand _ceph =
        new(cluster.Admin.Client, cluster.Directory.Load(new EntityName(EntityType.Client, "admin")).Snapshot);

    private ModuleHost? _knownHost = cluster.Managers.Active?.Probe?.Host;
    private CommandTable? _knownCommands;
    private DateTimeOffset _reportedErrorTime;

    private ModuleStatus? Status => cluster.Managers.Modules.FirstOrDefault(status => status.Name == module);

    /// <summary>Whether a monitor and a manager run. Otherwise, there is nothing to wait for after a call.</summary>
    private bool IsAvailable =>
        cluster.Monitors.Names.Any(cluster.Monitors.IsRunning) && cluster.Managers.Names.Any(cluster.Managers.IsRunning);

    /// <returns>The call's result, once the cluster and the module have reacted to it.</returns>
    public async Task<JsonNode?> CallAsync(JsonObject call, CancellationToken cancellationToken)
    {
        JsonNode? result;
        try
        {
            result = await DispatchAsync(call, cancellationToken);
        }
        catch (CommandException) when (IsAvailable)
        {
            // A test may expect this failure and continue.
            await _sync.SettleAsync(clock.Now, cancellationToken);
            _reportedErrorTime = Status?.LastErrorTime ?? default;
            throw;
        }

        // A large body has thousands of parts, so only its end is waited for. No test looks at the result of 'close'.
        if (IsAvailable && ($"{call["call"]}", result) is not (("read" or "next_event", not null) or ("close", _)))
        {
            await SettleAsync(cancellationToken);
        }

        return result;
    }

    /// <summary>A handler that fails in the background must fail the test too.</summary>
    public async Task<DateTimeOffset?> SettleAsync(CancellationToken cancellationToken)
    {
        var next = await _sync.SettleAsync(clock.Now, cancellationToken);
        if (Status is { } status && status.LastErrorTime > _reportedErrorTime)
        {
            _reportedErrorTime = status.LastErrorTime;
            throw new CommandException(Errno.InputOutput, $"module '{module}' failed: {status.LastError}");
        }

        return next;
    }

    private static T Read<T>(JsonObject call, string name) => call[name] is JsonValue value && value.TryGetValue<T>(out var read)
        ? read
        : throw new CommandLineException($"the argument '{name}' is missing or has the wrong type");

    private async Task<JsonNode?> DispatchAsync(JsonObject call, CancellationToken cancellationToken)
    {
        string Text(string name) => Read<string>(call, name);
        var storage = new StorageControl(cluster, _sync);
        if (!IsAvailable && Text("call") is not ("prompt" or "get" or "metric" or "request" or "read" or "next_event" or "close"))
        {
            throw new CommandLineException($"'{Text("call")}' needs a monitor and a manager; start them with the call 'prompt'");
        }

        switch (Text("call"))
        {
            case "prompt":
                return await PromptAsync(TypedLine.Words(Text("command")), cancellationToken);
            case "ceph":
                return await CephAsync(TypedLine.Words(Text("command")), Text("input"), cancellationToken);
            case "json":
                return JsonNode.Parse(await CephAsync(["-f", "json", .. TypedLine.Words(Text("command"))], "", cancellationToken));
            case "get":
                return GetDocument(Text("name"));
            case "metric":
                return FindMetric(Text("name"), call["labels"] as JsonObject ?? []);
            case "request":
                return await RequestAsync(call, cancellationToken);
            case "read":
                return await _responses.Find(Read<int>(call, "stream")).ReadAsync(cancellationToken);
            case "next_event":
                return await _responses.Find(Read<int>(call, "stream")).ReadEventAsync(cancellationToken);
            case "close":
                await _responses.CloseAsync(Read<int>(call, "stream"));
                return null;
            case "set_document":
                SetDocument(Text("name"), call["value"]);
                return null;
            case "set_reply":
                SetReply(call);
                return null;
            case "advance":
                await AdvanceAsync(Text("duration"), cancellationToken);
                return null;
            case "fail_osd" or "start_osd":
                await storage.SwitchOsdAsync(Read<int>(call, "osd"), isUp: Text("call") == "start_osd", cancellationToken);
                return null;
            case "finish_backfill":
                await storage.FinishBackfillAsync(cancellationToken);
                return null;
            case "failover":
                await DevFailover.RunAsync(cluster, cancellationToken);
                await FollowManagerAsync(cancellationToken);
                return null;
            default:
                throw new CommandLineException($"mgrp {Product.Version} has no call '{Text("call")}'; run 'mgrp module sdk PATH'");
        }
    }

    private async Task<JsonNode> RequestAsync(JsonObject call, CancellationToken cancellationToken)
    {
        string? Find(string name) => call[name] is null ? null : Read<string>(call, name);
        var (json, given) = (call["body"]?.ToJsonString(), call["headers"] as JsonObject ?? []);
        Dictionary<string, string> headers = json is null ? [] : new() { ["content-type"] = "application/json" };
        foreach (var (name, _) in given)
        {
            headers[name.ToLowerInvariant()] = Read<string>(given, name);
        }

        var body = json is null ? Convert.FromBase64String(Find("body_base64") ?? "") : Encoding.UTF8.GetBytes(json);
        var requests = new ModuleRequests(_sync.Manager.Host, module)
        {
            Caller = Find("caller"), KeyKind = Find("key_kind"), Headers = headers,
        };
        var response = await requests.SendAsync(Read<string>(call, "method"), Read<string>(call, "path"), body, cancellationToken);
        return await _responses.DescribeAsync(response, Find("form") ?? "text", cancellationToken);
    }

    private async Task<string> PromptAsync(string[] words, CancellationToken cancellationToken)
    {
        var storage = cluster.Storage;
        if (!cluster.Monitors.Names.Any(cluster.Monitors.IsRunning) && words is ["failover"] or ["fill", ..] or ["stop" or "start", _, _])
        {
            throw new CommandLineException($"'{string.Join(' ', words)}' needs a monitor; run 'start mon.a' first");
        }

        if (words is ["stop" or "start" or "fill" or "backfill" or "deletion" or "latency", _, ..] or ["play"])
        {
            cluster.Replay.Changes.MarkChanged();
        }

        if (words is ["counter" or "play", ..])
        {
            cluster.Replay.MarkSupplied("counters");
        }

        var switched = storage.Names.Where(storage.IsRunning).ToHashSet();
        var output = await new DevPrompt(cluster).RunAsync(words, cancellationToken)
            ?? throw new CommandLineException($"'{string.Join(' ', words)}' is not a command of the prompt; see 'help', or call ceph");
        switched.SymmetricExceptWith(storage.Names.Where(storage.IsRunning));
        if (IsAvailable)
        {
            await FollowManagerAsync(cancellationToken);
            await new StorageControl(cluster, _sync).WhenShownAsync(switched, cancellationToken);
            await _sync.CollectReportsAsync(cancellationToken);
        }

        return output;
    }

    private async Task<string> CephAsync(string[] words, string input, CancellationToken cancellationToken)
    {
        if (_sync.Manager.Host.Commands is var commands && commands != _knownCommands)
        {
            await cluster.WhenOptionsAreKnownAsync(cancellationToken);
            await cluster.WhenCommandsAreKnownAsync(cancellationToken);
            _knownCommands = commands;
        }

        if (words is ["mgr", "fail", ..])
        {
            throw new CommandLineException("call failover instead of 'mgr fail'; it waits for the new manager");
        }

        var result = await cluster.Replay.Changes.TrackAsync(
            CephArguments.Parse(words).Words, () => _ceph.RunAsync(words, Encoding.UTF8.GetBytes(input), cancellationToken));
        if (words is ["config", not ("get" or "dump"), ..] && cluster.Storage is ReplicaStorage)
        {
            await _sync.CollectReportsAsync(cancellationToken); // The PG limit may have changed.
        }

        return result.IsSuccess ? result.OutputText : throw new CommandException(-result.Code, result.Status);
    }

    private async Task AdvanceAsync(string duration, CancellationToken cancellationToken)
    {
        var end = DurationText.ParseSeconds(duration) is <= MaxAdvanceSeconds and var seconds
            ? clock.Now.AddMilliseconds(Math.Round(seconds * 1000))
            : throw new CommandLineException($"'{duration}' is not a duration; use up to 3650d, such as 30s, 5m or 1h30m");
        while (clock.Now < end)
        {
            clock.Now = await SettleAsync(cancellationToken) is { } next && next < end ? next : end;
            _sync.Manager.Host.PublishClock();
        }
    }

    /// <summary>Waits for an active manager. If it is a new one, gives it the test's time and documents.</summary>
    private async Task FollowManagerAsync(CancellationToken cancellationToken)
    {
        while (cluster.Managers.Active is not { Probe: not null })
        {
            await Task.Delay(PollInterval, cancellationToken);
        }

        if (_sync.Manager.Host == _knownHost)
        {
            return;
        }

        _knownHost = _sync.Manager.Host;
        await (cluster.Managers.Active?.WhenSettledAsync(cancellationToken) ?? Task.CompletedTask);
        _sync.Manager.Host.PublishClock(); // A warm module has the time at which it was loaded.
        await _sync.CollectReportsAsync(cancellationToken);
        foreach (var (name, json) in _documents)
        {
            DevDocuments.Pin(cluster, name, json);
        }
    }

    private JsonNode? GetDocument(string name) => _sync.Manager.Host.FindDocument(name) is { } document
        ? JsonNode.Parse(document.Json.Span)
        : throw new CommandException(Errno.NotFound, $"unknown document '{name}'");

    private void SetDocument(string name, JsonNode? value)
    {
        _ = GetDocument(name);
        _documents[name] = Encoding.UTF8.GetBytes(value?.ToJsonString() ?? "null");
        DevDocuments.Pin(cluster, name, _documents[name]);
    }

    private void SetReply(JsonObject call)
    {
        var command = call["command"] as JsonObject ?? new JsonObject { ["prefix"] = Read<string>(call, "command") };
        _ = Read<string>(command, "prefix");
        var daemon = call["daemon"] is null ? null : Read<string>(call, "daemon");
        if (daemon?.Split('.', 2) is not (null or ["osd" or "mds" or "mon", { Length: > 0 }]))
        {
            throw new CommandLineException($"'{daemon}' is not a daemon; use a name such as mds.a, osd.0 or mon.a");
        }

        // A string is used as it is, and any other value as JSON.
        var output = Encoding.UTF8.GetBytes($"{call["output"]}");
        var errno = Read<int>(call, "errno");
        cluster.Replay.Supply(daemon, command, new CommandResult(errno > 0 ? -errno : errno, output, Read<string>(call, "message")));
    }

    /// <returns>Null if the series does not exist. For a histogram, the sum of its observations.</returns>
    private JsonNode? FindMetric(string name, JsonObject labels)
    {
        var metric = GetDocument("module_metrics")?[module]?.AsArray().FirstOrDefault(known => $"{known!["name"]}" == name)
            ?? throw new CommandException(Errno.NotFound, $"module '{module}' has no metric '{name}'");
        var names = LabelsOf(metric);
        if (names.Count != labels.Count || !names.TrueForAll(labels.ContainsKey))
        {
            throw new CommandLineException($"the metric '{name}' has the labels [{string.Join(", ", names)}]");
        }

        var values = names.ConvertAll(label => $"{labels[label]}");
        var series = metric["series"]!.AsArray().FirstOrDefault(known => LabelsOf(known!).SequenceEqual(values));
        return (series?["value"] ?? series?["sum"])?.DeepClone();

        static List<string> LabelsOf(JsonNode owner) => [.. owner["labels"]!.AsArray().Select(static label => $"{label}")];
    }
}
