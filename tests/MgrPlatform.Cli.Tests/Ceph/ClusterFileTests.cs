using System.Text.Json.Nodes;
using MgrPlatform.CephTool;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class ClusterFileTests : IDisposable
{
    private readonly ClusterDirectory _directory = new(Directory.CreateTempSubdirectory("mgrp-file-").FullName);

    [Fact]
    public void A_cluster_counts_as_running_while_the_process_that_wrote_its_file_runs() => Assert.True(IsRunningAfter(static _ => { }));

    [Fact]
    public void A_process_that_reuses_the_PID_of_a_killed_cluster_is_not_mistaken_for_it() =>
        Assert.False(IsRunningAfter(static file => file["started"] = 0));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_file_without_a_start_time_is_checked_by_PID_only(bool lives) => Assert.Equal(lives, IsRunningAfter(file =>
    {
        Assert.True(file.Remove("started"));
        file["pid"] = lives ? Environment.ProcessId : int.MaxValue;
    }));

    public void Dispose() => Directory.Delete(_directory.FullPath, recursive: true);

    private bool IsRunningAfter(Action<JsonObject> change)
    {
        new ClusterFile(_directory.AdminSocket, Environment.ProcessId, "1.0").Write(_directory);
        var file = JsonNode.Parse(File.ReadAllText(_directory.ClusterFile))!.AsObject();
        change(file);
        File.WriteAllText(_directory.ClusterFile, file.ToJsonString());
        return ClusterFile.TryRead(_directory)!.IsRunning();
    }
}
