using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Conformance;

#pragma warning disable CA1822 // Commands are members of their module, whether or not they use it.
#pragma warning disable CA2254 // The level of each line is what is tested.

/// <summary>What plugin-sdk/protocol/transcripts/README.md asks of the conformance module, in C#.</summary>
[NotifyTypes(NotifyType.OsdMap, NotifyType.ClusterLog)]
public sealed class ConformanceModule : MgrModule
{
    private const string None = "(none)";

    private readonly List<string> _seen = [];
    private readonly TaskCompletionSource _told = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CounterMetric _events = new("events_total", "Events by kind", "kind");
    private readonly GaugeMetric _level = new("level", "A level") { Unit = MetricUnit.Ratio };
    private readonly HistogramMetric _wait = new("wait_seconds", "Waits", [0.1, 1]) { Unit = MetricUnit.Seconds };
    private JsonNode? _imported;
    private string? _reason;

    [ModuleOption(Description = "A whole number", Min = 1, Max = 60)]
    public int Interval { get; private set; } = 5;

    [ModuleOption(Description = "A number")]
    public double Ratio { get; private set; } = 0.5;

    [ModuleOption(Description = "Yes or no")]
    public bool Enabled { get; private set; } = true;

    [ModuleOption(Description = "A text")]
    public string Place { get; private set; } = "world";

    [ModuleOption(Description = "A secret", Secret = true)]
    public string Token { get; private set; } = "";

    [ModuleCommand("conformance echo", Permission = "r", Description = "Answer with the text")]
    public string Echo(string text) => text;

    [ModuleCommand("conformance add", Permission = "r", Description = "Answer with the sum; b is 100 when it is not given")]
    public string AddNumbers(long a, [Argument(Description = "The second number", Example = "5")] long b = 100) =>
        (a + b).ToString(CultureInfo.InvariantCulture);

    [ModuleCommand("conformance fail", Permission = "r", Description = "Fail with the errno and the message")]
    public void FailWith(int errno, string message) => throw new CommandException(errno, message);

    [ModuleCommand("conformance throw", Permission = "r", Description = "Throw an exception")]
    public void Throw() => throw new InvalidOperationException("boom");

    [ModuleCommand("conformance wrong", Permission = "r", Description = "Return what is no result")]
    public object Wrong()
    {
        var circle = new List<object>();
        circle.Add(circle);
        return circle;
    }

    [ModuleCommand("conformance large", Permission = "r", Description = "Answer with that many bytes")]
    public string Large(int bytes) => new('x', bytes);

    [ModuleCommand("conformance input", Permission = "r", Description = "Answer with the input in hexadecimal")]
    public string Input(CommandContext context) => Convert.ToHexStringLower(context.Input.Span);

    [ModuleCommand("conformance option", Permission = "r", Description = "Answer with the typed value of an option")]
    public string Option(string name) => name switch
    {
        "interval" => JsonSerializer.Serialize(Interval),
        "ratio" => JsonSerializer.Serialize(Ratio),
        "enabled" => JsonSerializer.Serialize(Enabled),
        "place" => JsonSerializer.Serialize(Place),
        _ => throw new CommandException(ErrorCode.NotFound, $"there is no option {name}"),
    };

    [ModuleCommand("conformance stored", Permission = "r", Description = "Answer with a stored value")]
    public string Stored(string key) => Host.Store.Get(key) ?? None;

    [ModuleCommand("conformance store", Description = "Store a value, or remove it, and answer with what is stored then")]
    public async Task<string> StoreAsync(string key, CancellationToken cancellationToken, string? value = null)
    {
        await (value is null ? Host.Store.RemoveAsync(key, cancellationToken) : Host.Store.SetAsync(key, value, cancellationToken));
        return Stored(key);
    }

    [ModuleCommand("conformance move", Description = "Rename a key in a transaction, and list the keys inside it and after it")]
    public async Task<string> MoveAsync(string source, string target, CancellationToken cancellationToken)
    {
        var inside = await Host.Store.TransactAsync(
            async store =>
            {
                var value = store.Get(source);
                if (target != source)
                {
                    await store.RemoveAsync(source, cancellationToken);
                    await store.SetAsync(target, value ?? throw new KeyNotFoundException($"there is no key {source}"), cancellationToken);
                }

                return store.WithPrefix("k").Keys;
            },
            cancellationToken);
        return $"{string.Join(',', inside)}; {string.Join(',', Host.Store.WithPrefix("k").Keys)}";
    }

    [ModuleCommand("conformance nest", Description = "Begin a transaction inside another")]
    public Task NestAsync(CancellationToken cancellationToken) => Host.Store.TransactAsync(
        _ => Host.Store.TransactAsync(inner => inner.SetAsync("key", "nested", cancellationToken), cancellationToken), cancellationToken);

    [ModuleCommand("conformance get", Permission = "r", Description = "Answer with a document")]
    public async Task<string> DocumentAsync(string name, CancellationToken cancellationToken) =>
        await Host.GetAsync(name, cancellationToken) is { } document ? document.Root.GetRawText() : "null";

    [ModuleCommand("conformance remote", Permission = "r", Description = "Call a method of another module with one argument")]
    public async Task<string> CallRemoteAsync(string module, string method, string argument, CancellationToken cancellationToken) =>
        (await Host.RemoteAsync(module, method, [argument], named: null, cancellationToken)).GetRawText();

    [ModuleCommand("conformance send", Permission = "r", Description = "Send a command to the monitors and answer as they do")]
    public async Task<CommandReply> SendAsync(string word, CancellationToken cancellationToken) =>
        await Host.SendCommandAsync(CephTarget.Mon, new JsonObject { ["prefix"] = word }, cancellationToken);

    [ModuleCommand("conformance authorized", Permission = "r", Description = "Tell whether the caller is allowed to use a pool")]
    public async Task<string> AuthorizedAsync(string pool, CommandContext context, CancellationToken cancellationToken) =>
        await context.IsAuthorizedAsync(new Dictionary<string, string> { ["pool"] = pool }, cancellationToken) ? "true" : "false";

    [ModuleCommand("conformance health", Description = "Raise a health check")]
    public Task HealthAsync(CancellationToken cancellationToken) =>
        Host.Health.SetAsync([new ModuleHealthCheck("CONFORMANCE", "one thing") { Detail = ["a detail"] }], cancellationToken);

    [ModuleCommand("conformance call", Description = "Call the SDK")]
    public async Task<string> CallAsync(string python, string javascript, string dotnet, CancellationToken cancellationToken)
    {
        if (dotnet == "PgStats") // Its argument is a type, which the text cannot express.
        {
            var pgs = await Host.GetPgStatsAsync<PgSize>(cancellationToken);
            return JsonSerializer.Serialize(pgs.Select(static pg => new { state = pg.State, num_bytes = pg.NumBytes }));
        }

        var open = dotnet.IndexOf('(', StringComparison.Ordinal);
        var path = dotnet[..open].Split('.');
        var target = path[1..^1].Aggregate((object)Host, static (owner, name) => owner.GetType().GetProperty(name)!.GetValue(owner)!);
        var method = target.GetType().GetMethod(path[^1])!;
        var given = new Queue<JsonElement>(JsonElement.Parse($"[{dotnet[(open + 1)..^1]}]").EnumerateArray());
        var options = new JsonSerializerOptions { Converters = { new JsonStringEnumConverter() } };
        var arguments = method.GetParameters().Select(parameter => parameter.ParameterType == typeof(CancellationToken) ? cancellationToken
            : given.TryDequeue(out var value) ? value.Deserialize(parameter.ParameterType, options)
            : parameter.DefaultValue);
        var pending = method.Invoke(target, [.. arguments])!;
        var task = pending as Task ?? (Task)pending.GetType().GetMethod("AsTask")!.Invoke(pending, null)!;
        await task;
        var result = method.ReturnType.IsGenericType ? task.GetType().GetProperty("Result")!.GetValue(task) : null;
        using var table = result as ModuleCounterTable;
        return JsonSerializer.Serialize(table is null ? result : table.Values.ToArray());
    }

    [ModuleCommand("conformance placement", Permission = "r", Description = "Use the placement model")]
    public Task<string> PlacementAsync(CancellationToken cancellationToken) => PlacementReport.CreateAsync(Host, cancellationToken);

    [ModuleCommand("conformance now", Permission = "r", Description = "Print the time")]
    public string Now() => Host.Time.GetUtcNow().ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);

    [ModuleCommand("conformance listen", Permission = "r", Description = "Listen on a port and close it")]
    public async Task<string> ListenAsync(CancellationToken cancellationToken)
    {
        using var socket = await Host.ListenAsync(new IPEndPoint(IPAddress.Loopback, 0), cancellationToken);
        return ((IPEndPoint)socket.LocalEndPoint!).Port.ToString(CultureInfo.InvariantCulture);
    }

    [ModuleCommand("conformance log", Permission = "r", Description = "Write one line of each level")]
    public void WriteLog()
    {
        Log.LogDebug("one");
        Log.LogInformation("two");
        Log.LogWarning("three");
        Log.LogError("four");
    }

    [ModuleCommand("conformance flood", Permission = "r", Description = "Write that many lines")]
    public void Flood(int lines)
    {
        for (var line = 0; line < lines; line++)
        {
            Log.LogInformation("line {Line}", line);
        }
    }

    [ModuleCommand("conformance seen", Permission = "r", Description = "List what the module was told")]
    public string Seen() => JsonSerializer.Serialize(_seen);

    [ModuleCommand("conformance end", Description = "Let serve return")]
    public void End() => _told.TrySetResult();

    [ModuleCommand("conformance fault", Description = "Let serve fail")]
    public void Fault() => _told.TrySetException(new InvalidOperationException("serve broke"));

    [ModuleCommand("conformance measure", Permission = "r", Description = "Update a metric")]
    public void Measure(string metric, double value, string kind = "")
    {
        if (metric == _events.Name)
        {
            _events.Add(value, kind);
        }
        else if (metric == _level.Name)
        {
            _level.Set(value);
        }
        else
        {
            _wait.Observe(value);
        }
    }

    [ModuleCommand("conformance forget", Permission = "r", Description = "Remove a series")]
    public void Forget(string kind) => _events.Remove(kind);

    [ModuleCommand("conformance call_route", Description = "Call a route of another module")]
    public async Task<string> CallRouteAsync(CancellationToken cancellationToken)
    {
        var call = new RouteCall("other", "POST", "/things")
        {
            Query = new Dictionary<string, string[]> { ["q"] = ["1"] },
            Headers = new Dictionary<string, string> { ["X-Trace"] = "t2" },
            Body = "hi"u8.ToArray(),
            Caller = "admin",
            MayWrite = true,
        };
        var result = await Host.CallRouteAsync(call, cancellationToken);
        return $"{result.Status} {result.Headers["Content-Type"]} {result.Text}";
    }

    [ModuleCommand("conformance findings", Permission = "r", Description = "Return findings")]
    public CommandReply Findings()
    {
        var item = new ResultFinding
        {
            Severity = "warning", Text = "is small", Title = "SIZE", Subject = "rbd", Evidence = ["One."], Affects = "All.",
            Advice = "Grow.", Link = "L", Fix = "ceph -s", Effect = "None.", More = "2 more",
            Args = new Dictionary<string, string> { ["pool"] = "rbd" },
        };
        var chart = new FindingsSection { Table = ResultTable.Of([1]).Number("n", row => row), Chart = "bars" };
        var findings = new ResultFindings
        {
            Items = [item], Headline = "Checked", Severity = "ok", Context = ["Now"], Summary = ["Done"],
            Sections = [new() { Title = "Notes", Lines = ["A"] }, chart],
            Incomplete = "No data.", FailOn = "warning", Failure = "bad",
        };
        return CommandReply.Success("[1]") with { Findings = findings };
    }

    [ModuleCommand("conformance table", Permission = "r", Description = "Return a table")]
    public ResultTable Table() => ResultTable.Of(["a", "b"])
        .Text("name", row => row)
        .Number("count", row => row == "a" ? 3 : null)
        .Bytes("used", row => row == "a" ? 1536 : null, title: "SPACE")
        .Percent("full", row => row == "a" ? 0.5 : null)
        .Duration("age", row => row == "a" ? TimeSpan.FromSeconds(90) : null)
        .Time("seen", row => row == "a" ? DateTimeOffset.FromUnixTimeSeconds(1732000000) : null);

    [ModuleCommand("conformance login", Permission = "r", Description = "Compare a secret argument with a secret option")]
    public string Login([Argument(Secret = true)] string token) => token == Token ? "true" : "false";

    [ModuleCommand("conformance advise", Description = "Raise a health check with advice")]
    public Task AdviseAsync(CancellationToken cancellationToken) => Host.Health.SetAsync(
        [new ModuleHealthCheck("ADVISED", "one thing") { Explanation = "Why it matters.", Remedy = "What to do." }], cancellationToken);

    [Schedule(Every = "5m", Description = "Send a command")]
    public async Task TickAsync(ScheduleRun run, CancellationToken cancellationToken)
    {
        var command = new JsonObject
        {
            ["prefix"] = "tick",
            ["due"] = run.Due.ToUnixTimeSeconds(),
            ["previous"] = run.Previous?.ToUnixTimeSeconds() ?? 0,
            ["manual"] = run.IsManual,
        };
        await Host.SendCommandAsync(CephTarget.Mon, command, cancellationToken);
    }

    [Schedule(EveryOption = nameof(Interval))]
    public void Poll()
    {
        // Only its declaration and its response are tested.
    }

    [Schedule(Cron = "0 2 * * SAT", TimeZone = "Europe/Berlin", TimeoutSeconds = 90)]
    public void Nightly() => throw new InvalidOperationException("schedule broke");

    [ModuleCommand("conformance job", Description = "Start a job and list the jobs")]
    public async Task<string> StartJobAsync(CancellationToken cancellationToken)
    {
        await Host.Jobs.StartAsync("walk", "a", "Walking", new { Left = 2 }, cancellationToken);
        var job = (await Host.Jobs.ListAsync(cancellationToken))[0];
        return string.Create(
            CultureInfo.InvariantCulture, $"{job.Title}|{job.Status}|{job.Progress}|{job.Remaining?.TotalSeconds}|{job.WaitingFor}");
    }

    [Job(Description = "Count down", Cleanup = nameof(UndoWalkAsync))]
    public JobStep Walk(Job job) => job.GetState<Dictionary<string, int>>()["left"] switch
    {
        2 => JobStep.Next(new { Left = 1 }, 0.5, job.Key, TimeSpan.FromSeconds(30)),
        1 => JobStep.Blocked("stuck"),
        0 => JobStep.Done("arrived"),
        _ => throw new InvalidOperationException("job broke"),
    };

    [Job(Concurrency = 2)]
    public async Task<JobStep> CopyAsync(Job job, CancellationToken cancellationToken)
    {
        if (job.Key == "slow")
        {
            job.ReportProgress(0.5, "copying");
            await Task.Delay(Timeout.Infinite, job.Cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return JobStep.Next(message: "gave up");
        }

        return JobStep.Failed((await Host.Jobs.GetAsync("copy", "slow", cancellationToken))?.Message ?? "alone");
    }

    public async Task UndoWalkAsync(Job job, CancellationToken cancellationToken) =>
        await Host.SendCommandAsync(CephTarget.Mon, new JsonObject { ["prefix"] = "undo", ["key"] = job.Key }, cancellationToken);

    [ModuleRoute("GET", "/things/{id}", Description = "Describe a thing")]
    public object GetThing(string id, RouteRequest request) =>
        new { id, Q = request.Query["q"][0], Trace = request.Headers["X-Trace"], request.Caller };

    [ModuleRoute("POST", "/things")]
    public RouteResponse PostThing(RouteRequest request) =>
        new(201, Convert.ToHexStringLower(request.Body.Span)) { Headers = { ["Location"] = "/things/9" } };

    [ModuleRoute("GET", "/findings")]
    public ResultFindings? GetFindings() => Findings().Findings;

    [ModuleRoute("GET", "/bytes")]
    public byte[] GetBytes() => [0xff, 0];

    [ModuleRoute("DELETE", "/things/{id}")]
    public async Task DeleteThingAsync(CancellationToken cancellationToken)
    {
        await SendAsync("delete", cancellationToken);
        throw new InvalidOperationException("route broke");
    }

    [ModuleRoute("PUT", "/upload", MaxBodyBytes = 1 << 30)]
    public async Task<string> UploadAsync(Stream body)
    {
        using var copy = new MemoryStream();
        try
        {
            await body.CopyToAsync(copy);
            return $"{copy.Length} bytes";
        }
        catch (IOException)
        {
            return "aborted";
        }
    }

    [ModuleRoute("PUT", "/unread", MaxBodyBytes = 1 << 30)]
    public void LeaveUnread(Stream body) => _ = body;

    [ModuleRoute("GET", "/download")]
    public Stream Download() =>
        new SampleStream([.. Enumerable.Repeat((byte)'x', 6 * 262_144)]) { OnDispose = () => Log.LogInformation("download closed") };

    [ModuleRoute("GET", "/broken")]
    public Stream GetBroken() => new SampleStream([.. "half"u8]) { OnEnd = static () => throw new IOException("stream broke") };

    [ModuleRoute("GET", "/file")]
    public Stream GetFile() => new MemoryStream([.. "0123456789"u8]);

    [RemoteMethod]
    public void SetLevel(double value) => _level.Set(value);

    [RemoteMethod(ReadOnly = true)]
    public long Add(long a, long b) => a + b;

    [RemoteMethod]
    public void Fail() => throw new InvalidOperationException("remote broke");

    protected override async Task NotifyAsync(ModuleNotification notification, CancellationToken cancellationToken)
    {
        if (notification.Type == NotifyType.OsdMap)
        {
            var map = await Host.GetAsync("osd_map", cancellationToken);
            _seen.Add($"osd_map {map!.Root.GetProperty("epoch").GetInt64()}");
        }
        else if (notification.Type == NotifyType.ClusterLog)
        {
            _seen.Add($"clog {notification.Entry.GetProperty("message").GetString()}");
        }
    }

    protected override Task ConfigChangedAsync(CancellationToken cancellationToken)
    {
        Log.LogInformation("config");
        return Interval == 13 ? throw new InvalidOperationException("options broke") : Task.CompletedTask;
    }

    protected override Task ServeAsync(CancellationToken cancellationToken) => _told.Task.WaitAsync(cancellationToken);

    protected override Task ShutdownAsync(ShutdownReason reason, CancellationToken cancellationToken)
    {
        Log.LogInformation("shutting down");
        _reason = JsonNamingPolicy.SnakeCaseLower.ConvertName(reason.ToString());
        return Task.CompletedTask;
    }

    protected override async Task MigrateStoreAsync(int fromVersion, CancellationToken cancellationToken) =>
        await Host.Store.SetAsync("migrated", $"{Host.Store.Get("key")} from {fromVersion}", cancellationToken);

    protected override Task<JsonNode?> ExportStateAsync(CancellationToken cancellationToken) =>
        Task.FromResult<JsonNode?>(new JsonObject { ["imported"] = _imported, ["reason"] = _reason });

    protected override Task ImportStateAsync(JsonNode state, CancellationToken cancellationToken)
    {
        _imported = state is JsonObject ? state : throw new InvalidOperationException("state broke");
        return Task.CompletedTask;
    }

    private sealed record PgSize(string State, long? NumBytes);
}
