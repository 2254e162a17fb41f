using MgrPlatform.Plugins.Diagnose.Monitors;
using static MgrPlatform.Plugins.Diagnose.Tests.Monitors.DaemonCluster;

namespace MgrPlatform.Plugins.Diagnose.Tests.Monitors;

public sealed class ManagerAnalysisTests
{
    private readonly DaemonCluster _cluster = new();

    [Theory]
    [InlineData("x", true, 600, "", "")]
    [InlineData("", false, 5, "", "MGR_DOWN mgr")]
    [InlineData("x", false, 5, "", "MGR_STARTING mgr.x")]
    [InlineData("x", false, 600, "", "MGR_UNRESPONSIVE mgr.x")]
    [InlineData("x", true, 5, "0, 1", "")]
    [InlineData("x", true, 600, "0, 1", "MGR_UNREACHABLE mgr.x")]
    [InlineData("x", true, 600, "1", "MGR_UNREACHABLE osd.1")]
    public async Task A_manager_must_be_active_and_get_reports(string name, bool available, int age, string missing, string expected)
    {
        _cluster.Documents["mgr_map"] = Json(new { active_name = name, available, active_change = Ago(age) });
        _cluster.Documents["stats_status"] = $$"""{"missing_osds": [{{missing}}]}""";

        Assert.Equal(expected, await _cluster.RunAsync(new ManagerAnalysis()));
    }

    [Theory]
    [InlineData(13, "", "MGR_UNREACHABLE mgr.x")]
    [InlineData(13, "osd.0: rejected by the server (error -13): the key is wrong", "MGR_UNREACHABLE mgr.x")]
    [InlineData(13, "osd.0: no ticket", "")]
    [InlineData(111, "osd.0: Connection refused", "")]
    [InlineData(110, "timed out", "")]
    public async Task The_manager_is_blamed_only_if_the_silent_OSDs_reply(int errno, string status, string expected)
    {
        _cluster.Documents["stats_status"] = """{"missing_osds": [0, 1]}""";
        _cluster.Replies.Remove("version");
        _cluster.OtherReply = PluginSdk.CommandReply.Failure(errno, status);

        Assert.Equal(expected, await _cluster.RunAsync(new ManagerAnalysis()));
    }

    [Fact]
    public async Task Without_statistics_a_manager_that_knows_no_PG_is_unreachable()
    {
        _cluster.Documents.Remove("stats_status");
        _cluster.Replies["pg stat"] = """{"pg_summary": {"num_pg_by_state": [{"name": "unknown", "num": 20}]}}""";

        Assert.Equal("MGR_UNREACHABLE mgr.x", await _cluster.RunAsync(new ManagerAnalysis()));
    }

    [Fact]
    public async Task A_frozen_manager_is_found_before_the_monitors_notice()
    {
        _cluster.Replies.Remove("pg stat");

        Assert.Equal("MGR_UNRESPONSIVE mgr.x", await _cluster.RunAsync(new ManagerAnalysis()));
        Assert.Equal("ceph mgr fail x", _cluster.Diagnosis.Findings[0].Fix);
    }

    [Theory]
    [InlineData("x1 y2 x3 y4", 60, "MGR_RESTART_LOOP mgr.x,mgr.y")]
    [InlineData("x1 y2 x3 y4", 900, "")]
    [InlineData("x1 y2 z3 x4", 60, "")]
    [InlineData("x1 x1+ x2+ x2 x3 x3+ x4+", 60, "")]
    public async Task Failovers_are_a_loop_unless_a_rolling_restart_or_a_new_module_explains_them(string epochs, int age, string expected)
    {
        foreach (var (index, map) in epochs.Split(' ').Index())
        {
            var (epoch, modules) = (index + 1, new[] { map[2..] });
            _cluster.Documents["mgr_map"] = _cluster.Replies[$"mgr dump {epoch}"] =
                Json(new { epoch, active_name = map[..1], active_gid = map[1..2], modules, available = true, active_change = Ago(age) });
        }

        Assert.Equal(expected, await _cluster.RunAsync(new ManagerAnalysis()));
    }

    [Fact]
    public async Task A_blocked_module_is_named()
    {
        _cluster.Raise("MGR_MODULE_DEPENDENCY", "Module 'mirroring' cannot start: the manager's disk is full. It is blocked");

        Assert.Equal("MGR_MODULE_FAILED mirroring", await _cluster.RunAsync(new ManagerAnalysis()));
    }

    [Fact]
    public async Task A_module_whose_command_hangs_is_named()
    {
        _cluster.Raise("MGR_MODULE_HUNG", "Module 'volumes' has been running the command 'fs volume ls' for 2 min");

        Assert.Equal("MGR_MODULE_HUNG volumes", await _cluster.RunAsync(new ManagerAnalysis()));
    }

    [Fact]
    public async Task Each_failed_module_is_named()
    {
        _cluster.Raise("MGR_MODULE_ERROR", "Module 'devicehealth' has failed: disk I/O error");
        _cluster.Raise("MGR_MODULE_DEPENDENCY", "Module 'restful' has failed dependency: No module named 'pecan'");

        Assert.Equal("MGR_MODULE_FAILED devicehealth; MGR_MODULE_FAILED restful", await _cluster.RunAsync(new ManagerAnalysis()));
    }
}
