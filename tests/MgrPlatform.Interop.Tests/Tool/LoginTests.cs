using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Tool;

/// <summary>A rejected client prints the reason in one line and exits with the same code as Ceph's CLI.</summary>
public abstract class LoginTests(ClusterFixture fixture)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("client.admin", "client.admin", "the key is wrong")]
    [InlineData("client.nobody", "client.nobody", "the entity is unknown")]
    [InlineData("client.admin", "client.other", "no key for client.other")]
    public async Task A_wrong_key_an_unknown_entity_and_a_missing_key_exit_with_EACCES(string keyOf, string name, string reason)
    {
        var cluster = await fixture.GetAsync();
        var file = $"{GetType().Name}.{keyOf}.{name}.keyring";
        await RunAsync(cluster, "ceph-authtool", cluster.PathInside(file), "--create-keyring", "--gen-key", "-n", keyOf);

        var theirs = await cluster.CephAsync(["-n", name, "-k", cluster.PathInside(file), "status"], default, Token);
        var ours = await new Mgrp(cluster.Conf).RunAsync(["-n", name, "-k", Path.Combine(cluster.Folder, file), "status"]);

        Assert.Equal((13, ""), (ours.ExitCode, ours.Text));
        Assert.Equal(theirs.ExitCode, ours.ExitCode);
        Assert.Contains(reason, ours.Error, StringComparison.Ordinal);
        Assert.Equal(1, ours.Error.Count(static character => character == '\n'));
    }

    [Fact]
    public async Task A_read_only_client_is_denied_write_commands()
    {
        var cluster = await fixture.GetAsync();
        var file = $"{GetType().Name}.reader.keyring";
        await RunAsync(
            cluster, "ceph", "auth", "get-or-create", "client.reader", "mon", "allow r", "-o", cluster.PathInside(file));
        string[] words = ["-n", "client.reader", "-k", "KEYRING", "osd", "pool", "create", "never"];

        var theirs = await cluster.CephAsync(words.Select(word => word == "KEYRING" ? cluster.PathInside(file) : word), default, Token);
        var ours = await new Mgrp(cluster.Conf).RunAsync(
            words.Select(word => word == "KEYRING" ? Path.Combine(cluster.Folder, file) : word));

        Assert.Equal((13, "", "Error EACCES: access denied\n"), (ours.ExitCode, ours.Text, ours.Error));
        Assert.Equal((theirs.ExitCode, theirs.Text, theirs.Error), (ours.ExitCode, ours.Text, ours.Error));
    }

    [Fact]
    public async Task Without_a_monitor_the_CLI_times_out_and_exits_with_1()
    {
        var cluster = await fixture.GetAsync();
        string[] words = ["--connect-timeout", "5", "-m", "127.0.0.1:9", "status"];

        var theirRun = cluster.CephAsync(words, default, Token);
        var ours = await new Mgrp(cluster.Conf).RunAsync(words);
        var theirs = await theirRun;

        Assert.Equal((1, ""), (ours.ExitCode, ours.Text));
        Assert.Equal(theirs.ExitCode, ours.ExitCode);
        Assert.Contains("timed out", ours.Error, StringComparison.Ordinal);
        Assert.Contains("\n  127.0.0.1:9 refuses connections.\nMonitors that respond: 0 of 1.", ours.Error, StringComparison.Ordinal);
        Assert.Equal(1, ours.Error.AsSpan().Count("the only current copy of the maps and keys.\n"));
    }

    [Fact]
    public async Task An_fsid_mismatch_is_ignored_as_in_the_ceph_CLI()
    {
        var cluster = await fixture.GetAsync();
        string[] words = ["--fsid", "00000000-1111-2222-3333-444444444444", "fsid"];

        var theirs = await cluster.CephAsync(words, default, Token);
        var ours = await new Mgrp(cluster.Conf).RunAsync(words);

        Assert.Equal((theirs.ExitCode, theirs.Text), (ours.ExitCode, ours.Text));
        Assert.Equal(cluster.Fsid, ours.Text.Trim());
        Assert.Contains($"warning: connected to cluster {cluster.Fsid}", ours.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_configuration_file_exits_with_1()
    {
        var cluster = await fixture.GetAsync();
        var theirs = await cluster.CephAsync("-c /nosuch/ceph.conf status", Token);

        var ours = await new Mgrp("/nosuch/ceph.conf").RunAsync("status");

        Assert.Equal(theirs.ExitCode, ours.ExitCode);
        Assert.Equal("mgrp: ceph: configuration file not found: /nosuch/ceph.conf\n", ours.Error);
    }

    private static async Task RunAsync(RealCluster cluster, string program, params string[] arguments)
    {
        var run = await CephRun.RunAsync(cluster.Inside(program, arguments), default, Token);
        Assert.True(run.ExitCode == 0, run.Everything);
    }
}

[Collection(PacificCollection.Name)]
[Trait("matrix", "full")]
public sealed class PacificLoginTests(PacificFixture fixture) : LoginTests(fixture);

[Collection(ReefCollection.Name)]
[Trait("matrix", "full")]
public sealed class ReefLoginTests(ReefFixture fixture) : LoginTests(fixture);

[Collection(TentacleCollection.Name)]
public sealed class TentacleLoginTests(TentacleFixture fixture) : LoginTests(fixture);
