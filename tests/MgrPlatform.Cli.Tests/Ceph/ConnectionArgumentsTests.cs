using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Words;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class ConnectionArgumentsTests
{
    [Theory]
    [InlineData("-c a.conf -n client.x -k k -m h --cluster c --connect-timeout 5 osd tree")]
    [InlineData("osd tree -ca.conf -nclient.x -kk -mh --cluster=c --connect-timeout=5")]
    [InlineData("osd --conf=a.conf tree --name client.x --keyring k --mon_host h --cluster c --connect-timeout 5")]
    public void Options_of_the_ceph_CLI_are_accepted_in_any_position(string words)
    {
        var arguments = CephArguments.Parse(words.Split(' '));
        var connection = arguments.Connection;

        Assert.Equal(["osd", "tree"], arguments.Words);
        Assert.Equal(("a.conf", "client.x", "c"), (connection.Conf, connection.Name, connection.Cluster));
        Assert.Equal(TimeSpan.FromSeconds(5), connection.Timeout);
        Assert.Equal([KeyValuePair.Create("keyring", "k"), KeyValuePair.Create("mon_host", "h")], connection.Overrides);
        Assert.True(connection.NamesCluster);
    }

    [Theory]
    [InlineData("--id x", "client.x")]
    [InlineData("--user x", "client.x")]
    [InlineData("--id x --name client.y", "client.y")]
    [InlineData("--name client.y --id x", "client.y")]
    public void The_name_option_overrides_the_id_option(string words, string name) =>
        Assert.Equal(name, CephArguments.Parse([.. words.Split(' '), "status"]).Connection.Name);

    [Fact]
    public void Any_ceph_conf_option_is_accepted_in_any_position()
    {
        var arguments = CephArguments.Parse(["--ms-mon-client-mode=crc", "--log-file", "f", "osd", "--no-log-to-stderr", "stat"]);

        Assert.Equal(
            ["log_file=f", "log_to_stderr=false", "ms_mon_client_mode=crc"],
            arguments.Connection.Overrides.Select(static pair => $"{pair.Key}={pair.Value}"));
        Assert.Equal(["osd", "stat"], arguments.Words);
    }

    [Fact]
    public void The_command_line_overrides_CEPH_ARGS()
    {
        var arguments = CephArguments.Parse(["--id", "b", "-k", "line", "status"], "-m h -k env --name client.a -f json --unknown 1 x");

        Assert.Equal(("client.b", "json"), (arguments.Connection.Name, arguments.Format));
        Assert.Equal(("h", "line"), (arguments.Connection.Overrides["mon_host"], arguments.Connection.Overrides["keyring"]));
        Assert.Equal(["status"], arguments.Words);
    }

    [Fact]
    public void CEPH_ARGS_does_not_divert_a_command_from_the_dev_cluster()
    {
        var connection = CephArguments.Parse(["status"], "-m h --admin-socket=/client.asok").Connection;

        Assert.False(connection.NamesCluster);
        Assert.DoesNotContain("mon_host", connection.ForDevCluster("dev.conf").Overrides.Keys);
    }

    [Theory]
    [InlineData("health --rados-mon-op-timeout soon", null, "--rados-mon-op-timeout: ")]
    [InlineData("health --log-file", null, "--log-file needs a value")]
    [InlineData("health", "--log-to-stderr=maybe", "CEPH_ARGS: --log-to-stderr: ")]
    public void An_invalid_value_exits_with_1_and_names_the_option(string line, string? variable, string message)
    {
        var error = Assert.Throws<CommandLineException>(() => CephArguments.Parse(line.Split(' '), variable));

        Assert.Equal(ExitCode.Failure, error.ExitCode);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_file_name_selects_the_cluster_and_the_default_keyrings_are_still_searched()
    {
        var source = ClusterConfiguration.Source(CephArguments.Parse(["-c", "/etc/ceph/site.conf", "status"]).Connection);

        Assert.Equal("site", source.Cluster);
        Assert.StartsWith("/etc/ceph/$cluster.$name.keyring,", source.Defaults["keyring"], StringComparison.Ordinal);
        Assert.Contains("/etc/ceph/ceph.$name.keyring", source.Defaults["keyring"], StringComparison.Ordinal);
    }

    [Fact]
    public void A_connect_timeout_alone_does_not_select_a_cluster()
    {
        Assert.False(CephArguments.Parse(["--connect-timeout", "5", "status"]).Connection.NamesCluster);
        Assert.Null(CephArguments.Parse(["--connect-timeout", "0", "status"]).Connection.Timeout);
        Assert.Throws<CommandLineException>(() => CephArguments.Parse(["--connect-timeout", "x", "status"]));
    }

    [Theory]
    [InlineData("-w", "info", "cluster")]
    [InlineData("--watch-debug", "debug", "cluster")]
    [InlineData("-w --watch-warn", "warn", "cluster")]
    [InlineData("--watch-error --watch-debug", "error", "cluster")]
    [InlineData("-W audit", "info", "audit")]
    [InlineData("-W * --watch-sec", "sec", "*")]
    public void A_watch_has_a_level_and_a_channel(string words, string level, string channel)
    {
        var watch = CephArguments.Parse(words.Split(' ')).Watch!;

        Assert.Equal((level, channel), (watch.Level, watch.Channel));
    }
}
