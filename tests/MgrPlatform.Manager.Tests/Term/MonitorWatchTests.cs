using System.Text.Json;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Term;
using MgrPlatform.Manager.Tests.State;
using MgrPlatform.Modules.Data.Backend;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Manager.Tests.Term;

public sealed class MonitorWatchTests
{
    // Ceph repeats keys in feature_map.
    private static readonly MonitorEvent.DigestArrived Digest = new(
        """{"state":"leader","quorum":[0],"quorum_age":9,"monmap":{"mons":[{"rank":0}]},"feature_map":{"mon":1,"mon":2}}""",
        """{"status":"HEALTH_WARN","checks":{"OSD_DOWN":{"severity":"HEALTH_WARN"}},"mutes":[]}""");

    private readonly ClusterState _state = new(new RunningOptions());
    private readonly List<BackendEvent> _events = [];
    private readonly MonitorWatch _watch;

    public MonitorWatchTests() => _watch = new MonitorWatch(_state, told => _state.Apply(told, _events), NullLogger.Instance);

    private IEnumerable<string> Notified => _events.OfType<BackendEvent.Notified>().Select(static notified => notified.Type);

    [Fact]
    public void Gaps_of_up_to_a_minute_change_nothing()
    {
        for (var gap = 0; gap < 3; gap++)
        {
            OnEvent();
            Wait(60);
            Assert.Equal((Digest.MonStatus, Digest.Health), (_state.MonStatus, _state.Health));
        }
    }

    [Fact]
    public void A_longer_silence_raises_the_check_and_empties_the_quorum_until_the_next_digest()
    {
        OnEvent();
        _events.Clear();

        Wait(300);

        var health = JsonElement.Parse(_state.Health);
        var checks = health.GetProperty("checks");
        Assert.Equal("HEALTH_ERR", health.GetProperty("status").GetString());
        Assert.Equal(["OSD_DOWN", "MGR_MONITORS_UNREACHABLE"], checks.EnumerateObject().Select(static check => check.Name));
        Assert.Equal("HEALTH_ERR", checks.GetProperty("MGR_MONITORS_UNREACHABLE").GetProperty("severity").GetString());
        Assert.Equal(0, JsonElement.Parse(_state.MonStatus).GetProperty("quorum").GetArrayLength());
        Assert.Equal(["mon_status", "health"], Notified);

        OnEvent();

        Assert.Equal((Digest.MonStatus, Digest.Health), (_state.MonStatus, _state.Health));
        Assert.Equal(["mon_status", "health", "mon_status", "health"], Notified);
    }

    [Fact]
    public void Before_the_first_digest_the_monitors_are_taken_from_the_monmap()
    {
        _state.Apply(new MonitorEvent.MonMapChanged(Captured.MonMap()), _events);

        Wait(62);

        Assert.Contains("MGR_MONITORS_UNREACHABLE", _state.Health, StringComparison.Ordinal);
        var monitors = JsonElement.Parse(_state.MonStatus).GetProperty("monmap").GetProperty("mons");
        Assert.Equal(Captured.MonMap().Ranks.Count, monitors.GetArrayLength());
    }

    private void OnEvent()
    {
        _state.Apply(Digest, _events);
        _watch.OnDigest();
    }

    private void Wait(int seconds)
    {
        for (var waited = 0; waited < seconds; waited += 2)
        {
            _watch.OnTick(TimeSpan.FromSeconds(2));
        }
    }
}
