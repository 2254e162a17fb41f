using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Messages.Commands;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>Error codes and output that scripts written for Ceph's monitors rely on.</summary>
public sealed class CephCompatibilityTests
{
    private const string FirstUuid = "11111111-1111-1111-1111-111111111111";
    private const string SecondUuid = "22222222-2222-2222-2222-222222222222";
    private readonly TestQuorum _cluster = new TestQuorum(1).Start();
    private readonly TestClient _admin;

    public CephCompatibilityTests()
    {
        _admin = _cluster.Connect("a");
        _admin.TypeAll(
            $"osd create {FirstUuid}", "osd crush add osd.0 1 host=hx root=rx", "osd crush add-bucket ry root", "osd pool create p 1");
    }

    private CrushMap Crush => _cluster.Leader.Context.Service<OsdMapService>().Map.Client.Crush!;

    [Fact]
    public void A_host_with_osds_cannot_be_removed_from_one_of_its_roots_but_can_be_unlinked()
    {
        _admin.Type("osd crush link hx root=ry");

        _admin.Type("osd crush rm hx rx", Errno.NotEmpty);
        Assert.Equal("hx\n", _admin.Type("osd crush ls rx"));

        _admin.Type("osd crush unlink hx rx");
        Assert.Equal("", _admin.Type("osd crush ls rx"));
        Assert.Equal("hx\n", _admin.Type("osd crush ls ry"));
    }

    [Fact]
    public void Removing_an_item_from_where_it_is_not_changes_nothing()
    {
        _admin.Type("osd crush add-bucket loose host");

        Assert.Equal("item 0 does not appear in that position", _admin.Type("osd crush unlink osd.0 ry"));
        Assert.EndsWith("does not appear in that position", _admin.Type("osd crush rm loose ry"), StringComparison.Ordinal);
        Assert.NotNull(Crush.FindItem("loose"));
        _admin.Type("osd crush unlink osd.0");
        Assert.Equal("device 'osd.0' does not appear in the crush map", _admin.Type("osd crush unlink osd.0"));
    }

    [Theory]
    [InlineData("osd tree")]
    [InlineData("osd crush tree")]
    public void A_tree_shows_the_weight_that_the_parent_has_for_a_bucket(string command)
    {
        const uint Five = 5 * 0x10000;
        var root = Crush.FindItem("rx");
        var buckets = Crush.Buckets.Select(bucket => bucket?.Id == root ? bucket! with { Weight = Five, Weights = [Five] } : bucket);
        Assert.Equal(0, _admin.Run(new { prefix = "osd setcrushmap" }, WireWriter.Encode(Crush with { Buckets = [.. buckets] })).Code);

        Assert.Matches(@"5\.00000 +host hx", _admin.Type(command));
    }

    [Theory]
    [InlineData("osd tree-from osd.0", Errno.Invalid, "\"osd.0\" is not a bucket")]
    [InlineData($"osd create {FirstUuid} 7", Errno.Exists, "already in use for different id 0")]
    [InlineData($"osd create {SecondUuid} 0", Errno.Invalid, "already in use")]
    [InlineData("osd rm-noup 1234567", Errno.Invalid, "unable to parse osd id or crush node or device class: \"1234567\"")]
    [InlineData("osd set-group noup nosuch", Errno.Invalid, "unable to parse osd id or crush node or device class: \"nosuch\"")]
    [InlineData("osd pool set-quota p max_objects aaa", Errno.Invalid, "'aaa': strict_si_cast: unit prefix not recognized")]
    [InlineData("osd pool set-quota p max_objects 99999999E", Errno.Invalid, "strict_sistrtoll: value out of range")]
    public void A_wrong_command_fails_as_in_ceph(string command, int errno, string message) =>
        Assert.Contains(message, _admin.Type(command, errno), StringComparison.Ordinal);

    [Fact]
    public void Application_names_and_keys_must_not_be_empty()
    {
        _admin.Type("osd pool application enable p rbd");

        var name = _admin.Run("osd pool application enable", "pool", "p", "app", "", "yes_i_really_mean_it", "true");
        var key = _admin.Run("osd pool application set", "pool", "p", "app", "rbd", "key", "", "value", "1");

        Assert.Equal((-Errno.Invalid, "application name must be provided"), (name.Code, name.Status));
        Assert.Equal((-Errno.Invalid, "key must be provided"), (key.Code, key.Status));
    }

    [Fact]
    public void A_single_debug_level_sets_both_levels()
    {
        _cluster.Tell("a", "config set debug_ms 13");
        _admin.Type("config set osd.0 debug_asok 44");

        Assert.Contains("\"13/13\"", _cluster.Tell("a", "config get debug_ms"), StringComparison.Ordinal);
        Assert.Contains(" 44/44 ", _admin.Type("config dump"), StringComparison.Ordinal);
    }

    [Fact]
    public void Blanks_around_a_config_target_and_an_option_name_are_ignored()
    {
        Assert.Equal(0, _admin.Run("config set", "who", "osd.0 ", "name", " osd_max_backfills ", "value", "3").Code);
        Assert.Equal("3\n", _admin.Type("config get osd.0 osd_max_backfills"));

        Assert.Equal(0, _admin.Run("config rm", "who", " osd.0", "name", "osd_max_backfills ").Code);
        Assert.DoesNotContain("osd_max_backfills", _admin.Type("config dump"), StringComparison.Ordinal);
    }

    [Fact]
    public void An_option_that_an_earlier_release_stored_for_a_target_with_a_blank_can_be_removed()
    {
        _admin.Run("config-key set", "key", "config/osd.0 /osd_max_backfills", "val", "3");
        _admin.Type("config set osd.1 debug_asok 1");
        Assert.Contains("osd_max_backfills", _admin.Type("config dump"), StringComparison.Ordinal);

        _admin.Run("config rm", "who", "osd.0 ", "name", "osd_max_backfills");

        Assert.DoesNotContain("osd_max_backfills", _admin.Type("config dump"), StringComparison.Ordinal);
    }

    [Fact]
    public void Marking_a_file_system_up_that_is_not_down_keeps_max_mds()
    {
        _admin.TypeAll("osd pool create meta 1", "fs new f meta p", "fs set f max_mds 2");

        Assert.Equal("f is already online", _admin.Type("fs set f down false"));
        _admin.Type("fs set f down true");
        Assert.Equal("f marked up, max_mds = 2", _admin.Type("fs set f down false"));
        Assert.Equal(2, _cluster.Leader.Context.Service<FsMapService>().Map.Filesystems.Single().MdsMap.MaxMds);
    }

    [Fact]
    public void The_confirmation_flag_of_later_releases_is_no_key_of_an_erasure_code_profile()
    {
        _admin.Run(new { prefix = "osd erasure-code-profile set", name = "e", profile = (string[])["a=b", "--yes-i-really-mean-it"] });

        Assert.StartsWith("a=b\n", _admin.Type("osd erasure-code-profile get e"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_default_erasure_code_profile_without_keys_is_named_as_the_cause()
    {
        _cluster.Tell("a", "config set osd_pool_default_erasure_code_profile 1");

        Assert.Contains("must be a JSON object", _admin.Type("osd erasure-code-profile set e", Errno.Invalid), StringComparison.Ordinal);
    }

    [Fact]
    public void Injectargs_prints_an_empty_object() => Assert.Equal("{}", _cluster.Tell("a", "injectargs debug_ms=1").Trim());

    [Fact]
    public void The_audit_log_lists_the_arguments_of_a_tell_command_but_no_option_value()
    {
        Tell("""{"prefix": "sessions"}""");
        Tell("""{"prefix": "config get", "var": "debug_ms"}""");
        Tell("""{"prefix": "config set", "var": "rgw_keystone_admin_password", "val": ["hunter2"]}""");
        _cluster.Pass(TimeSpan.FromSeconds(2));

        var audit = _admin.Type("log last 100 debug audit");
        Assert.Contains("cmd='sessions' args=[]: dispatch", audit, StringComparison.Ordinal);
        Assert.Contains("cmd='config get' args=[debug_ms]: dispatch", audit, StringComparison.Ordinal);
        Assert.Contains("cmd='config set' args=[...]: dispatch", audit, StringComparison.Ordinal);
    }

    [Fact]
    public void Writing_the_output_of_a_tell_command_on_the_monitors_host_is_refused() =>
        Assert.Equal(-Errno.NotSupported, Tell("""{"prefix": "version", "output-file": ":tmp:"}""").Result);

    [Theory]
    [InlineData(16)]
    [InlineData(62)]
    [InlineData(100_000)]
    public void A_command_that_is_nested_too_deeply_gets_a_short_error(int depth)
    {
        var command = $$"""{"prefix": "version", "x": {{new string('[', depth)}}{{new string(']', depth)}}}""";
        var transaction = _admin.Send(new MMonCommand(0, TestQuorum.Fsid, [command]));
        _cluster.Settle();

        var (ack, told) = (_admin.Reply(transaction)!, Tell(command));
        Assert.Equal((-Errno.Invalid, -Errno.Invalid), (ack.Result, told.Result));
        Assert.All([ack.Status, told.Status], static status => Assert.Matches(@"^[^\[]*nested[^\[]*16 levels[^\[]*$", status));
    }

    [Fact]
    public void The_report_has_the_same_sections_as_in_Ceph()
    {
        var report = JsonNode.Parse(_admin.Run("report").Output)!;

        Assert.NotEqual(TestQuorum.Fsid, (Guid)report["cluster_fingerprint"]!);
        Assert.NotNull(report["commit"]);
        Assert.Equal(1, (int)report["auth"]!["first_committed"]!);
        Assert.True((int)report["paxos"]!["last_committed"]! > (int)report["paxos"]!["first_committed"]!);
        Assert.Equal(0, (int)report["osdmap_clean_epochs"]!["min_last_epoch_clean"]!); // No OSD has reported the PGs.
    }

    [Fact]
    public void Managers_of_every_supported_release_find_their_always_on_modules()
    {
        var modules = JsonNode.Parse(_admin.Run("mgr dump", "format", "json").Output)!["always_on_modules"]!;

        Assert.All(
            ["quincy", "reef", "squid", "tentacle"], release => Assert.True(JsonNode.DeepEquals(modules["pacific"], modules[release])));
    }

    [Fact]
    public void A_crush_map_with_very_uneven_weights_is_accepted()
    {
        _admin.TypeAll(
            $"osd create {SecondUuid}", "osd crush add osd.0 0.001 host=h0 root=default", "osd crush add osd.1 0.001 host=h1 root=default");
        var root = Crush.FindItem("default");
        var buckets = Crush.Buckets.Select(bucket => bucket?.Id == root ? bucket! with { Weights = [100 * 0x10000, 65] } : bucket);

        var result = _admin.Run(new { prefix = "osd setcrushmap" }, WireWriter.Encode(Crush with { Buckets = [.. buckets] }));

        Assert.True(result.Code == 0, result.Status);
    }

    private MCommandReply Tell(string command)
    {
        _admin.Send(new MCommand(TestQuorum.Fsid, [command]));
        _cluster.Settle();
        return _admin.All<MCommandReply>()[^1];
    }
}
