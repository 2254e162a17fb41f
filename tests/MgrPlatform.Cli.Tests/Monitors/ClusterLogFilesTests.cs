using System.Net.Sockets;
using System.Text;
using MgrPlatform.Cli.Monitors;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Tests.Monitors;

public sealed class ClusterLogFilesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-log-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_log_entry_cannot_inject_a_file_path_or_a_journal_field()
    {
        string In(string file) => Path.Combine(_folder.FullName, file);
        using var journal = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = 60_000 };
        journal.Bind(new UnixDomainSocketEndPoint(In("journal")));
        var entry = new LogEntry(
            new EntityName(EntityType.Client, "ada\nCEPH_SEQ=9"), new EntityInstance(EntityType.Client, 1), EntityAddressVector.Empty,
            new UTime(3, 5), 7, LogLevel.Warning, "first\u001b[2K\r\b\nPRIORITY=0", "../out");

        await using (var files = new ClusterLogFiles(In, null) { Journal = In("journal") })
        {
            files.Follow(new ConfigSnapshot(MonitorKeys.All).With(ConfigLevel.Startup, [
                new("mon_cluster_log_file", "default=$channel.log audit=other"), new("mon_cluster_log_file_level", "info"),
                new("mon_cluster_log_to_journald", "true")]));
            files.Write(entry with { Level = LogLevel.Debug });
            files.Write(entry);
            files.Write(entry with { Channel = "audit" });
        }

        Assert.Equal(["cluster.log", "journal", "other"], _folder.GetFiles().Select(static file => file.Name).Order());
        var text = await File.ReadAllTextAsync(In("cluster.log"), TestContext.Current.CancellationToken);
        Assert.Matches(@"\A.* client.ada\n    CEPH_SEQ=9 .*\[WRN\] first\?\[2K\?\?\n    PRIORITY=0\n\z", text);
        var record = new byte[1000];
        Assert.Equal(
            "PRIORITY=4\nSYSLOG_IDENTIFIER=ceph-mon\nTIMESTAMP=3000000005\nCEPH_NAME=client.ada?CEPH_SEQ=9\nCEPH_RANK=client.1\n"
            + "CEPH_SEQ=7\nCEPH_CHANNEL=cluster\nMESSAGE=first?[2K??\n",
            Encoding.UTF8.GetString(record, 0, journal.Receive(record)));
    }
}
