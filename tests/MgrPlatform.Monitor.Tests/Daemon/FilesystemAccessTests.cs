using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class FilesystemAccessTests
{
    private const string Tenant = "allow rw fsname=own";

    private readonly TestQuorum _cluster = new TestQuorum(3).Start();

    public FilesystemAccessTests()
    {
        foreach (var (name, gid) in ((string, ulong)[])[("foreign", 71), ("own", 72)])
        {
            _cluster.BootMds($"{name}-mds", gid);
            _cluster.Connect("a").TypeAll($"osd pool create m{gid} 1", $"osd pool create d{gid} 1", $"fs new {name} m{gid} d{gid}");
        }

        _cluster.BootMds("standby", 73);
    }

    private FsMapService Service => _cluster.Leader.Service<FsMapService>();

    [Theory]
    [InlineData(Tenant)]
    [InlineData("allow * fsname=own")]
    [InlineData("allow rw fsname=own, allow r fsname=foreign")]
    [InlineData("allow r, allow rw fsname=own")]
    [InlineData("allow rw fsname=own, allow service osd rw, allow rw network 192.0.2.0/24")]
    public void Every_change_needs_write_access_to_its_own_file_system(string caps)
    {
        var tenant = _cluster.Connect("c", "client.tenant", caps);
        var changes = Service.Commands.Where(static one => one.WriteHandler is not null).Select(static one => one.Prefix).ToList();

        Assert.Equal(
            ["fs flag set", "mds compat rm_compat", "mds compat rm_incompat"], changes.Where(prefix => !IsDenied(prefix, "foreign", 71)));
        Assert.DoesNotContain(changes, prefix => IsDenied(prefix, "own", 72));

        bool IsDenied(string prefix, string name, int gid)
        {
            var role = $"{name}:0";
            var reply = tenant.Run(new { prefix, fs_name = name, fs1_name = "own", fs2_name = name, role, role_or_gid = role, gid });
            return reply.Status.Split(':')[0] is "Permission denied" or "Filesystem not found";
        }
    }

    [Fact]
    public void No_spelling_reaches_a_foreign_daemon_or_a_standby()
    {
        var tenant = _cluster.Connect("b", "client.tenant", Tenant);

        foreach (var who in (string[])["0", "1:0", "foreign:0", "71", "foreign-mds", "73", "standby"])
        {
            Assert.Equal(-Errno.PermissionDenied, tenant.Run("mds fail", "role_or_gid", who, "fs_name", "own").Code);
        }

        tenant.Type("mds fail own-mds");
        Assert.Equal([71UL, 73UL], Service.Map.MdsRoles.Keys.Order());
    }

    [Fact]
    public void A_role_is_resolved_after_the_earlier_commands_of_the_same_proposal()
    {
        var admin = _cluster.Connect("a");
        var tenant = _cluster.Connect("a", "client.tenant", Tenant);
        admin.Type("fs set-default own");

        admin.Start("fs set own max_file_size 70000");
        admin.Start("fs set-default foreign");

        tenant.Type("mds fail 0", Errno.PermissionDenied);
    }

    [Fact]
    public void A_new_leader_checks_a_command_that_was_sent_during_the_outage()
    {
        var tenant = _cluster.Connect("c", "client.tenant", Tenant);

        _cluster.Kill("a");

        tenant.Type("mds fail 71", Errno.PermissionDenied);
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("json")]
    public void No_read_shows_a_hidden_file_system(string format)
    {
        var tenant = _cluster.Connect("b", "client.tenant", Tenant);
        var reads = Service.Commands.Where(static one => one.ReadHandler is not null).Select(static one => one.Prefix).Append("status");

        Assert.All(reads, prefix => Assert.DoesNotContain(
            "foreign", tenant.Run(new { prefix, format, fs_name = "foreign" }).Output, StringComparison.Ordinal));
        Assert.Contains("own-mds", tenant.Run(new { prefix = "mds stat", format }).Output, StringComparison.Ordinal);
    }
}
