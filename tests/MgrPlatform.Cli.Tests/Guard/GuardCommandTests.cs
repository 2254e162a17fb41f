using MgrPlatform.CephTool;
using MgrPlatform.Cli.Guard;
using MgrPlatform.DevHost;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.Guard;

public sealed class GuardCommandTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("236D C3BC 0A", "#mü\n")]
    [InlineData("EFBBBF 236D C3BC 0A", "#mü\n")]
    [InlineData("FFFE 2300 6D00 FC00 0A00", "#mü\n")]
    [InlineData("236D FC 0A", null)]
    [InlineData("EFBBBF 236D FC 0A", null)]
    public void A_script_is_read_as_UTF8_or_by_its_byte_order_mark(string bytes, string? expected)
    {
        var path = Path.GetTempFileName();
        try
        {
            File.WriteAllBytes(path, Convert.FromHexString(bytes.Replace(" ", "", StringComparison.Ordinal)));
            string? script = null;

            var error = Record.Exception(() => script = new GuardArguments(["-i", path, "--", "true"]).ReadChange().Script);

            Assert.Equal(expected, script);
            Assert.Equal(expected is null ? $"'{path}' is not UTF-8 text; save it as UTF-8" : null, error?.Message);
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public void Everything_after_the_separator_belongs_to_the_command()
    {
        var arguments = new GuardArguments(["reboot", "a b", "--timeout=2h", "--", "ssh", "-i", "key", "--timeout", "--", "--help"]);

        Assert.Equal("reboot 'a b'", arguments.ReadChange().Script);
        Assert.Equal(TimeSpan.FromHours(2), arguments.Timeout);
        Assert.Equal(["ssh", "-i", "key", "--timeout", "--", "--help"], arguments.Command);
        Assert.False(arguments.Client.Help);
    }

    [Fact]
    public void Every_option_in_the_help_is_accepted() => Assert.All(GuardCommand.Create().Options, static option =>
    {
        var value = option.Name == "--name" ? "client.a" : "5";
        Assert.Equal("reboot a", string.Join(' ', new GuardArguments(["reboot", "a", option.Name, value, "--", "true"]).Client.Words));
    });

    [Theory]
    [InlineData("-- true", "no change given")]
    [InlineData("reboot a --", "no command follows")]
    [InlineData("reboot a --timeout 0", "--timeout takes")]
    [InlineData("reboot a --timeout soon", "--timeout takes")]
    [InlineData("reboot a --dry-run -- true", "unknown option --dry-run")]
    [InlineData("reboot a --boot-id-command true", "the command that reboots")]
    [InlineData("reboot a --from file", "running cluster")]
    public void A_wrong_command_line_is_refused(string line, string message)
    {
        var error = Assert.Throws<CommandLineException>(() => new GuardArguments(line.Split(' ')).ReadChange());

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("guard status --module mine", true)]
    [InlineData("guard --module=mine status", true)]
    [InlineData("guard reboot a -- ansible --module reboot", false)]
    public void A_named_module_keeps_its_own_command_of_this_name(string line, bool isOfModule) =>
        Assert.Equal(isOfModule, Cli.Sidecar.RunCommand.Handles(line.Split(' ')));

    [Fact]
    public void A_missing_program_is_reported_before_any_wait() =>
        Assert.Equal(ExitCode.Usage, Assert.Throws<CommandLineException>(() => new GuardedProcess(["echo hello"])).ExitCode);

    [Fact]
    [Trait("tier", "slow")]
    public async Task A_read_only_key_guards_a_command_and_a_refused_one_does_not_run()
    {
        await using var cluster = await StartAsync();

        var refused = await GuardAsync("osd pause", "--", "echo", "ran");

        // The command names no cluster. On its own, it would choose the stopped one in its directory.
        ClusterLock.Take(_folder.CreateSubdirectory("work/.mgrp").FullName).Dispose();
        var done = await GuardAsync("osd set noout", "--", "sh", "-c", "cd work && mgrp ceph osd set noout");

        AssertEnd(refused, GuardCommand.Refused, "The command did not run.");
        Assert.Empty(refused.Output);
        AssertEnd(done, 0, "Done: the cluster shows the change.");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Each_failure_reports_whether_the_command_ran()
    {
        await using var cluster = await StartAsync();

        AssertEnd(await GuardAsync("restart osd.0", "--timeout", "1", "--", "true"), ExitCode.Failure, "The command did not run.");
        AssertEnd(await GuardAsync("osd set noout", "--", "sh", "-c", "exit 255"), GuardCommand.Unconfirmed, "exited with 255.");
        AssertEnd(await GuardAsync("restart osd.0", "--", "sh", "-c", "kill $PPID"), ExitCode.Interrupted, "The command ran");
        AssertEnd(await GuardAsync("reboot osd.0", "--boot-id-command", "false", "--", "true"), ExitCode.Failure, "command exited with 1");
        var unseen = await GuardAsync("restart osd.0", "--timeout", "45", "--", "sh", "-c", "echo \"$0\"; exit 255", "$HOME; *");
        AssertEnd(unseen, GuardCommand.Unconfirmed, "waiting for osd.0 to restart\nThe command ran");
        Assert.Equal("$HOME; *\n", unseen.Output);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task Two_guards_take_turns()
    {
        await using var cluster = await StartAsync();

        // The directory exists while a command runs. It stays longer than the OSDs need to report.
        Task<ToolRun> SetAsync(string flag) => GuardAsync(
            $"osd set {flag}", "--", "sh", "-c", $"mkdir busy && sleep 6 && rmdir busy && mgrp ceph -c cluster/ceph.conf osd set {flag}");
        var runs = await Task.WhenAll(SetAsync("noout"), SetAsync("noscrub"));

        Assert.All(runs, static run => AssertEnd(run, 0, "Done: the cluster shows the change."));
        Assert.Contains(runs, static run => run.Error.Contains("Waiting for another guard", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_guard_blocks_neither_the_guard_that_it_waits_for_nor_one_in_its_command()
    {
        await using var cluster = await StartAsync();
        await cluster.Admin.AskAsync("""{"prefix":"osd set","key":"norecover"}""", Token);
        const string Unset =
            "mgrp guard -c cluster/ceph.conf osd unset norecover -- mgrp ceph -c cluster/ceph.conf osd unset norecover";

        var waiting = GuardAsync("restart osd.0");
        var outer = await GuardAsync(["osd unset norecover", "--", .. Unset.Split(' ')]);

        AssertEnd(outer, 0, "Done: the cluster shows the change.");
        AssertEnd(await waiting, 0, "Waiting for norecover to be unset");
    }

    private static void AssertEnd(ToolRun run, int code, string text) =>
        Assert.True(run.ExitCode == code && run.Error.Contains(text, StringComparison.Ordinal), run.Everything);

    private Task<ToolRun> GuardAsync(params string[] arguments) =>
        ToolRun.RunMgrpAsync(_folder.FullName, ["guard", "-c", "cluster/ceph.conf", "--id", "reader", "-k", "keyring", .. arguments]);

    private async Task<LocalCluster> StartAsync()
    {
        var options = new DevOptions(Path.Combine(_folder.FullName, "cluster"), null, 1, null, [], "python3", "node", LogLevel.Information);
        var cluster = new LocalCluster(options with { HasBundledModules = false }, static (_, _) => { });
        try
        {
            await cluster.StartAsync(Token);
            var keyring = await cluster.Admin.AskAsync(
                """{"prefix":"auth get-or-create","entity":"client.reader","caps":["mon","allow r","mgr","allow r"]}""", Token);
            DevDirectory.WriteAtomically(Path.Combine(_folder.FullName, "keyring"), keyring);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }
}
