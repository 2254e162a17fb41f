using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Caps;

namespace MgrPlatform.Manager.Tests.Server;

public sealed class ManagerCapsTests
{
    [Theory]
    [InlineData("allow *", "rw", true)]
    [InlineData("allow r", "r", true)]
    [InlineData("allow r", "rw", false)]
    [InlineData("allow r, allow w", "rw", true)]
    [InlineData("allow rw", "r", true)]
    [InlineData("allow profile osd", "r", false)]
    [InlineData("profile read-only", "r", true)]
    [InlineData("profile read-only", "rw", false)]
    [InlineData("allow module fsstatus r", "r", true)]
    [InlineData("allow module balancer rw", "r", false)]
    [InlineData("allow command \"fs status\"", "rw", true)]
    [InlineData("allow command \"fs status\" with fs=cephfs", "r", true)]
    [InlineData("allow command \"fs status\" with fs prefix ceph", "r", true)]
    [InlineData("allow command \"fs status\" with fs regex \"c.*s\"", "r", true)]
    [InlineData("allow command \"fs status\" with fs=other", "r", false)]
    [InlineData("allow rw network 10.0.0.0/8", "r", true)]
    [InlineData("allow rw network 192.168.0.0/16", "r", false)]
    [InlineData("allow rw network 10.1.0.0/8", "r", true)]
    [InlineData("profile read-write network 10.0.0.0/8", "rw", true)]
    [InlineData("profile read-write network 192.168.0.0/16", "r", false)]
    [InlineData("allow module=fsstatus r", "r", true)]
    [InlineData("allow command=\"fs status\"", "r", true)]
    [InlineData("allow profile=read-only", "r", true)]
    [InlineData("allow service py r", "r", true)]
    [InlineData("allow service osd r", "r", false)]
    [InlineData("", "r", false)]
    [InlineData("allow", "r", false)]
    [InlineData("allow *, allow nonsense here", "r", false)]
    [InlineData("allow command \"fs status", "r", false)]
    [InlineData("allow command \"fs status\" with fs regex \"(a+)+$\"", "r", false)]
    public void Caps_allow_only_the_commands_that_they_grant(string caps, string needs, bool allowed)
    {
        var claim = new CommandClaim(
            "py", "fsstatus", "fs status", new Dictionary<string, string> { ["fs"] = "cephfs" }, needs, IPAddress.Parse("10.1.2.3"));

        Assert.Equal(allowed, ManagerCaps.Parse(caps).Allows(claim));
    }

    [Theory]
    [InlineData("ceph[a-z]+", "cephfs", true)]
    [InlineData("ceph[a-z]+", "cephfs\n", false)]
    [InlineData("(a+)+b|a+c", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaac", true)] // Never found by backtracking.
    public void A_regex_is_matched_against_the_whole_argument_in_linear_time(string pattern, string value, bool allowed) => Assert.Equal(
        allowed,
        ManagerCaps.Parse($"allow command x with fs regex '{pattern}'")
            .Allows(new CommandClaim("py", "m", "x", new Dictionary<string, string> { ["fs"] = value }, "r", null)));

    /// <summary>As OpenStack's manuals give them to Cinder, Nova and Glance.</summary>
    [Theory]
    [InlineData("profile rbd", "rw", "vms", true)]
    [InlineData("profile rbd pool=images", "rw", "images", true)]
    [InlineData("profile rbd pool=images", "rw", "vms", false)]
    [InlineData("profile rbd pool=images, profile rbd pool=vms", "rw", "vms", true)]
    [InlineData("profile rbd-read-only pool=images", "r", "images", true)]
    [InlineData("profile rbd-read-only pool=images", "rw", "images", false)]
    public void An_RBD_profile_allows_rbd_support_commands_only_for_its_pools(string caps, string needs, string pool, bool allowed)
    {
        var parsed = ManagerCaps.Parse(caps);
        var command = new CommandClaim(
            "py", "rbd_support", "rbd task add flatten", new Dictionary<string, string> { ["image_spec"] = $"{pool}/disk" }, needs, null);
        var ofModule = command with { Prefix = "", Arguments = new Dictionary<string, string> { ["pool"] = pool, ["namespace"] = "" } };

        Assert.Equal(allowed, parsed.Allows(command) && parsed.Allows(ofModule));
    }

    [Fact]
    public void A_network_grant_does_not_apply_to_a_caller_without_an_address() =>
        Assert.False(ManagerCaps.Parse("allow * network 10.0.0.0/8").Allows(
            new CommandClaim("mgr", "", "fs status", new Dictionary<string, string>(), "r", null)));

    [Fact]
    public void Caps_see_only_the_declared_arguments()
    {
        var command = new JsonObject { ["prefix"] = "osd pool stats", ["pool_name"] = "other", ["pool"] = "own", ["format"] = "json" };

        var binding = CommandMapCheck.Bind(CommandCatalog.Manager.Table.Find("osd pool stats")!, command);

        Assert.Equal(["format", "pool_name"], binding.Arguments.Keys.Order());
    }
}
