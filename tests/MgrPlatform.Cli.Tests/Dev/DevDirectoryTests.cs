using MgrPlatform.DevHost;

namespace MgrPlatform.Cli.Tests.Dev;

public sealed class DevDirectoryTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_cluster_keeps_its_number_of_OSDs_until_another_is_asked_for()
    {
        Assert.Equal(3, new DevDirectory(_folder.FullName).CountOsds(null, otherwise: 3));
        Assert.Equal(12, new DevDirectory(_folder.FullName).CountOsds(12, otherwise: 3));
        Assert.Equal(12, new DevDirectory(_folder.FullName).CountOsds(null, otherwise: 3));
    }
}
