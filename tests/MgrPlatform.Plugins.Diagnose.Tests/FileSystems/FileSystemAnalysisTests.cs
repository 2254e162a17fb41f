using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Diagnose.FileSystems;
using MgrPlatform.Plugins.Diagnose.Tests.Monitors;

namespace MgrPlatform.Plugins.Diagnose.Tests.FileSystems;

public sealed class FileSystemAnalysisTests
{
    private const string LateClient = "mds.m0(mds.0): Client web1:app failing to respond to capability release client_id: 4305";

    private readonly DaemonCluster _cluster = new();

    [Theory]
    [InlineData("active", "{}", 0, "")]
    [InlineData("active", """{"standby_count_wanted": 1}""", 0, "FS_NO_STANDBY fs")]
    [InlineData("active standby-replay", """{"standby_count_wanted": 1}""", 0, "")]
    [InlineData("", "{}", 0, "FS_NO_MDS fs")]
    [InlineData("resolve", """{"failed": [1]}""", 0, "FS_NO_MDS fs")]
    [InlineData("", """{"failed": [0], "flags": 19}""", 1, "FS_NOT_JOINABLE fs")]
    [InlineData("", """{"failed": [0], "flags": 19}""", 0, "FS_NOT_JOINABLE fs; FS_NO_MDS fs")]
    [InlineData("", """{"max_mds": 0}""", 1, "FS_NOT_JOINABLE fs")]
    [InlineData("", """{"damaged": [0]}""", 1, "MDS_RANK_DAMAGED fs:0")]
    [InlineData("", """{"info": {"gid_1": {"name": "m", "laggy_since": "2026-12-30T08:59:00.1+0000"}}}""", 0, "MDS_UNRESPONSIVE mds.m")]
    [InlineData("resolve replay", "{}", 0, "MDS_RECOVERING mds.m1")]
    [InlineData("replay", """{"modified": "2026-12-30T08:00:00.000000+0000"}""", 0, "MDS_RECOVERY_STUCK mds.m0")]
    public async Task The_map_shows_why_a_rank_is_not_served(string states, string map, int standbys, string expected) =>
        Assert.Equal(expected, await RunAsync(states, map, standbys));

    [Theory]
    [InlineData("MDS_READ_ONLY", "MDS in read-only mode", "MDS_READ_ONLY mds.m0")]
    [InlineData("MDS_DAMAGE", "Metadata damage detected", "MDS_METADATA_DAMAGED mds.m0")]
    [InlineData("MDS_CLIENT_RECALL", "Client h failing to respond to cache pressure client_id: 7", "MDS_CLIENT_BLOCKING client.7")]
    [InlineData("MDS_SLOW_METADATA_IO", "3 slow metadata IOs are blocked > 30 secs", "MDS_WAITS_FOR_POOL mds.m0; ?MDS_SLOW_METADATA_IO")]
    public async Task The_report_of_an_MDS_names_the_culprit(string code, string detail, string expected)
    {
        _cluster.Raise(code, $"mds.m0(mds.0): {detail}");

        Assert.Equal(expected, await RunAsync("active"));
    }

    [Theory]
    [InlineData("active", "rbd", "MDS_CLIENT_BLOCKING client.4305")]
    [InlineData("active", "data", "MDS_WAITS_FOR_POOL mds.m0")]
    [InlineData("replay", "meta", "MDS_WAITS_FOR_POOL mds.m0")]
    public async Task A_blocked_pool_of_the_file_system_makes_victims_of_the_MDS_and_its_clients(string state, string pool, string expected)
    {
        _cluster.Diagnosis.BlockedPools.Add(pool);
        _cluster.Raise("MDS_CLIENT_LATE_RELEASE", LateClient);
        _cluster.Raise("MDS_SLOW_REQUEST", "mds.m0(mds.0): 1 slow requests are blocked > 30 secs");

        Assert.Equal(expected, await RunAsync(state));
    }

    [Fact]
    public async Task A_client_explains_only_the_slow_requests_of_its_MDS()
    {
        const string Other = "mds.m1(mds.1): 4 slow requests are blocked > 30 secs";
        _cluster.Raise("MDS_CLIENT_LATE_RELEASE", LateClient);
        _cluster.Raise("MDS_SLOW_REQUEST", "mds.m0(mds.0): 1 slow requests are blocked > 30 secs", Other);

        Assert.Equal("MDS_CLIENT_BLOCKING client.4305; ?MDS_SLOW_REQUEST", await RunAsync("active active"));
        Assert.Equal(Other, _cluster.Diagnosis.Unexplained[0].Message);
    }

    [Theory]
    [InlineData("50.0446", "MDS_RECOVERY_STUCK mds.m0")]
    [InlineData("51.2", "MDS_RECOVERING mds.m0")]
    public async Task A_replay_is_stuck_if_its_percentage_stays_the_same(string later, string expected)
    {
        Report("50.0446", 582);
        _cluster.BetweenSamples = () => Report(later, 594);

        Assert.Equal(expected, await RunAsync("replay"));

        void Report(string percent, int seconds) => _cluster.Raise(
            "MDS_ESTIMATED_REPLAY_TIME",
            $"mds.m0(mds.0): replay: {percent}% complete - elapsed time: {seconds}s, estimated time remaining: 581s");
    }

    [Theory]
    [InlineData("replay", Harm.BlockedIo, "MDS_RESTART_LOOP fs:0; MDS_RECOVERING mds.m0")]
    [InlineData("active", Harm.Slowness, "MDS_RESTART_LOOP fs:0")]
    public async Task A_rank_that_has_lost_its_MDS_three_times_gets_no_advice_to_wait(string state, object harm, string expected)
    {
        for (var epoch = 1; epoch < 4; epoch++)
        {
            var info = new Dictionary<string, object> { [$"gid_{epoch}"] = new { name = $"m{epoch % 2}", rank = 0, state = "up:replay" } };
            var mdsmap = new { fs_name = "fs", modified = DaemonCluster.Ago(60), info };
            _cluster.Replies[$"fs dump {epoch}"] = DaemonCluster.Json(new { filesystems = new[] { new { mdsmap } } });
        }

        Assert.Equal(expected, await RunAsync(state, epoch: 4));
        Assert.Equal(harm, _cluster.Diagnosis.Findings[0].Harm);
        Assert.DoesNotContain(_cluster.Diagnosis.Findings, static finding => finding.Advice!.Contains("Wait", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("reconnect", "It waits for the reconnect of client.1 on web.")]
    [InlineData("clientreplay", "It may wait for a session with its own timeout: client.2 on nfs.")]
    public async Task A_client_that_holds_up_a_recovery_is_named_and_the_wait_has_an_end(string state, string expected)
    {
        _cluster.Replies["session ls"] = """
            [{"id": 1, "reconnecting": true, "client_metadata": {"hostname": "web"}},
             {"id": 2, "reconnecting": false, "client_metadata": {"hostname": "nfs", "timeout": "300"}}, {"id": 3}]
            """;

        Assert.Equal("MDS_RECOVERING mds.m0", await RunAsync(state));
        Assert.Contains(expected, _cluster.Diagnosis.Findings[0].Evidence);
        Assert.StartsWith("Wait up to 5 minutes. If ", _cluster.Diagnosis.Findings[0].Advice, StringComparison.Ordinal);
    }

    /// <param name="states">Those of mds.m0, mds.m1 and so on.</param>
    private Task<string> RunAsync(string states, string map = "{}", int standbys = 0, int epoch = 1)
    {
        var daemons = states.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static (state, rank) => new { name = $"m{rank}", rank, state = $"up:{state}" });
        var mdsmap = JsonNode.Parse(map)!;
        mdsmap["fs_name"] = "fs";
        mdsmap["metadata_pool"] = 1;
        mdsmap["data_pools"] = new JsonArray(2);
        mdsmap["max_mds"] ??= 1;
        mdsmap["modified"] ??= DaemonCluster.Ago(10);
        mdsmap["info"] ??= JsonNode.Parse(DaemonCluster.Json(daemons.ToDictionary(static mds => $"gid_{mds.rank}")));
        _cluster.Documents["fs_map"] = DaemonCluster.Json(
            new { epoch, standbys = Enumerable.Repeat(new { name = "s" }, standbys), filesystems = new[] { new { mdsmap } } });
        return _cluster.RunAsync(new FileSystemAnalysis());
    }
}
