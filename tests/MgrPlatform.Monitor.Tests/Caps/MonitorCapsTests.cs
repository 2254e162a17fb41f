using System.Net;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Caps;

public sealed class MonitorCapsTests
{
    private static readonly EntityName Mgr = new(EntityType.Manager, "x");

    [Theory]
    [InlineData("allow *", "config-key", "config-key set", "rw", true)]
    [InlineData("allow r", "mon", "mon dump", "r", true)]
    [InlineData("allow r", "mon", "mon add", "rw", false)]
    [InlineData("allow rw", "auth", "auth ls", "rx", false)]
    [InlineData("allow r", "config-key", "config-key get", "r", false)]
    [InlineData("allow rwx", "config-key", "config-key get", "r", false)]
    [InlineData("allow service config-key rw", "config-key", "config-key get", "r", true)]
    [InlineData("allow service=osd r", "osd", "osd dump", "r", true)]
    [InlineData("allow service osd r", "mon", "mon dump", "r", false)]
    [InlineData("allow command \"osd new\"", "osd", "osd new", "rw", true)]
    [InlineData("allow command \"osd new\"", "osd", "osd rm", "rw", false)]
    [InlineData("allow r, allow service osd w", "osd", "osd in", "rw", true)]
    [InlineData("allow profile mgr", "config", "config set", "rw", true)]
    [InlineData("profile mgr", "auth", "auth get", "rx", true)]
    [InlineData("allow profile mgr", "config-key", "config-key set", "rw", true)]
    [InlineData("allow profile osd", "osd", "osd crush create-or-move", "rw", true)]
    [InlineData("allow profile osd", "auth", "auth ls", "rx", false)]
    [InlineData("allow profile bootstrap-osd", "osd", "osd new", "rw", true)]
    [InlineData("allow profile nosuch", "mon", "mon dump", "r", false)]
    [InlineData("", "mon", "mon dump", "r", false)]
    [InlineData("nonsense", "mon", "mon dump", "r", false)]
    [InlineData("allow r network 10.0.0.0/8", "mon", "mon dump", "r", true)]
    [InlineData("allow r network 10.2.3.4/8", "mon", "mon dump", "r", true)]
    [InlineData("allow r network 11.0.0.0/8", "mon", "mon dump", "r", false)]
    [InlineData("allow r network nonsense", "mon", "mon dump", "r", false)]
    [InlineData("allow r fsname=a", "mon", "mon dump", "r", true)]
    [InlineData("allow r network 11.0.0.0/8 fsname a", "mon", "mon dump", "r", false)]
    [InlineData("allow * fsname=a", "config-key", "config-key get", "r", false)]
    [InlineData("profile cephfs-mirror", "mds", "mds stat", "r", true)]
    [InlineData("profile rbd-mirror-peer", "osd", "osd stat", "r", true)]
    [InlineData("profile simple-rados-client-with-blocklist", "osd", "osd dump", "r", true)]
    [InlineData("profile simple-rados-client-with-blocklist", "osd", "osd in", "rw", false)]
    public void Caps_allow_only_what_they_grant(string caps, string service, string command, string needed, bool isAllowed)
    {
        var request = new CapRequest(Mgr, service, command, Permissions(needed), IPAddress.Parse("10.1.2.3"));

        Assert.Equal(isAllowed, MonitorCaps.Parse(caps).Allow(request));
    }

    [Theory]
    [InlineData("allow command \"auth get-or-create\" with entity prefix mds.", "entity", "mds.a", true)]
    [InlineData("allow command \"auth get-or-create\" with entity prefix mds.", "entity", "osd.1", false)]
    [InlineData("allow command \"auth get-or-create\" with entity prefix mds.", "caps_mon", "allow r", false)]
    [InlineData("allow command \"auth get-or-create\" with entity=mds.a", "entity", "mds.a", true)]
    [InlineData("allow command \"auth get-or-create\" with entity=mds.a", "entity", "mds.ab", false)]
    [InlineData("allow command \"auth get-or-create\" with entity regex \"mds\\.[a-z]+\"", "entity", "mds.abc", true)]
    [InlineData("allow command \"auth get-or-create\" with entity regex \"mds\\.[a-z]+\"", "entity", "xmds.abc", false)]
    [InlineData("allow command \"auth get-or-create\" with entity regex \"(a+)+\\1\"", "entity", "aaaa", false)]
    public void A_restricted_argument_must_be_present_and_must_match(string caps, string name, string value, bool isAllowed)
    {
        var request = new CapRequest(Mgr, "auth", "auth get-or-create", CapPermissions.All, null)
        {
            Arguments = new Dictionary<string, string> { [name] = value },
        };

        Assert.Equal(isAllowed, MonitorCaps.Parse(caps).Allow(request));
    }

    [Theory]
    [InlineData("osd")]
    [InlineData("rbd")]
    [InlineData("rbd-mirror-peer")]
    [InlineData("bootstrap-rbd")]
    [InlineData("bootstrap-rbd-mirror")]
    public void No_pattern_of_a_profile_is_compiled_again_for_a_request(string profile)
    {
        const int FarLessThanAPattern = 32 * 1024;
        var caps = MonitorCaps.Parse($"profile {profile}");
        var arguments = new Dictionary<string, string>
        {
            ["who"] = "osd.1", ["name"] = "x", ["key"] = "x", ["blocklistop"] = "add", ["addr"] = "x", ["entity"] = "client.x",
            ["caps_mon"] = $"profile {profile.Replace("bootstrap-", "", StringComparison.Ordinal)}", ["caps_osd"] = "x",
        };
        foreach (var command in (string[])["config set", "config-key get", "osd blocklist", "auth get-or-create"])
        {
            var request = new CapRequest(Mgr, "none", command, CapPermissions.All, null) { Arguments = arguments };
            Assert.False(caps.Allow(request));

            var before = Allocations.OfThisThread();
            caps.Allow(request);
            Assert.InRange(Allocations.OfThisThread() - before, 0, FarLessThanAPattern);
        }
    }

    [Fact]
    public void A_daemon_has_a_private_prefix_in_the_config_key_store()
    {
        var caps = MonitorCaps.Parse("allow profile osd");
        var osd = new EntityName(EntityType.Osd, "3");

        Assert.True(caps.Allow(Get("daemon-private/osd.3/luks")));
        Assert.False(caps.Allow(Get("daemon-private/osd.4/luks")));
        Assert.False(caps.Allow(Get("mgr/secret")));

        CapRequest Get(string key) => new(osd, "config-key", "config-key get", CapPermissions.Read, null)
        {
            Arguments = new Dictionary<string, string> { ["key"] = key },
        };
    }

    [Theory]
    [InlineData("allow")]
    [InlineData("alow r")]
    [InlineData("allow q")]
    [InlineData("allow r,,")]
    [InlineData("allow service osd")]
    [InlineData("allow command \"osd new")]
    [InlineData("allow command x with")]
    [InlineData("allow command x with a")]
    public void Caps_with_a_syntax_error_are_refused_entirely(string caps) => Assert.False(MonitorCaps.TryParse(caps, out _));

    // Each was tried on a monitor of 16.2.15.
    [Theory]
    [InlineData("allow r network=10.0.0.0/8", "network=10.0.0.0/8")]
    [InlineData("allow r fsname=a network 10.0.0.0/8", "network 10.0.0.0/8")]
    [InlineData("allow service osd r fsname=a", "fsname=a")]
    [InlineData("profile osd fsname=a", "fsname=a")]
    [InlineData("allow xr", "r")]
    [InlineData("allow r,", ",")]
    [InlineData("allow rwx;;allow r", ";;allow r")]
    [InlineData("allow r, foo", ", foo")]
    [InlineData("allow", "allow")]
    public void A_parse_failure_returns_the_unparsed_remainder(string caps, string rest)
    {
        Assert.False(MonitorCaps.TryParse(caps, out _, out var left));
        Assert.Equal(rest, left);
    }

    [Theory]
    [InlineData("allow rwx pool=a, allow r pool=b", "a", true)]
    [InlineData("allow rwx pool=a, allow r pool=b", "b", false)]
    [InlineData("allow rw pool a namespace=x", "a", true)]
    [InlineData("allow pool a rwx", "a", true)]
    [InlineData("allow *", "a", true)]
    [InlineData("allow rw tag cephfs data=x", "a", false)]
    [InlineData("allow class-read object_prefix rbd_children, allow rwx pool=rbd", "rbd", true)]
    [InlineData("allow class-read object_prefix rbd_children, allow rwx pool=rbd", "a", false)]
    [InlineData("allow r network 1.2.3.0/24", "a", false)]
    public void OSD_caps_determine_which_pools_are_writable(string caps, string pool, bool mayWrite)
    {
        Assert.True(OsdCaps.TryParse(caps, out _));
        Assert.Equal(mayWrite, OsdCaps.MayWrite(caps, pool));
    }

    [Theory]
    [InlineData("allow foo", "allow foo")]
    [InlineData("allow r, foo", ", foo")]
    [InlineData("allow r;", ";")]
    [InlineData("", "")]
    public void Invalid_OSD_caps_are_refused(string caps, string rest)
    {
        Assert.False(OsdCaps.TryParse(caps, out var left));
        Assert.Equal(rest, left);
    }

    [Fact]
    public void A_regex_does_not_cause_catastrophic_backtracking()
    {
        var caps = MonitorCaps.Parse("allow command x with key regex \"(a|aa)+b\"");
        var request = new CapRequest(Mgr, "mon", "x", CapPermissions.Read, null)
        {
            Arguments = new Dictionary<string, string> { ["key"] = new string('a', 50_000) },
        };

        Assert.False(caps.Allow(request));
    }

    [Theory]
    [InlineData("profile rbd namespace=foo", true)]
    [InlineData("allow w namespace=foo", true)]
    [InlineData("allow w object_prefix foo", true)]
    [InlineData("allow r namespace=foo", false)]
    [InlineData("allow w tag rbd a=b", false)]
    [InlineData("allow w pool=other namespace=foo", false)]
    public void Since_reef_a_write_grant_that_names_no_pool_allows_snapshots_in_every_pool(string caps, bool mayWrite)
    {
        Assert.False(OsdCaps.MayWrite(caps, "a", Release.Pacific));
        Assert.Equal(mayWrite, OsdCaps.MayWrite(caps, "a", Release.Reef));
    }

    private static CapPermissions Permissions(string letters) =>
        letters.Aggregate(CapPermissions.None, static (all, letter) => all | letter switch
        {
            'r' => CapPermissions.Read,
            'w' => CapPermissions.Write,
            _ => CapPermissions.Execute,
        });
}
