using System.Text.Json;
using MgrPlatform.Plugins.Diagnose.FileSystems;
using MgrPlatform.Plugins.Diagnose.Monitors;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.Plugins.Diagnose.Tests.Monitors;

/// <summary>A healthy cluster with the monitors a, b and c, the manager x and two OSDs, which a test then breaks.</summary>
internal sealed class DaemonCluster : TimeProvider
{
    private static readonly DateTimeOffset Now = new(2026, 12, 30, 9, 0, 0, TimeSpan.Zero);

    private readonly Dictionary<string, object> _checks = [];
    private FakeModuleHost<DiagnoseModule>? _host;

    public Dictionary<string, string> Documents { get; } = new()
    {
        ["data_source"] = """{"kind": "cluster"}""",
        [CephOptions.Document] = """{"options": {"mgr:mon_pg_stuck_threshold": {}}}""",
        ["mon_map"] = """{"mons": [{"name": "a"}, {"name": "b"}, {"name": "c"}]}""",
        ["mgr_map"] = $$"""{"active_name": "x", "available": true, "active_change": "{{Ago(600)}}", "standbys": [{"name": "y"}]}""",
        ["stats_status"] = """{"collecting": false, "missing_osds": []}""",
        ["osd_map"] = """
            {"osds": [{"osd": 0, "up": 1, "in": 1}, {"osd": 1, "up": 1, "in": 1}],
             "pools": [{"pool": 1, "pool_name": "meta"}, {"pool": 2, "pool_name": "data"}, {"pool": 3, "pool_name": "rbd"}]}
            """,
    };

    /// <summary>By prefix, which is followed by the epoch if the command has one.</summary>
    public Dictionary<string, string> Replies { get; } = new()
    {
        ["quorum_status"] = """{"quorum_names": ["a", "b", "c"]}""", ["log last"] = "[]", ["pg stat"] = "{}", ["version"] = "{}",
    };

    public CommandReply OtherReply { get; set; } = CommandReply.Failure(ErrorCode.TimedOut, "timed out");

    public Diagnosis Diagnosis { get; private set; } = new();

    public Action? BetweenSamples { get; set; }

    private string Health => Json(new { json = Json(new { status = "HEALTH_WARN", checks = _checks }) });

    public static string Ago(int seconds) => $"{Now.AddSeconds(-seconds):yyyy-MM-dd'T'HH:mm:ss}.000000+0000";

    public static string Json(object value) => JsonSerializer.Serialize(value);

    public void Raise(string code, params string[] details) =>
        _checks[code] = new { summary = new { message = code }, detail = details.Select(static message => new { message }) };

    /// <returns>The ID and the subject of each finding, and then each unexplained check after a question mark.</returns>
    public async Task<string> RunAsync(IAnalysis analysis)
    {
        await using var host = _host = await FakeModuleHost.StartAsync<DiagnoseModule>(setup =>
        {
            setup.Time = this;
            setup.AnswerCommand = (_, command) => Replies.TryGetValue($"{command["prefix"]} {command["epoch"]}".TrimEnd(), out var reply)
                ? CommandReply.Success(reply)
                : OtherReply;
            foreach (var (name, json) in Documents.Append(new("health", Health)))
            {
                setup.Documents[name] = json;
            }
        });
        var cluster = new ClusterData(host.Module.Host, TestContext.Current.CancellationToken);
        if (await QuorumLoss.FindAsync([analysis], cluster) is { } loss)
        {
            Diagnosis = loss;
        }
        else
        {
            Diagnosis.Health = await cluster.GetHealthAsync();
            await analysis.RunAsync(cluster, Diagnosis);
            Diagnosis.AccountForHealthChecks();
            await DaemonHosts.FindAsync(cluster, Diagnosis);
        }

        var unexplained = Diagnosis.Unexplained.Select(static symptom => $"?{symptom.Id}");
        return string.Join("; ", Diagnosis.Findings.Select(static finding => $"{finding.Id} {finding.Subject}").Concat(unexplained));
    }

    public override DateTimeOffset GetUtcNow() => Now;

    /// <summary>Only the wait between two samples ends.</summary>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var isSample = dueTime == MdsRecovery.SampleInterval;
        if (isSample)
        {
            BetweenSamples?.Invoke();
            _host!.SetDocument("health", Health);
        }

        return base.CreateTimer(callback, state, isSample ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, TimeSpan.Zero);
    }
}
