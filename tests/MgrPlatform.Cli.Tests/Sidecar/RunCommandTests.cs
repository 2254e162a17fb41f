using MgrPlatform.Cli.Sidecar;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Sidecar;

public sealed class RunCommandTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_module_handles_its_first_notifications_before_the_command_and_the_missing_ones_are_named()
    {
        var module = _folder.CreateSubdirectory("census").FullName;
        await File.WriteAllTextAsync(
            Path.Combine(module, "module.py"),
            """
            from mgr_module import CLIReadCommand, MgrModule, NotifyType

            class Module(MgrModule):
                NOTIFY_TYPES = [NotifyType.pg_summary, NotifyType.service_map, NotifyType.fs_map]
                total = 0

                def notify(self, notify_type, notify_id):
                    if notify_type != "pg_summary":
                        raise RuntimeError("planted")
                    self.total = sum(self.get("pg_summary")["all"].values())

                @CLIReadCommand("census")
                def census(self):
                    return 0, f"{self.total} PGs", ""
            """,
            Token);

        var run = await ToolRun.RunMgrpAsync(_folder.FullName, "run", "--from", SampleSnapshot.Path, "--module", module, "census");

        var pgs = SnapshotReader.Read(SampleSnapshot.Path).OsdMap.Client.Pools.Values.Sum(static pool => (long)pool.PgCount);
        Assert.True(run.Output.Trim() == $"{pgs} PGs", run.Everything);
        Assert.Contains("module census has handled no notification of fs_map, service_map", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_package_that_asks_for_no_sandbox_runs_without_one()
    {
        var outside = Path.Combine(_folder.FullName, "site.txt");
        var module = _folder.CreateSubdirectory("site").FullName;
        await File.WriteAllTextAsync(outside, "Oslo", Token);
        await File.WriteAllTextAsync(
            Path.Combine(module, "plugin.json"), """{"name": "site", "version": "1.0.0", "language": "python", "sandbox": false}""", Token);
        await File.WriteAllTextAsync(
            Path.Combine(module, "module.py"),
            $"""
            from mgr_module import CLIReadCommand, MgrModule

            class Module(MgrModule):
                @CLIReadCommand("site")
                def site(self):
                    return 0, open("{outside}").read(), ""
            """,
            Token);
        await ToolRun.RunMgrpAsync(_folder.FullName, "module", "pack", "site", "--no-check");

        var run = await ToolRun.RunMgrpAsync(_folder.FullName, "run", "--from", SampleSnapshot.Path, "--module", "site-1.0.0.mgrp", "site");

        Assert.True(run.Output.Trim() == "Oslo", run.Everything);
    }

    [Fact]
    public async Task The_error_of_a_bundled_module_that_does_not_load_is_only_its_cause()
    {
        string[] args = ["run", "--python", Path.Combine(_folder.FullName, "no-python"), "--from", SampleSnapshot.Path, "checkup"];

        var error = await Assert.ThrowsAsync<CommandLineException>(() => RunCommand.RunAsync(args, Token));

        Assert.Matches(@"\Amodule checkup does not load: .*no-python.*\z", error.Message);
    }

    [Fact]
    public async Task A_missing_temporary_directory_is_named()
    {
        var missing = Path.Combine(_folder.FullName, "absent");
        var mgrp = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), "run", "--from", "report.json", "checkup");
        mgrp.Environment["TMPDIR"] = missing;

        var run = await TestKit.Processes.ToolRun.RunAsync(mgrp, Token);

        Assert.Equal(
            $"mgrp: cannot create a temporary directory in {missing}: it does not exist; set TMPDIR to a writable directory\n", run.Error);
    }
}
