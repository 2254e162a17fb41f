using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Diagnose.Slow;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.Plugins.Diagnose.Tests.Slow;

/// <summary>The documents and commands of a cluster with the hosts h0, h1 and so on, two of which share a rack.</summary>
internal sealed class SlowCluster(int hosts = 6, int osdsPerHost = 4)
{
    public static readonly DateTimeOffset Now = new(2026, 12, 30, 9, 31, 30, TimeSpan.Zero);

    private int _writes;

    /// <summary>By OSD and by the number of the sample.</summary>
    public Func<int, int, double> Latency { get; set; } = static (_, _) => 10;

    public Func<int, int, double> Ping { get; set; } = static (_, _) => 0.5;

    /// <summary>The time of the last heartbeat, if it differs from the average.</summary>
    public Func<int, int, double>? LatestPing { get; set; }

    public Func<int, JsonObject> Metadata { get; set; } = static _ => [];

    public JsonObject Checks { get; } = [];

    public JsonArray Log { get; } = [];

    public JsonArray BusyPgs { get; } = [];

    public HashSet<int> Out { get; } = [];

    public string Kind { get; set; } = "cluster";

    public bool HasManager { get; set; } = true;

    /// <summary>How often the latency was read again.</summary>
    public int Samples { get; private set; }

    private IEnumerable<int> Osds => Enumerable.Range(0, hosts * osdsPerHost);

    public void Raise(string code, string summary, params IEnumerable<string> details) => Checks[code] = JsonSerializer.SerializeToNode(
        new { severity = "HEALTH_WARN", summary = new { message = summary }, detail = details.Select(static message => new { message }) });

    public void RaiseSlowOps() => Raise("SLOW_OPS", "9 slow ops, oldest one blocked for 36 sec, daemons [osd.0,osd.5] have slow ops.");

    public void AddLog(int osd, string message, int secondsAgo = 1) => Log.Add(new JsonObject
    {
        ["name"] = $"osd.{osd}",
        ["stamp"] = $"{Now.AddSeconds(-secondsAgo):yyyy-MM-dd'T'HH:mm:ss}.310868+0000",
        ["message"] = message,
    });

    public Task<FakeModuleHost<DiagnoseModule>> StartAsync(string? stored = null) => FakeModuleHost.StartAsync<DiagnoseModule>(setup =>
    {
        setup.Time = new NoWaitTime();
        setup.AnswerCommand = (_, command) => CommandReply.Success(Reply((string)command["prefix"]!));
        foreach (var (name, json) in Documents())
        {
            setup.Documents[name] = json;
        }

        if (stored is not null)
        {
            setup.Store[StoredOutliers.Key] = stored;
        }
    });

    public async Task<JsonElement> DiagnoseAsync()
    {
        await using var host = await StartAsync();
        return await DiagnoseAsync(host);
    }

    public static async Task<JsonElement> DiagnoseAsync(FakeModuleHost<DiagnoseModule> host) =>
        JsonElement.Parse((await host.CommandAsync("diagnose", new JsonObject { ["analysis"] = "slow" }, "json")).Output);

    /// <summary>Adds samples to the history, each with new statistics.</summary>
    public async Task SampleAsync(FakeModuleHost<DiagnoseModule> host, int count)
    {
        for (var sample = 0; sample < count; sample++)
        {
            _writes++;
            host.SetDocument("osd_usage", Usage());
            host.SetDocument("osd_map_tree", Tree());
            await host.Module.History.SampleAsync(TestContext.Current.CancellationToken);
        }
    }

    private static string Json(object value) => JsonSerializer.Serialize(value);

    private string Reply(string prefix)
    {
        switch (prefix)
        {
            case "osd perf":
                Samples++;
                var rows = Osds.Select(id => new { id, perf_stats = new { commit_latency_ms = Latency(id, Samples) } });
                return Json(new { osdstats = new { osd_perf_infos = rows } });
            case "pg ls":
                return Json(new { pg_stats = BusyPgs });
            case "log last":
                return Log.ToJsonString();
            default:
                return "[]";
        }
    }

    private IEnumerable<(string Name, string Json)> Documents()
    {
        yield return ("data_source", Json(new { kind = Kind, known_options = "all" }));
        yield return (CephOptions.Document, """{"problem": null, "options": {}}""");
        yield return ("health", Json(new { json = Json(new { status = "HEALTH_WARN", checks = Checks }) }));
        yield return ("osd_map", """{"pools": [{"pool": 1, "pool_name": "p", "type": 1}, {"pool": 2, "pool_name": "ec", "type": 3}]}""");
        yield return ("osd_map_tree", Tree());
        yield return ("osd_metadata", Json(Osds.ToDictionary(static osd => osd, Metadata)));
        if (HasManager)
        {
            yield return ("stats_status", """{"collecting": false}""");
            yield return ("pg_stats", Json(new { pg_stats = BusyPgs }));
            yield return ("osd_usage", Usage());
            yield return ("osd_ping_times", Json(new { osd_ping_times = Osds.Take(100).Select(Pings) }));
        }
    }

    private string Usage() => Json(Osds.Select(osd => new[] { osd, 1e9, 1e9 - _writes, Latency(osd, Samples), 0, 100 }));

    private object Pings(int osd) => new
    {
        osd,
        network_ping_times = Osds.Take(100).Where(peer => peer != osd).Select(peer => JsonNode.Parse(
            $$$"""
            {"osd": {{{peer}}}, "last update": "Wed Dec 30 09:31:04 2026",
             "interfaces": [{"interface": "back", "last": {{{(LatestPing ?? Ping)(osd, peer)}}},
                             "average": {"1min": {{{Ping(osd, peer)}}} }}]}
            """)),
    };

    private string Tree()
    {
        var racks = Enumerable.Range(0, hosts).Chunk(2).Select(static (members, rack) =>
            new { id = -10_000 - rack, name = $"r{rack}", type = "rack", children = members.Select(static host => -2 - host) }).ToList();
        IEnumerable<object> nodes =
        [
            new { id = -1, name = "default", type = "root", children = racks.Select(static rack => rack.id) },
            .. racks,
            .. Osds.Chunk(osdsPerHost).Select(static (children, at) => new { id = -2 - at, name = $"h{at}", type = "host", children }),
            .. Osds.Select(id => new { id, device_class = "hdd", status = "up", reweight = Out.Contains(id) ? 0 : 1 }),
        ];
        return Json(new { nodes });
    }

    /// <summary>The clock stands still, and only the wait between two samples ends.</summary>
    private sealed class NoWaitTime : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => Now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime == ShortSample.Interval ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, TimeSpan.Zero);
    }
}
