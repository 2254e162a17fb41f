using System.Text;
using MgrPlatform.CephTool.Replies;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class OutputFileTests : IAsyncDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly SocketCluster _cluster = new();

    private string Output => Path.Combine(_cluster.Folder, "out");

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_failed_command_neither_creates_nor_empties_the_file()
    {
        Assert.Equal(2, (await _cluster.RunAsync("fail", "2", "-o", "out")).ExitCode);
        Assert.False(File.Exists(Output));

        File.WriteAllText(Output, "backup");
        await _cluster.RunAsync("fail", "2", "-o", "out");

        Assert.Equal("backup", File.ReadAllText(Output));
    }

    [Fact]
    public async Task A_bad_path_fails_before_the_command_is_sent()
    {
        var run = await _cluster.RunAsync("osd", "pool", "create", "a", "-o", "missing/out");

        Assert.Equal(new ToolRun(1, "", "mgrp: cannot write 'missing/out': its directory does not exist\n"), run);
        Assert.Empty(_cluster.Received);
    }

    [Theory]
    [InlineData("config-key set k", true)]
    [InlineData("status", false)]
    public async Task Only_a_new_file_that_may_hold_a_secret_is_private(string command, bool isPrivate)
    {
        var ordinary = Path.Combine(_cluster.Folder, "ordinary");
        File.WriteAllText(ordinary, "");

        await _cluster.RunAsync([.. command.Split(' '), "-o", "out"]);

        Assert.Equal(isPrivate ? OwnerOnly : File.GetUnixFileMode(ordinary), File.GetUnixFileMode(Output));
    }

    [Theory]
    [InlineData("module export hello", "{}", true)]
    [InlineData("auth_key_create grafana", "0123", true)]
    [InlineData("config dump", "", true)]
    [InlineData("hello", "[client.a]\n\tkey = AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==", true)]
    [InlineData("hello", "-----BEGIN EC PRIVATE KEY-----", true)]
    [InlineData("nfs export info a /b", """{"secret_access_key": "c"}""", true)]
    [InlineData("config generate-minimal-conf", "[global]", false)]
    [InlineData("mon getmap", "\0", false)]
    [InlineData("hello", """{"max_key": 3, "password": ""}""", false)]
    public void A_secret_is_recognized_by_the_command_or_by_its_output(string command, string output, bool expected) =>
        Assert.Equal(expected, ReplyFile.MayBeSecret(command, Encoding.UTF8.GetBytes(output)));

    [Fact]
    public void Later_replies_are_appended()
    {
        File.WriteAllText(Output, "old");
        using (var file = new OutputFile(Output))
        {
            file.Write("first "u8.ToArray());
            file.Write("second"u8.ToArray());
        }

        Assert.Equal("first second", File.ReadAllText(Output));
    }

    [Fact]
    public async Task An_index_that_is_replaced_keeps_its_mode()
    {
        const UnixFileMode Shared = OwnerOnly | UnixFileMode.GroupRead;
        var index = Path.Combine(_cluster.Folder, "index.json");
        File.WriteAllText(index, "");
        File.SetUnixFileMode(index, Shared);

        var run = await ToolRun.RunMgrpAsync(_cluster.Folder, "module", "index", ".");

        Assert.Equal((0, Shared), (run.ExitCode, File.GetUnixFileMode(index)));
        Assert.NotEmpty(File.ReadAllText(index));
    }

    [Theory]
    [InlineData("old")]
    [InlineData("an old text that is longer")]
    public async Task An_existing_file_keeps_its_mode_and_its_links(string old)
    {
        const UnixFileMode Shared = OwnerOnly | UnixFileMode.GroupRead;
        var target = Path.Combine(_cluster.Folder, "target");
        File.WriteAllText(target, old);
        File.SetUnixFileMode(target, Shared);
        File.CreateSymbolicLink(Output, target);

        await _cluster.RunAsync("config-key", "set", "k", "-o", "out");

        Assert.Equal((" stored", Shared), (File.ReadAllText(target), File.GetUnixFileMode(target)));
    }

    [Theory]
    [InlineData("/dev/null", 0, "")]
    [InlineData("/dev/stdout", 0, "fs status\n")]
    [InlineData("/dev/full", 1, "")]
    public async Task A_device_or_a_pipe_is_written_as_it_is(string path, int code, string printed)
    {
        var run = await _cluster.RunAsync("fs", "status", "-o", path);

        Assert.Equal((code, printed), (run.ExitCode, run.Output));
    }
}
