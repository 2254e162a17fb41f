using System.Net.Sockets;
using System.Text;
using MgrPlatform.Cli.AsCeph;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.AsCeph;

public sealed class DaemonArgumentsTests
{
    [Theory]
    [InlineData("-f --cluster site --id x --setuser ceph --setgroup ceph", "keyring", "/var/lib/ceph/mgr/site-x/keyring")]
    [InlineData("-n mgr.host.abc -f --default-log-to-journald=true", "admin_socket", "/var/run/ceph/ceph-mgr.host.abc.asok")]
    [InlineData("-n mgr.a -i b -c /etc/ceph/site.conf", "mgr_data", "/var/lib/ceph/mgr/site-b")]
    [InlineData("--mon-host a --mon_host=b=c", "mon_host", "b=c")]
    [InlineData("-m a", "mon_host", "a")]
    [InlineData("--log-to-stderr -f", "log_to_stderr", "true")]
    [InlineData("--log-to-stderr=TRUE", "log_to_stderr", "true")]
    [InlineData("--no-log-to-file", "log_to_file", "false")]
    [InlineData("--log-to-file true --default-log-to-file=false", "log_to_file", "true")]
    [InlineData("--default-mgr-data /data/$id -i x", "keyring", "/data/x/keyring")]
    [InlineData("--of-a-later-release -1", "of_a_later_release", "-1")]
    [InlineData("-d", "log_file", "")]
    public void Options_are_read_as_ceph_reads_them(string line, string option, string value) =>
        Assert.Equal(value, Load(line).Find(option));

    [Theory]
    [InlineData("-f x", "'x' is not an option")]
    [InlineData("-i", "-i needs a value")]
    [InlineData("--keyring -f", "--keyring needs a value")]
    [InlineData("-n osd.1", "not a daemon name such as mgr.a")]
    [InlineData("--ms-bind-port-min many", "--ms-bind-port-min:")]
    public void An_invalid_argument_is_refused_with_the_reason(string line, string told) =>
        Assert.Contains(told, Assert.Throws<CommandLineException>(() => Load(line)).Message, StringComparison.Ordinal);

    [Fact]
    public void CEPH_CONF_does_not_rename_the_cluster()
    {
        var arguments = new DaemonArguments(["--no-config-file", "-i", "x"]);

        Assert.Equal("ceph", arguments.Load(EntityType.Manager, static name => name == "CEPH_CONF" ? "/x/site.conf" : null).Cluster);
    }

    [Fact]
    public void The_command_line_overrides_CEPH_ARGS_and_stray_words_there_are_ignored()
    {
        var arguments = new DaemonArguments(["--no-config-file", "-i", "x", "--log-file", "/line"], "-n mgr.a stray -m h --log-file /env");

        var configuration = arguments.Load(EntityType.Manager, static _ => null);

        Assert.Equal(("x", "h", "/line"), (configuration.Name.Id, configuration.Find("mon_host"), configuration.Find("log_file")));
    }

    [Fact]
    public async Task With_cephadm_defaults_logs_go_to_the_journal_and_to_a_file_once_the_monitors_enable_it()
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
        using var journal = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { Blocking = false };
        journal.Bind(new UnixDomainSocketEndPoint($"{folder}/journal"));
        using var stderr = new StringWriter();
        var options = Load($"-i x --default-log-to-file=false --default-log-to-journald=true --log-file {folder}/$name").Snapshot;

        await using (var log = new CephLog("ceph-mgr", TimeProvider.System, stderr, $"{folder}/journal"))
        {
            log.Follow(options);
            log.Write(LogLevel.Warning, "first\nPRIORITY=0");
            log.Follow(options.With(ConfigLevel.Monitor, "log_to_file", "true"));
            log.Write(LogLevel.Information, "second");
        }

        var record = new byte[200];
        Assert.Equal(
            "PRIORITY=4\nSYSLOG_IDENTIFIER=ceph-mgr\nMESSAGE=first\n", Encoding.UTF8.GetString(record, 0, journal.Receive(record)));
        Assert.Matches(@"^[\d-]{10}T[\d:.]{12}[+-]\d{4} [0-9a-f]{12}  1 second$", Assert.Single(File.ReadLines($"{folder}/mgr.x")));
        Assert.Empty(stderr.ToString());
        Directory.Delete(folder, recursive: true);
    }

    [Theory]
    [InlineData("mon_allow_pool_delete = True", "mon_allow_pool_delete", "true")]
    [InlineData("mon_allow_pool_delete = 2", "mon_allow_pool_delete", "true")]
    [InlineData("mon_allow_pool_delete = yes", "mon_allow_pool_delete", "false")]
    [InlineData("mgr standby modules = FALSE", "mgr_standby_modules", "false")]
    [InlineData("mgr standby modules = no", "mgr_standby_modules", "true")]
    public void Show_config_value_reads_the_booleans_of_a_file_as_ceph_does(string line, string option, string shown)
    {
        var file = CephConfFile.Parse($"[global]\n{line}\n", "ceph.conf");

        Assert.Equal(shown, CephConfiguration.From(file, new CephConfigurationSource()).Snapshot.Find(option));
    }

    private static CephConfiguration Load(string line) =>
        new DaemonArguments(["--no-config-file", .. line.Split(' ')]).Load(EntityType.Manager, static _ => null);
}
