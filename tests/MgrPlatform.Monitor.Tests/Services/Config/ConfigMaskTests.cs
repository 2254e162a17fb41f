using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Tests.Services.Config;

/// <summary>Options for the daemons of a host, a rack or a device class; what holds was tried on a monitor of 16.2.15.</summary>
public sealed class ConfigMaskTests
{
    private const string Option = "osd_max_backfills";

    private readonly TestQuorum _cluster = new TestQuorum(1).Start();
    private readonly TestClient _client;

    public ConfigMaskTests()
    {
        _client = _cluster.Connect("a");
        foreach (var (id, kind) in ((int, string)[])[(0, "hdd"), (1, "ssd")])
        {
            _client.Run("osd new", "uuid", $"3f6b1b7e-5b3d-4d55-a3f8-0c6a1ac1d0a{id}");
            _client.Run(new Dictionary<string, object>
            {
                ["prefix"] = "osd crush add", ["id"] = id, ["weight"] = 1.0, ["args"] = new[] { $"host=h{id}", "rack=r0", "root=default" },
            });
            SetClass(id, kind);
        }
    }

    // What holds for osd.0 (in h0, a disk) and osd.1 (in h1, a flash device); 1 is what holds by default.
    [Theory]
    [InlineData("osd/host:h0=5", "5 1")]
    [InlineData("osd/class:hdd=5", "5 1")]
    [InlineData("osd/class:hdd=5 osd/host:h0=6", "6 1")]
    [InlineData("osd/class:hdd=5 osd=6", "5 6")]
    [InlineData("osd/rack:r0=4 osd/host:h0=6", "6 4")]
    [InlineData("osd/host:h0/class:ssd=7 osd/host:h0=6", "6 1")]
    [InlineData("global/class:hdd=8 osd=6", "8 6")]
    [InlineData("global/host:h0=3 osd/rack:r0=4", "3 4")]
    [InlineData("osd/root:default=8 osd/class:hdd=6", "8 8")]
    [InlineData("osd/nosuch:x=8", "1 1")]
    [InlineData("osd.0/class:ssd=8 osd=6", "6 6")]
    [InlineData("osd/host:h0=3 osd.0=4", "4 1")] // So that one daemon can be excepted.
    public void An_option_applies_to_the_daemons_that_match_its_mask(string settings, string held)
    {
        foreach (var setting in settings.Split(' '))
        {
            var equals = setting.IndexOf('=', StringComparison.Ordinal);
            Assert.Equal(0, _client.Run("config set", "who", setting[..equals], "name", Option, "value", setting[(equals + 1)..]).Code);
        }

        Assert.Equal(held, string.Join(' ', Enumerable.Range(0, 2).Select(
            id => _client.Run("config get", "who", $"osd.{id}", "key", Option).Output.Trim())));
    }

    [Fact]
    public void A_daemon_gets_new_config_when_its_device_class_changes()
    {
        _client.Run("config set", "who", "osd/class:ssd", "name", Option, "value", "9");
        var osd = _cluster.Connect("a", "osd.0");
        osd.Subscribe("config");
        Assert.DoesNotContain(Option, osd.All<MConfig>()[^1].Options.Keys);

        _client.Run(new Dictionary<string, object> { ["prefix"] = "osd crush rm-device-class", ["ids"] = new[] { "osd.0" } });
        SetClass(0, "ssd");
        _cluster.Until(() => osd.All<MConfig>()[^1].Options.ContainsKey(Option));

        Assert.Equal("9", osd.All<MConfig>()[^1].Options[Option]);
    }

    [Fact]
    public void A_daemon_other_than_an_OSD_is_matched_by_its_reported_host()
    {
        _client.Run("config set", "who", "mds/host:host", "name", "mds_cache_memory_limit", "value", "5G"); // As the test's clients say.
        _client.Run("config set", "who", "mds/host:other", "name", "mds_max_caps_per_client", "value", "7");
        var mds = _cluster.Connect("a", "mds.m");
        mds.Subscribe("config");

        Assert.Equal(["mds_cache_memory_limit"], mds.All<MConfig>()[^1].Options.Keys);
    }

    private void SetClass(int id, string kind) => Assert.Equal(0, _client.Run(new Dictionary<string, object>
    {
        ["prefix"] = "osd crush set-device-class", ["class"] = kind, ["ids"] = new[] { $"osd.{id}" },
    }).Code);
}
