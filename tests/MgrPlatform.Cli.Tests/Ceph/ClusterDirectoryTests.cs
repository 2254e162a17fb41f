using MgrPlatform.CephTool;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class ClusterDirectoryTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-find-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_running_module_dev_comes_before_a_stopped_dev_cluster_and_after_a_running_one()
    {
        var dev = new ClusterDirectory(_folder.CreateSubdirectory(ClusterDirectory.DefaultName).FullName);
        var temporary = new ClusterDirectory(_folder.CreateSubdirectory("temporary").FullName);
        Assert.Equal([dev], ClusterDirectory.FindAll(_folder.FullName));

        using var pointer = DirectoryPointers.ModuleDev.Raise(_folder.FullName, temporary.FullPath);
        Assert.Equal([temporary, dev], ClusterDirectory.FindAll(_folder.FullName));

        File.WriteAllText(dev.AdminSocket, "");
        Assert.Equal([dev, temporary], ClusterDirectory.FindAll(_folder.FullName));
    }

    [Fact]
    public void A_module_dev_covers_its_subdirectories_and_comes_before_a_cluster_further_up()
    {
        var demo = new ClusterDirectory(_folder.CreateSubdirectory(ClusterDirectory.DefaultName).FullName);
        File.WriteAllText(demo.AdminSocket, "");
        var temporary = new ClusterDirectory(_folder.CreateSubdirectory("temporary").FullName);
        var module = _folder.CreateSubdirectory("work/counting");
        using var pointer = DirectoryPointers.ModuleDev.Raise(module.Parent!.FullName, temporary.FullPath);

        Assert.Equal([temporary, demo], ClusterDirectory.FindAll(module.FullName));
        Assert.Equal([demo], ClusterDirectory.FindAll(_folder.CreateSubdirectory("workshop").FullName));

        var unused = new ClusterDirectory(module.CreateSubdirectory(ClusterDirectory.DefaultName).FullName);
        Assert.Equal([temporary, unused], ClusterDirectory.FindAll(module.FullName));
    }
}
