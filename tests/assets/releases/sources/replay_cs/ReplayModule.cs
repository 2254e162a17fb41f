using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

/// <summary>Uses the main parts of the .NET SDK. replay_py and replay_js have the same commands and routes.</summary>
[NotifyTypes(NotifyType.OsdMap)]
public sealed class ReplayModule(Drive drive) : MgrModule
{
    private readonly CounterMetric _runs = new("runs_total", "Runs of the schedule", "kind");
    private bool _hasSeenNoout;

    public static void ConfigureServices(IServiceCollection services) => services.AddSingleton(new Drive(8));

    [ModuleRoute("GET", "/injected")]
    public IResult GetInjected() => Results.Accepted(value: drive);

    [ModuleRoute("GET", "/sequence")]
    public IAsyncEnumerable<int> GetSequence() => AsyncEnumerable.Range(1, 3);

    [ModuleRoute("POST", "/line")]
    public async Task<int> SendLineAsync(RouteRequest request, CancellationToken ct) =>
        (await Host.SendLineAsync(request.ReadJson<string>(), ct)).Code;

    [ModuleOption]
    public TimeSpan Interval { get; private set; } = TimeSpan.FromSeconds(30);

    [ModuleOption(Type = "size")]
    public long Limit { get; private set; } = 1024;

    [ModuleOption(Secret = true)]
    public string Token { get; private set; } = "";

    [ModuleCommand("replay_cs save")]
    public async Task SaveAsync(CancellationToken ct)
    {
        var archive = new Archive { KeepFor = TimeSpan.FromDays(30), Left = 2, Labels = { ["owner"] = JsonElement.Parse("7") } };
        await Host.Store.SetAsync("text", "plain text", ct);
        await Host.Store.SetJsonAsync("policy", archive, ct);
        await Host.Store.SetJsonAsync("ticket", new Ticket(new DateOnly(2027, 1, 31), new Robot(4, "left")) { Note = "approved" }, ct);
        await Host.Jobs.StartAsync("count", "a", "Counting", archive, ct);
    }

    [ModuleCommand("replay_cs echo", Permission = "r")]
    public string Echo(int count, string[] words, bool loud = false) => JsonSerializer.Serialize<object[]>([count, words, loud]) + "\n";

    [ModuleCommand("replay_cs caller", Permission = "r")]
    public string ShowCaller(CommandContext context) => context.Caller + "\n";

    [ModuleCommand("replay_cs fail", Permission = "r")]
    public void Fail() => throw new CommandException(ErrorCode.NotFound, "no such tape");

    [ModuleCommand("replay_cs table", Permission = "r")]
    public ResultTable Table() => ResultTable.Of(["rbd", "new"])
        .Text("pool", pool => pool)
        .Bytes("used", pool => pool == "rbd" ? 1536 : null)
        .Duration("age", pool => pool == "rbd" ? TimeSpan.FromSeconds(90) : null);

    [ModuleCommand("replay_cs findings", Permission = "r")]
    public ResultFindings Findings(string? failOn = null) => new()
    {
        Items = [new() { Severity = "warning", Text = "has no quota", Title = "Quotas", Subject = "rbd", Fix = "ceph df" }],
        FailOn = failOn,
    };

    [ModuleCommand("replay_cs library", Permission = "r")]
    public Library ShowLibrary() => new();

    [Schedule(Every = "52w")]
    public async Task YearlyAsync(CancellationToken ct)
    {
        _runs.Increment("manual");
        await Host.ClusterLogAsync(ClusterLogLevel.Info, "the schedule ran", ct);
        await Host.Health.SetAsync([new("REPLAY_CS", "it ran") { Detail = ["once"] }], ct);
    }

    [Job]
    public JobStep Count(Job job)
    {
        var archive = job.GetState<Archive>();
        archive.Left--;
        return archive.Left > 0
            ? JobStep.Blocked("halfway", state: archive, after: TimeSpan.FromHours(1))
            : JobStep.Done($"resumed with {archive.KeepFor}");
    }

    [RemoteMethod]
    public Library Describe(int count) => new() { Shelves = 2 * count };

    [ModuleRoute("GET", "/stored")]
    public object?[] GetStored()
    {
        var archive = Host.Store.GetJson<Archive>("policy")!;
        return [Host.Store.Get("text"), archive.KeepFor.ToString(), archive.Labels.Keys, Host.Store.Get("absent")];
    }

    [ModuleRoute("GET", "/ticket")]
    public string GetTicket() => Host.Store.GetJson<Ticket>("ticket")!.ToString();

    [ModuleRoute("GET", "/options")]
    public object[] GetOptions() => [Interval, Limit, Token];

    [ModuleRoute("GET", "/notified")]
    public RouteResponse GetNotified() => new(_hasSeenNoout ? 200 : 404, _hasSeenNoout);

    [ModuleRoute("GET", "/osds/{id}")]
    public async Task<object> GetOsdAsync(int id, CancellationToken ct) => new
    {
        (await Host.GetAsync<OsdMapDocument>(ct)).Osds[id].Up,
        Store = (await Host.GetMetadataAsync("osd", $"{id}", ct))?.GetProperty("osd_objectstore"),
        Host = (await Host.GetPlacementModelAsync(ct)).Osds[id].Location["host"],
        (await Host.PreviewAsync(new() { Script = "osd down 0 1 2" }, ct)).Verdict,
    };

    [ModuleRoute("POST", "/remote")]
    public async Task<JsonElement> CallNextAsync(RouteRequest request, CancellationToken ct) =>
        await Host.RemoteAsync("replay_py", "describe", [request.ReadJson<int>()], null, ct);

    [ModuleRoute("GET", "/values")]
    public object[] GetValues() =>
    [
        Pace.SlowFill, double.NaN, 0.1f, 1.50m, 'c', (1, "a"), new byte[] { 255 }, DateTimeOffset.UnixEpoch, DateTime.UnixEpoch,
        new Uri("https://example.test/a b"), new Version(1, 2), new Dictionary<Pace, int> { [Pace.FastFill] = 1 },
        KeyValuePair.Create("a", 1), FileShare.Read | FileShare.Delete, new { OSDCount = 1, P99Ms = 2 },
    ];

    [ModuleRoute("POST", "/quotas")]
    public Quota SetQuota(RouteRequest request) => request.ReadJson<Quota>();

    [ModuleRoute("GET", "/task")]
    public Task RunWithoutResultAsync() => Task.FromResult("undeclared");

    [ModuleRoute("GET", "/application")]
    public object GetApplication() => new
    {
        HasPublishedFiles = File.Exists(Path.Combine(Host.Identity.PluginPath, "replay_cs.deps.json")),
        HasOwnDirectory = File.Exists(Path.Combine(AppContext.BaseDirectory, "replay_cs.dll")),
    };

    [ModuleRoute("GET", "/shelves/{shelf}")]
    public int GetShelf([Range(1, 5)] int shelf) => shelf;

    [ModuleRoute("POST", "/tapes")]
    public RouteResponse AddTape(RouteRequest request) => new(201, new object[] { request.Caller, request.ReadJson<Tape>() });

    [ModuleRoute("POST", "/loans/{count}", Permission = "admin")]
    public Task<int> LendAsync([Range(1, int.MaxValue)] int count, CancellationToken ct) => Host.Store.TransactAsync(async store =>
    {
        var lent = store.GetJson<int>("lent") + count;
        await store.SetJsonAsync("lent", lent, ct);
        return lent <= 5 ? lent : throw new CommandException(ErrorCode.Busy, "too few tapes");
    }, ct);

    [ModuleRoute("POST", "/send")]
    public async Task<RouteResponse> SendAsync(RouteRequest request, CancellationToken ct)
    {
        var reply = await Host.SendCommandAsync(CephTarget.Mon, JsonNode.Parse(request.Text)!.AsObject(), ct);
        return new(reply.IsSuccess ? 200 : 400, reply.Code);
    }

    protected override async Task NotifyAsync(ModuleNotification notification, CancellationToken cancellationToken) =>
        _hasSeenNoout = (await Host.GetAsync<OsdMapDocument>(cancellationToken)).Flags.Contains("noout");
}
