using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Diagnose.Changes;
using MgrPlatform.Plugins.Diagnose.Pgs;

namespace MgrPlatform.Plugins.Diagnose.Tests;

public sealed class ChangeTests
{
    [Theory]
    [InlineData("client.admin", """[{"prefix": "osd out", "ids": ["1", "2"]}]: finished""", "osd out 1, 2")]
    [InlineData("client.admin", """[{"prefix": "osd pool set", "pool": "refused"}]: dispatch""", null)]
    [InlineData("client.reader", """[{"prefix": "config set", "who": "osd"}]:  access denied""", null)]
    [InlineData("client.admin", """{"prefix":"config set","who":"mgr","name":"token","value":"secret"}""", "config set mgr token")]
    [InlineData("client.admin", """[{"prefix": "auth get", "entity": "osd.1"}]: dispatch""", null)]
    [InlineData("client.admin", """[{"prefix": "osd set-group", "flags": "noup", "who": ["h0"]}]""", "osd set-group noup h0")]
    [InlineData("osd.1", """[{"prefix": "osd crush create-or-move", "id": 1}]: dispatch""", null)]
    [InlineData("osd.1", """[{"prefix": "osd crush create-or-move", "id": 1}]: finished""", "osd crush create-or-move 1")]
    [InlineData("osd.1", """[{"prefix": "config set", "who": "osd.1"}]: finished""", null)]
    [InlineData("client.admin", """[{"prefix": "mds fail", "role_or_gid": "a"}]: finished""", "mds fail a")]
    public void A_change_by_a_client_is_shown_without_its_values(string entity, string command, string? expected) =>
        Assert.Equal(expected, AuditedCommand.Parse(new LogLine($"from='x' entity='{entity}' cmd={command}", default))?.Text);

    [Theory]
    [InlineData("admin socket pid=1 uid=0", "admin socket")]
    [InlineData("admin socket", null)]
    public void Only_the_admin_socket_of_an_mgrp_manager_counts_as_a_client(string from, string? expected)
    {
        var line = $$"""from='{{from}}' entity='admin socket' cmd=[{"prefix":"module reload","module":"a"}]: dispatch""";

        Assert.Equal(expected, AuditedCommand.Parse(new LogLine(line, default))?.Client);
    }

    [Fact]
    public void Commands_since_the_first_symptom_are_shown_and_do_not_displace_those_before_it()
    {
        var start = DateTimeOffset.UnixEpoch;
        var audit = Enumerable.Range(0, 9).Select(at => new LogLine($"entity='client.a' cmd=\"prefix\":\"c{at}\"", start.AddSeconds(at)));

        var shown = ChangeAnalysis.DescribeCommands([.. audit], onset: start.AddSeconds(3), start.AddSeconds(9));

        Assert.Equal(["c8", "c7", "c6", "c3", "c2", "c1"], shown.SkipLast(1).Select(static line => line.Split('\'')[1]));
        Assert.Equal("This list omits 3 other commands of that time.", shown.Last());
    }

    [Theory]
    [InlineData("osd/osd_recovery_sleep", "30", "set to '30'")]
    [InlineData("osd/host:h1/osd_scrub_during_recovery", "true", "set to 'true'")]
    [InlineData("osd/osd_recovery_sleep", null, "removed")]
    [InlineData("osd/cluster_network", "10.9.0.0/24", "set to '10.9.0.0/24'")]
    [InlineData("global/osd_op_queue", "wpq", "set")]
    [InlineData("mgr/mgr/door/mon_pin", "1234", "set")]
    [InlineData("client.rgw/rgw_keystone_admin_password", "1234", "set")]
    public void A_changed_option_is_shown_with_its_value_only_if_that_cannot_be_a_secret(string name, string? value, string expected)
    {
        var change = new JsonObject { ["name"] = name, ["previous_value"] = "old" };
        if (value is not null)
        {
            change["new_value"] = value;
        }

        var log = JsonElement.Parse($$"""[{"timestamp": "1970-01-01T00:00:00.000000+0000", "changes": [{{change}}]}]""");

        Assert.Equal([($"The option {name} was {expected}", DateTimeOffset.UnixEpoch)], OptionChanges.Read(log));
    }

    [Fact]
    public void A_cause_quotes_the_commands_that_name_it_and_the_worst_one_quotes_the_latest_error()
    {
        List<Finding> findings = [new("DOWN", Harm.LostRedundancy, "osd.1,osd.2", ""), new("DAMAGED", Harm.BlockedIo, "fs:0", "")];
        List<string> changes = ["client.a sent 'auth del osd.2' just now.", "client.a sent 'auth del osd.20' just now."];

        ChangeAnalysis.Annotate(findings, changes, new LogLine("bad table", DateTimeOffset.UnixEpoch), DateTimeOffset.UnixEpoch);

        Assert.Equal([changes[0]], findings[0].Evidence);
        Assert.Equal(["The cluster log's latest error is from 0 seconds ago: bad table"], findings[1].Evidence);
    }

    [Fact]
    public async Task The_list_of_changes_names_the_sources_that_it_lacks()
    {
        var cluster = new Monitors.DaemonCluster { OtherReply = PluginSdk.CommandReply.Failure(13, "access denied") };
        var message = "entity='client.a' cmd=\"prefix\":\"mgr fail\"";
        cluster.Replies["log last"] = JsonSerializer.Serialize(new[] { new { stamp = Monitors.DaemonCluster.Ago(30), message } });
        cluster.Raise("NEW");

        Assert.Equal("RECENT_CHANGE cluster; ?NEW", await cluster.RunAsync(new ChangeAnalysis()));
        Assert.StartsWith(
            "The list is incomplete. It lacks options ('config log' was refused), commands from more than 30 seconds ago, ",
            cluster.Diagnosis.Findings[0].Evidence[^1],
            StringComparison.Ordinal);
    }

    [Fact]
    public void Two_maps_differ_in_their_settings_and_not_in_their_symptoms()
    {
        var before = JsonElement.Parse("""{"flags": "", "pools": [{"pool_name": "p", "size": 3}], "osds": [{"osd": 0, "up": 1}]}""");
        var after = JsonElement.Parse("""{"flags": "noup", "pools": [{"pool_name": "p", "size": 4}], "osds": [{"osd": 0, "up": 0}]}""");

        Assert.Equal(["noup was set", "size of pool p went from 3 to 4"], MapChanges.Between(before, after));
    }

    [Fact]
    public void The_symptoms_began_when_the_first_check_was_last_raised()
    {
        var log = "ACAB".Select(static (code, at) => new LogLine($"Health check failed: x ({code})", DateTimeOffset.UnixEpoch.AddDays(at)));

        Assert.Equal(DateTimeOffset.UnixEpoch.AddDays(2), ChangeAnalysis.FindOnset([.. log], ["A", "B", "D"]));
    }

    [Theory]
    [InlineData("20.2.4 (abc)", true)]
    [InlineData("19.2.3 (abc)", false)]
    [InlineData("19.2.0 (MgrPlatform 0.1.0)", false)]
    public void Two_versions_of_Ceph_are_an_unfinished_upgrade(string monitors, bool isUnfinished)
    {
        var versions = JsonElement.Parse($$"""{"mon": {"ceph version {{monitors}}": 3}, "osd": {"ceph version 19.2.3 (abc)": 6} }""");

        Assert.Equal(isUnfinished, ChangeAnalysis.FindUpgrade(RunningVersion.Read(versions), null) is not null);
    }
}
