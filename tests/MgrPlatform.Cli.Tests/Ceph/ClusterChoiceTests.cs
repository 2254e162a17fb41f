using MgrPlatform.DevHost;

namespace MgrPlatform.Cli.Tests.Ceph;

/// <summary>No configuration file exists, so the error shows which one was chosen.</summary>
public sealed class ClusterChoiceTests : IDisposable
{
    private const string Refusal = "^mgrp: the verdict could be about the dev cluster in .mgrp .* --dir .mgrp or -c other.conf\n";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");
    private readonly ClusterDirectory _dev;

    public ClusterChoiceTests() => _dev = new ClusterDirectory(_folder.CreateSubdirectory(ClusterDirectory.DefaultName).FullName);

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [Trait("tier", "slow")]
    [InlineData("ceph{0} status")]
    [InlineData("ceph{0} --id admin status")]
    [InlineData("fs status{0}")]
    [InlineData("snapshot -o saved{0}")]
    [InlineData("guard osd out 1{0}", true)]
    [InlineData("preview osd out 1{0}", true)]
    [InlineData("ceph{0} preview osd out 1", true)]
    public async Task Subcommands_choose_alike_and_name_their_choice(string template, bool isVerdict = false)
    {
        var line = template.Replace("{0}", "", StringComparison.Ordinal);
        Assert.Matches("^.*found: other.conf", await RunAsync(line)); // No cluster has used the directory.

        ClusterLock.Take(_dev.FullPath).Dispose();
        Assert.Matches(
            "^mgrp: using the stopped dev cluster in .mgrp, not the cluster of other.conf;.*\n.*(no cluster is|not a) running",
            await RunAsync(line));

        await File.WriteAllTextAsync(_dev.AdminSocket, "", TestContext.Current.CancellationToken); // It was killed.
        Assert.Matches(isVerdict ? Refusal : "\n.*.mgrp is (no longer|not a) running", await RunAsync(line));

        PublishDevCluster();
        Assert.Matches(
            isVerdict ? Refusal : "^mgrp: using the dev cluster in .mgrp, not the cluster of other.conf;.*\n.*found: .mgrp/ceph.conf",
            await RunAsync(line));
        Assert.Matches("^.*found: .mgrp/ceph.conf", await RunAsync(line, conf: ".mgrp/ceph.conf"));
        Assert.Matches("^.*found: .mgrp/ceph.conf", await RunAsync(template.Replace("{0}", " --dir .mgrp", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_daemon_of_another_cluster_does_not_replace_that_of_a_stopped_dev_cluster()
    {
        ClusterLock.Take(_dev.FullPath).Dispose();

        Assert.Contains(".mgrp is not a running dev cluster", await RunAsync("ceph daemon mon.a mon_status"), StringComparison.Ordinal);
        Assert.Matches("^.*found: named.conf", await RunAsync("ceph -c named.conf status"));
    }

    [Fact]
    public async Task The_commands_for_a_stopped_module_dev_do_not_reach_another_cluster()
    {
        ModuleDevMarker.Write(_folder.FullName);

        Assert.Contains("in this directory has stopped", await RunAsync("ceph osd set noout"), StringComparison.Ordinal);
        Assert.Matches("^.*found: named.conf", await RunAsync("ceph -c named.conf status"));
        File.Delete(ModuleDevMarker.FindAll(_folder.FullName)[0].Marker);
        Assert.Matches("^.*found: other.conf", await RunAsync("ceph status"));
    }

    [Theory]
    [Trait("tier", "slow")]
    [InlineData("ceph osd set noout", true)]
    [InlineData("guard osd out 1", true)]
    [InlineData("fs status --act", true)]
    [InlineData("snapshot -o saved", false)]
    public async Task A_stopped_module_dev_also_stops_changes_and_verdicts_in_its_subdirectories(string line, bool isRefused)
    {
        ModuleDevMarker.Write(_folder.FullName);

        var error = await RunAsync(line, directory: _folder.CreateSubdirectory("counting/tests").FullName);

        File.Delete(ModuleDevMarker.FindAll(_folder.FullName)[0].Marker);
        Assert.Contains(isRefused ? $"in {_folder.FullName} has stopped" : "found: other.conf", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stopped_sidecar_keeps_its_commands_but_not_those_that_need_monitors()
    {
        Directory.CreateDirectory(_dev.SidecarStore);

        Assert.Contains("the sidecar in .mgrp is not running", await RunAsync("ceph mgr module disable a"), StringComparison.Ordinal);
        Assert.Matches("^.*found: other.conf", await RunAsync("snapshot -o saved"));
    }

    [Fact]
    public async Task A_variable_that_names_the_dev_cluster_is_not_a_second_candidate()
    {
        PublishDevCluster();

        Assert.Equal("mgrp: ceph: configuration file not found: .mgrp/ceph.conf\n", await RunAsync("ceph status", ".mgrp/ceph.conf"));
    }

    [Fact]
    public async Task A_directory_is_not_a_configuration_file() =>
        Assert.Equal("mgrp: ceph: configuration file not found: / is a directory\n", await RunAsync("ceph -c / status"));

    private void PublishDevCluster() => new ClusterFile(_dev.AdminSocket, Environment.ProcessId, "1", ".mgrp/ceph.conf").Write(_dev);

    private async Task<string> RunAsync(string line, string conf = "other.conf", string? directory = null)
    {
        var info = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), line.Split(' '));
        info.WorkingDirectory = directory ?? _folder.FullName;
        info.Environment["CEPH_CONF"] = conf;
        info.Environment.Remove("CEPH_ARGS");
        var run = await TestKit.Processes.ToolRun.RunAsync(info, TestContext.Current.CancellationToken);
        Assert.True(run.ExitCode == ExitCode.Failure, run.Everything);
        return run.Error;
    }
}
