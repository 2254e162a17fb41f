using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>
/// A temporary cluster with the plugin enabled. Each call completes when the manager and the module have reacted to it, or throws a
/// <see cref="ClusterException"/>.
/// </summary>
public sealed class Cluster : IAsyncDisposable
{
    private const int NotFound = 2;
    private const int InputOutput = 5;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);

    private readonly Process _process;
    private readonly SemaphoreSlim _turn = new(1);
    private bool _isDisposed;

    private Cluster(Process process) => _process = process;

    /// <summary>Starts the cluster. Relative paths are looked up in the test assembly's directory, and then in those above it.</summary>
    /// <param name="plugin">The directory with the <c>plugin.json</c>.</param>
    /// <param name="options">Null for three recorded OSDs.</param>
    public static async Task<Cluster> StartAsync(string plugin, ClusterOptions? options = null)
    {
        List<string> arguments = ["module", "test-cluster", Path.GetDirectoryName(TestFiles.Find(Path.Combine(plugin, "plugin.json")))!];
        arguments.AddRange(options?.Osds is { } osds ? ["--osds", osds.ToString(CultureInfo.InvariantCulture)] : []);
        arguments.AddRange(options?.Pgs is { } pgs ? ["--pgs", pgs.ToString(CultureInfo.InvariantCulture)] : []);
        arguments.AddRange(options?.Snapshot is { } snapshot ? ["--from", TestFiles.Find(snapshot, allowFolder: true)] : []);
        arguments.AddRange(options?.DbSize is { } dbSize ? ["--db-size", dbSize] : []);
        arguments.AddRange(options?.Store is { } store ? ["--store", TestFiles.Find(store)] : []);
        arguments.AddRange(options?.Options.Select(static option => $"--option={option.Key}={option.Value}") ?? []);
        arguments.AddRange(options?.Modules.Select(static module => $"--with={TestFiles.FindModule(module)}") ?? []);
        arguments.AddRange(options is { Observe: true } ? ["--observe"] : []);
        arguments.AddRange(["--build-cache", SharedBuilds.Folder]);
        var cluster = new Cluster(StartProcess(arguments));
        try
        {
            await cluster.ReadAsync().ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Runs a command line of <c>ceph</c>, and returns its output.</summary>
    public async Task<string> CephAsync(string command, string input = "") =>
        (string)(await CallAsync("ceph", new() { ["command"] = command, ["input"] = input }).ConfigureAwait(false))!;

    /// <summary>Runs a command line with <c>-f json</c>, and returns the parsed output.</summary>
    public Task<JsonNode> JsonAsync(string command) => CallAsync("json", new() { ["command"] = command })!;

    /// <summary>Runs a command of the <c>mgrp dev</c> prompt, such as <c>fill rbd 10%</c>, and returns its output.</summary>
    public async Task<string> PromptAsync(string command) =>
        (string)(await CallAsync("prompt", new() { ["command"] = command }).ConfigureAwait(false))!;

    /// <summary>Returns a document as modules get it.</summary>
    public Task<JsonNode> GetAsync(string name) => CallAsync("get", new() { ["name"] = name })!;

    /// <summary>Replaces a document for the rest of the test.</summary>
    public Task SetDocumentAsync(string name, JsonNode? value) =>
        CallAsync("set_document", new() { ["name"] = name, ["value"] = value?.DeepClone() });

    /// <summary>
    /// Sets the module's reply to a prefix, or to a command with these arguments. Output other than a string is sent as JSON.
    /// </summary>
    public Task SetReplyAsync(JsonNode command, JsonNode? output = null, string? daemon = null, int errno = 0, string message = "") =>
        CallAsync("set_reply", new()
        {
            ["command"] = command?.DeepClone(),
            ["output"] = output?.DeepClone(),
            ["daemon"] = daemon,
            ["errno"] = errno,
            ["message"] = message,
        });

    /// <summary>Calls a route of the module with a full key named <c>test</c>. The body is sent as JSON.</summary>
    public Task<(int Status, string Text)> RequestAsync(string method, string path, JsonNode? body = null) =>
        RequestAsAsync("test", ApiKeyKind.Full, method, path, body);

    /// <summary>Calls a route with a key of this name and kind. The status is 403 if the key lacks the route's permission.</summary>
    public async Task<(int Status, string Text)> RequestAsAsync(
        string caller, ApiKeyKind keyKind, string method, string path, JsonNode? body = null)
    {
        var call = DescribeRequest(caller, keyKind, method, path);
        call["body"] = body?.DeepClone();
        var response = await CallAsync("request", call).ConfigureAwait(false);
        return ((int)response!["status"]!, (string)response["text"]!);
    }

    /// <summary>
    /// Creates a client for the module's routes, for headers, binary bodies and streams. Its URLs are paths such as <c>/files/a</c>.
    /// A read of an aborted response throws a <see cref="ClusterException"/>, as does one that gets nothing for 30 seconds.
    /// </summary>
    /// <param name="caller">The name of the key.</param>
    /// <param name="keyKind">The kind of the key.</param>
    public HttpClient CreateClient(string caller = "test", ApiKeyKind keyKind = ApiKeyKind.Full) =>
        new(new RouteHandler(this, caller, keyKind)) { BaseAddress = new Uri("http://localhost/"), Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>Returns the value of a series or the sum of a histogram, or null if the series does not exist.</summary>
    public async Task<double?> MetricAsync(string name, params (string Name, string Value)[] labels)
    {
        var named = new JsonObject(labels.Select(static label => KeyValuePair.Create(label.Name, (JsonNode?)label.Value)));
        return (double?)await CallAsync("metric", new() { ["name"] = name, ["labels"] = named }).ConfigureAwait(false);
    }

    /// <summary>Moves the clock by a duration such as <c>1h30m</c>, and runs the schedules and job steps that become due.</summary>
    public Task AdvanceAsync(string duration) => CallAsync("advance", new() { ["duration"] = duration });

    /// <summary>Stops an OSD, which is then down and in.</summary>
    public Task FailOsdAsync(int osd) => CallAsync("fail_osd", new() { ["osd"] = osd });

    /// <summary>Starts a stopped OSD.</summary>
    public Task StartOsdAsync(int osd) => CallAsync("start_osd", new() { ["osd"] = osd });

    /// <summary>Completes all backfill that can proceed.</summary>
    public Task FinishBackfillAsync() => CallAsync("finish_backfill", []);

    /// <summary>Makes the standby manager active.</summary>
    public Task FailoverAsync() => CallAsync("failover", []);

    /// <summary>Stops the cluster and deletes it.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        await _process.StandardInput.BaseStream.DisposeAsync().ConfigureAwait(false);
        await _process.WaitForExitAsync().WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _process.Kill(); // It does nothing if the process has exited.
        _process.Dispose();
        _turn.Dispose();
    }

    internal static JsonObject DescribeRequest(string caller, ApiKeyKind keyKind, string method, string path) => new()
    {
        ["method"] = method,
        ["path"] = path,
        ["caller"] = caller,
        ["key_kind"] = JsonNamingPolicy.SnakeCaseLower.ConvertName(keyKind.ToString()),
    };

    internal async Task<JsonNode?> CallAsync(string name, JsonObject call)
    {
        call["call"] = name;
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            // If the process has exited, the read reports it.
            await _process.StandardInput.WriteLineAsync(call.ToJsonString()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await ReadAsync().ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    private static Process StartProcess(List<string> arguments)
    {
        var program = Environment.GetEnvironmentVariable("MGRP") is { Length: > 0 } path ? path : "mgrp";
        try
        {
            return Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        }
        catch (Win32Exception)
        {
            throw new ClusterException($"cannot start {program}; add mgrp to PATH, or set MGRP to its path", NotFound);
        }
    }

    private async Task<JsonNode?> ReadAsync()
    {
        var line = await _process.StandardOutput.ReadLineAsync().ConfigureAwait(false)
            ?? throw new ClusterException("the test cluster has exited; see its messages on stderr", InputOutput);
        var reply = JsonNode.Parse(line)!;
        return reply["error"] is { } error ? throw new ClusterException((string)error!, (int)reply["errno"]!) : reply["result"];
    }
}
